//! The card that says what each action on a resource needs.

use chrono::SecondsFormat;
use governance::authoring::analysis::{BoundPolicy, Gap, Protection};
use governance::support::letters::capital;
use governance::wire::requests::ResourceRef;
use governance::{Action, Mode, Scope};
use leptos::prelude::*;
use words::view;

use super::protection_badge;
use crate::actions;
use crate::kit::{Badge, Card, Cell, Column, Glyph, Row, Table, Tone};
use crate::pages::link::link;

#[component]
pub fn ActionsCard(
    resource: ResourceRef,
    actions: Vec<(Action, Protection)>,
    is_production: bool,
    /// Whether the viewer can use the simulator.
    can_simulate: bool,
) -> impl IntoView {
    let known = actions::known();
    let mut groups: Vec<(Vec<Action>, Protection)> = Vec::new();
    for (action, protection) in actions {
        match groups.iter_mut().find(|(_, other)| *other == protection) {
            Some((equal, _)) => equal.push(action),
            None => groups.push((vec![action], protection)),
        }
    }
    let row = |(equal, mut protection): (Vec<Action>, Protection)| {
        if let (Some(requires), None) = (&protection.requires, &protection.gap) {
            protection.label = capital(requires);
        }
        let action = equal[0];
        let definitions = Vec::from_iter(equal.into_iter().map(|action| known.definition_or_placeholder(action)));
        let is_urgent = is_production && definitions.iter().any(|definition| definition.blocked_by_freeze);
        let badge = protection_badge(&protection, is_urgent);
        let Protection { requires, gap, unsatisfiable, policies, frozen, .. } = protection;
        let frozen = frozen
            .map(|_| view! { <Badge plain=true tone=Tone::Info icon=Glyph::Snowflake>{t!(coverage.frozen)}</Badge> });
        let requires = requires.filter(|_| gap.is_some()).map(|approvals| t!(coverage.otherwise_needs, approvals));
        // Without a policy, the label says it all.
        let gap = gap.filter(|_| !policies.is_empty());
        let example = gap.as_ref().filter(|_| can_simulate).map(|gap| {
            view! { <a class="link" href=simulator_url(action, resource, gap)>{t!(coverage.simulate)}</a> }
        });
        let sentences: Vec<String> =
            gap.map(|gap| gap.description).into_iter().chain(requires).chain(unsatisfiable).collect();
        let name = capital(&Vec::from_iter(definitions.iter().map(|definition| definition.noun())).join(", "));
        let text = sentences.join(" ");
        let details = (!text.is_empty()).then(|| view! { <p class="text-sm text-muted">{text} " " {example}</p> });
        let policies = policies.into_iter().map(policy_link).collect_view();
        view! {
            <Row>
                <Cell><span class="cell-title">{name}</span></Cell>
                <Cell label=t!(coverage.needs_column)><div class="flex flex-wrap gap-x-3">{badge} {frozen}</div> {details}</Cell>
                <Cell label=t!(coverage.policies_column)>{policies}</Cell>
            </Row>
        }
    };
    let rows = groups.into_iter().map(row).collect_view();
    let columns =
        [t!(coverage.action), t!(coverage.needs_column), t!(coverage.policies_column)].map(Column::text).to_vec();
    view! {
        <Card title=t!(coverage.actions_title) flush=true class="coverage-actions">
            <Table caption=t!(coverage.actions_title) columns tall=true>{rows}</Table>
        </Card>
    }
}

fn policy_link(BoundPolicy { id, name, mode, .. }: BoundPolicy) -> impl IntoView {
    let test_mode =
        (mode == Mode::Observe).then(|| view! { <span class="text-muted">{t!(bindings.chip_test_mode)}</span> });
    view! { <p class="text-sm"><a class="link inline-block leading-6" href=format!("/approval-policies/{id}")>{name}</a>{test_mode}</p> }
}

fn simulator_url(action: Action, resource: ResourceRef, gap: &Gap) -> String {
    let at = gap.example_at.to_rfc3339_opts(SecondsFormat::Secs, true);
    let place = (resource.kind != Scope::Organization).then(|| resource.id.to_string());
    let member = gap.self_approver.as_ref().map(|member| member.id.to_string());
    let query = [
        ("action", Some(action.key())),
        ("at", Some(&at)),
        ("changes", Some("routine")),
        ("reason", Some(t!(coverage.example_reason))),
        (resource.kind.into_str(), place.as_deref()),
        ("actor", member.as_deref()),
        ("by", member.as_deref()),
    ];
    link("/simulator", &query)
}
