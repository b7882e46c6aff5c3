//! `/settings/actions`: the list of actions.

use std::collections::BTreeMap;

use governance::wire::actions::ActionView;
use governance::{Action, Permission};
use leptos::prelude::*;
use words::view;

use super::protect;
use crate::actions::{page_of, targets_listed};
use crate::components::requests::marks::RiskBadge;
use crate::components::settings::actions::ReadyActions;
use crate::components::settings::{Section, SettingsFrame};
use crate::kit::{
    Badge, Card, Cell, Code, Column, ErrorSummary, Glyph, LinkButton, Row, Table, Variant, VisuallyHidden,
};
use crate::server_functions::actions::SwitchOnAction;
use crate::session::{Viewer, system, viewer};
use crate::{Refused, form, page};

/// Lists the custom actions, the ready-made actions that can be turned on, and the built-in actions.
#[component]
pub fn ActionsPage() -> impl IntoView {
    page::inside(
        async {
            let viewer = viewer().await?;
            let protected = service::actions::protected(&system()?, &viewer.caller).await?;
            Ok::<_, Refused>((viewer, protected))
        },
        |(viewer, protected)| body(viewer, &protected),
    )
}

fn body(viewer: Viewer, protected: &BTreeMap<Action, usize>) -> impl IntoView + use<> {
    let may = viewer.may(Permission::PoliciesManage);
    let actions = may.then(|| {
        view! { <LinkButton href="/settings/new-action" variant=Variant::Primary icon=Glyph::Plus>{t!(own_actions.new)}</LinkButton> }
    });
    let known = viewer.actions.clone();
    let (built_in, mut own): (Vec<_>, Vec<_>) = ActionView::all(&known).into_iter().partition(|one| one.built_in);
    own.sort_by_key(|action| action.archived);
    let table = |caption: &'static str, actions: Vec<ActionView>| {
        let columns = [t!(own_actions.action), t!(own_actions.risk), t!(own_actions.target)]
            .map(Column::text)
            .into_iter()
            .chain([Column::number(t!(own_actions.policies))]);
        let rows: Vec<_> = actions
            .into_iter()
            .map(|action| {
                let policies = protected.get(&action.key).copied();
                row(action, policies, may)
            })
            .collect();
        view! { <Card title=caption flush=true><Table caption columns=columns.collect()>{rows}</Table></Card> }
    };
    let own = (!own.is_empty()).then(|| table(t!(own_actions.your_actions), own));
    let built_in = table(t!(own_actions.built_in_actions), built_in);
    view! {
        <SettingsFrame
            viewer
            section=Section::Actions
            description=t!(own_actions.description)
            actions=actions.map(IntoAny::into_any)
        >
            <ErrorSummary title=t!(own_actions.not_switched_on) errors={form::of::<SwitchOnAction>().problems(&[])} />
            {own}
            {may.then(|| view! { <ReadyActions known /> })}
            {built_in}
        </SettingsFrame>
    }
}

/// Renders an action with the number of policies that protect it. `policies` is `None` for an archived action.
fn row(action: ActionView, policies: Option<usize>, may: bool) -> impl IntoView {
    let ActionView { key, name, risk, targets, built_in, archived, .. } = action;
    let which = t!(own_actions.create_policy_for, name);
    let policies = match policies {
        Some(0) if may && !built_in => {
            view! { <a class="link" href=protect(key)>{t!(own_actions.create_policy)}<VisuallyHidden>{which}</VisuallyHidden></a> }
                .into_any()
        }
        Some(policies) => policies.into_any(),
        None => view! { <span class="text-muted">"–"</span> }.into_any(),
    };
    view! {
        <Row>
            <Cell>
                <div>
                    <div class="flex flex-wrap items-center gap-2">
                        <a class="cell-title" href=page_of(key)>{name}</a>
                        {archived.then(|| view! { <Badge>{t!(own_actions.archived)}</Badge> })}
                    </div>
                    <Code>{key.to_string()}</Code>
                </div>
            </Cell>
            <Cell label=t!(own_actions.risk)><RiskBadge risk brief=true /></Cell>
            <Cell label=t!(own_actions.target)>{targets_listed(&targets)}</Cell>
            <Cell label=t!(own_actions.policies) number=true>{policies}</Cell>
        </Row>
    }
}
