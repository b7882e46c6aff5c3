//! The list of policies.

use chrono::TimeDelta;
use governance::authoring::analysis::{PolicyFinding, PolicyFlaw};
use governance::ids::OrganizationId;
use governance::policy::presets::recovery_action_keys;
use governance::timing::time::length_in_words;
use governance::wire::policies::PolicyView;
use leptos::prelude::*;
use service::policies::{ChangeSubject, PendingChange};
use words::view;

use super::scope::capital;
use super::summary::action_title;
use super::{BindingChips, PendingChips, findings_for_policy};
use crate::kit::{Badge, Cell, Column, Glyph, Row, Table, Tone};

const MAX_NAMED_ACTIONS: usize = 3;

/// A table of policies with their quorum, conditions and bindings.
#[component]
pub fn PolicyList(
    policies: Vec<PolicyView>,
    /// The analysis findings for all policies.
    findings: Vec<PolicyFinding>,
    /// Policy changes that are waiting for approval.
    #[prop(optional)]
    pending: Vec<PendingChange>,
    organization: OrganizationId,
) -> impl IntoView {
    let columns = [
        t!(policies.policy_column),
        t!(policies.needs_column),
        t!(policies.applies_column),
        t!(policies.bound_to_column),
    ]
    .map(Column::text)
    .to_vec();
    let rows: Vec<_> =
        policies.into_iter().map(|policy| policy_row(policy, &findings, &pending, organization)).collect();
    view! { <div class="policy-list"><Table caption=t!(policies.title) columns tall=true>{rows}</Table></div> }
}

fn policy_row(
    policy: PolicyView,
    findings: &[PolicyFinding],
    pending: &[PendingChange],
    organization: OrganizationId,
) -> impl IntoView + use<> {
    let id = policy.id;
    let mut changes = pending.to_vec();
    changes.retain(|change| change.subject == ChangeSubject::Policy(id));
    let warnings = warnings(&policy, findings);
    let needs = describe_needs(&policy);
    let when = describe_when(&policy);
    let body = policy.body;
    let bound = if policy.archived {
        view! { <span class="text-muted">{t!(policies.archived)}</span> }.into_any()
    } else if !changes.is_empty() {
        // Don't warn that a policy is unused while a binding is waiting for approval.
        let bindings =
            (!policy.bindings.is_empty()).then(|| view! { <BindingChips bindings=policy.bindings organization /> });
        view! { <div class="grid gap-1.5">{bindings} <PendingChips changes /></div> }.into_any()
    } else {
        view! { <BindingChips bindings=policy.bindings organization /> }.into_any()
    };
    view! {
        <Row>
            <Cell>
                <div class="grid justify-items-start gap-1">
                    <p><a class="cell-title" href=format!("/approval-policies/{id}")>{body.name}</a></p>
                    {warnings}
                </div>
            </Cell>
            <Cell label=t!(policies.needs_column)>{needs}</Cell>
            <Cell label=if when.is_empty() { "" } else { t!(policies.applies_column) }>{when}</Cell>
            <Cell label=t!(policies.bound_to_column)>{bound}</Cell>
        </Row>
    }
}

/// The policy's page explains each warning.
fn warnings(policy: &PolicyView, findings: &[PolicyFinding]) -> impl IntoView + use<> {
    let mut titles = Vec::new();
    // An archived policy blocks no requests, so its feasibility doesn't matter.
    if !policy.archived && (!policy.infeasible.is_empty() || !policy.in_vain.is_empty()) {
        titles.push(t!(policies.too_few_approvers));
    }
    for finding in findings_for_policy(findings, policy.id) {
        // The last column says that a policy isn't in use.
        if finding.code != PolicyFlaw::Unbound && !titles.contains(&finding.code.title()) {
            titles.push(finding.code.title());
        }
    }
    titles
        .into_iter()
        .map(|title| view! { <Badge tone=Tone::Warn icon=Glyph::TriangleAlert>{title}</Badge> })
        .collect_view()
}

/// Returns a line such as "1 approval · a reason".
fn describe_needs(policy: &PolicyView) -> String {
    let body = &policy.body;
    let quorum = &body.quorum;
    let required = [&quorum.required_team_ids, &quorum.required_org_roles, &quorum.required_user_ids];
    let names_someone = required.iter().any(|names| !names.is_empty());
    let mut needs = Vec::new();
    if quorum.min_approvals > 0 || names_someone {
        needs.push(policy.quorum_description.clone());
        if body.approvers.is_some() && !names_someone {
            needs.push(policy.approvers_description.clone());
        }
    }
    if let Some(rule) = &body.require_success_in {
        let environments = rule.environments.join(", ");
        needs.push(match rule.soak_minutes {
            Some(minutes) => {
                t!(policies.needs_soak, length = length_in_words(TimeDelta::minutes(minutes)), environments)
            }
            None => t!(policies.needs_success, environments),
        });
    }
    if let Some(minutes) = body.wait_minutes {
        needs.push(t!(policies.needs_cool_off, length = length_in_words(TimeDelta::minutes(minutes))));
    }
    if body.conditions.require_ticket.is_some() {
        needs.push(t!(policies.needs_ticket).to_owned());
    }
    if body.conditions.require_reason {
        needs.push(t!(policies.needs_reason).to_owned());
    }
    if needs.is_empty() { capital(&policy.quorum_description) } else { capital(&needs.join(" · ")) }
}

/// Returns the actions and conditions. Leaves out what most policies share: no condition, and the usual exceptions.
fn describe_when(policy: &PolicyView) -> String {
    let body = &policy.body;
    let mut unusual_exceptions = body.exceptions();
    unusual_exceptions.retain(|key| !recovery_action_keys().contains(key));
    let mut parts = Vec::new();
    if !body.actions.is_empty() {
        parts.push(list_actions(&body.actions));
    } else if body.exceptions().is_empty() {
        parts.push(t!(editor.every_action).to_owned());
    } else if !unusual_exceptions.is_empty() {
        parts.push(t!(policies.except_actions, actions = list_actions(&unusual_exceptions)));
    }
    let when = &body.conditions;
    let limits_target = !when.environments.is_empty() || !when.labels.is_empty();
    let limits_time = !when.weekdays.is_empty() || when.start_hour.is_some() || when.during.is_some();
    if limits_target || limits_time || !when.changes.is_empty() {
        parts.push(policy.conditions_description.clone());
    }
    if parts.is_empty() { t!(policies.always).to_owned() } else { capital(&parts.join(" · ")) }
}

fn list_actions(keys: &[String]) -> String {
    let titles = Vec::from_iter(keys.iter().map(|key| action_title(key)));
    if titles.len() <= MAX_NAMED_ACTIONS {
        return titles.join(", ");
    }
    let (named, others) = titles.split_at(MAX_NAMED_ACTIONS - 1);
    t!(policies.more_actions, actions = named.join(", "), count = others.len())
}
