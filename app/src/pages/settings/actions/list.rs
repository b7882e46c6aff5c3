//! `/settings/actions`: the list of actions.

use std::collections::BTreeMap;

use governance::wire::actions::ActionView;
use governance::{Action, Permission};
use leptos::prelude::*;
use service::policies::{ChangeSubject, PendingChange};
use words::view;

use super::new_policy_url;
use crate::actions::{settings_path, targets_label};
use crate::components::requests::badges::RiskBadge;
use crate::components::settings::actions::ReadyMadeActions;
use crate::components::settings::{SettingsFrame, SettingsSection};
use crate::kit::{
    Badge, Card, Cell, Code, Column, ErrorSummary, Glyph, LinkButton, Row, Table, Variant, VisuallyHidden,
};
use crate::pages::pending_change::WaitingChanges;
use crate::server_functions::actions::SwitchOnAction;
use crate::session::{Viewer, system, viewer};
use crate::{AppError, form, page};

/// Lists the custom actions, the ready-made actions that can be turned on, and the built-in actions.
#[component]
pub fn ActionsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = viewer().await?;
            let protected = service::actions::policy_counts(&system()?, &viewer.caller).await?;
            let is_action = |change: &PendingChange| matches!(change.subject, ChangeSubject::Action(_));
            let waiting = WaitingChanges::load_where(&system()?, &viewer.caller, is_action).await?;
            Ok::<_, AppError>((viewer, protected, waiting))
        },
        |(viewer, protected, waiting)| render(viewer, &protected, waiting),
    )
}

fn render(viewer: Viewer, protected: &BTreeMap<Action, usize>, waiting: WaitingChanges) -> impl IntoView + use<> {
    let can_manage = viewer.can(Permission::PoliciesManage);
    let actions = can_manage.then(|| {
        view! { <LinkButton href="/settings/new-action" variant=Variant::Primary icon=Glyph::Plus>{t!(own_actions.new)}</LinkButton> }
    });
    let known = viewer.actions.clone();
    let (built_in, mut custom): (Vec<_>, Vec<_>) = ActionView::all(&known).into_iter().partition(|one| one.built_in);
    custom.sort_by_key(|action| action.archived);
    let table = |caption: &'static str, actions: Vec<ActionView>| {
        let columns = [t!(own_actions.action), t!(own_actions.risk), t!(own_actions.target)]
            .map(Column::text)
            .into_iter()
            .chain([Column::number(t!(own_actions.policies))]);
        let rows: Vec<_> = actions
            .into_iter()
            .map(|action| {
                let policies = protected.get(&action.key).copied();
                row(action, policies, can_manage)
            })
            .collect();
        view! { <Card title=caption flush=true><Table caption columns=columns.collect()>{rows}</Table></Card> }
    };
    let custom = (!custom.is_empty()).then(|| table(t!(own_actions.your_actions), custom));
    let built_in = table(t!(own_actions.built_in_actions), built_in);
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::Actions
            description=t!(own_actions.description)
            actions=actions.map(IntoAny::into_any)
        >
            <ErrorSummary title=t!(own_actions.not_switched_on) errors={form::state_for::<SwitchOnAction>().problems(&[])} />
            {waiting.notices()}
            {custom}
            {can_manage.then(|| view! { <ReadyMadeActions existing=known /> })}
            {built_in}
        </SettingsFrame>
    }
}

/// Renders an action with the number of policies that protect it. `policies` is `None` for an archived action.
fn row(action: ActionView, policies: Option<usize>, can_manage: bool) -> impl IntoView {
    let ActionView { key, name, risk, targets, built_in, archived, .. } = action;
    let hidden_label = t!(own_actions.create_policy_for, name);
    let policies = match policies {
        Some(0) if can_manage && !built_in => {
            view! { <a class="link" href=new_policy_url(key)>{t!(own_actions.create_policy)}<VisuallyHidden>{hidden_label}</VisuallyHidden></a> }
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
                        <a class="cell-title" href=settings_path(key)>{name}</a>
                        {archived.then(|| view! { <Badge>{t!(own_actions.archived)}</Badge> })}
                    </div>
                    <Code>{key.to_string()}</Code>
                </div>
            </Cell>
            <Cell label=t!(own_actions.risk)><RiskBadge risk brief=true /></Cell>
            <Cell label=t!(own_actions.target)>{targets_label(&targets)}</Cell>
            <Cell label=t!(own_actions.policies) number=true>{policies}</Cell>
        </Row>
    }
}
