//! The list of policies.

use governance::analysis::PolicyFinding;
use governance::ids::OrganizationId;
use governance::policy::protects::every_action_but;
use governance::wire::policies::PolicyView;
use leptos::prelude::*;
use service::policies::PendingChange;
use words::view;

use super::scope::capital;
use super::summary::action_title;
use super::{BindingChips, FindingLines, InfeasibleLine, PendingChips, findings_for_policy};
use crate::actions;
use crate::kit::{Cell, Column, Row, Table};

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
    view! { <Table caption=t!(policies.title) columns tall=true>{rows}</Table> }
}

fn policy_row(
    policy: PolicyView,
    findings: &[PolicyFinding],
    pending: &[PendingChange],
    organization: OrganizationId,
) -> impl IntoView + use<> {
    let id = policy.id;
    let mut changes = pending.to_vec();
    changes.retain(|change| change.policy == id);
    let findings = findings_for_policy(findings, policy.id);
    let body = policy.body;
    let named: Vec<_> = body.actions.iter().map(|key| action_title(key)).collect();
    let protects = if named.is_empty() {
        capital(&every_action_but(&body.except_actions, &actions::known()))
    } else {
        named.join(", ")
    };
    // Mention approvers only if the policy restricts them.
    let approvers = body.approvers.is_some().then_some(policy.approvers_say);
    let reason = body.conditions.require_reason.then_some(t!(policies.reason_is_required));
    // An archived policy blocks no requests, so its feasibility doesn't matter.
    let infeasible = (!policy.archived).then(|| {
        view! { <InfeasibleLine reasons=policy.infeasible blocked_requesters=policy.in_vain /> }
    });
    let environments = body.conditions.environments.clone();
    let bound = if policy.archived {
        view! { <span class="text-muted">{t!(policies.archived)}</span> }.into_any()
    } else if !changes.is_empty() {
        // Don't warn that a policy is unused while a binding is waiting for approval.
        let bindings = (!policy.bindings.is_empty())
            .then(|| view! { <BindingChips bindings=policy.bindings environments organization /> });
        view! { <div class="grid gap-1.5">{bindings} <PendingChips changes policy=id /></div> }.into_any()
    } else {
        view! { <BindingChips bindings=policy.bindings environments organization /> }.into_any()
    };
    view! {
        <Row>
            <Cell>
                <div class="grid gap-1">
                    <p><a class="cell-title" href=format!("/approval-policies/{id}")>{body.name}</a></p>
                    {(!body.description.is_empty()).then(|| view! { <p class="text-sm text-muted">{crate::components::markdown::to_plain_text(&body.description)}</p> })}
                    {infeasible}
                    <FindingLines findings />
                </div>
            </Cell>
            <Cell label=t!(policies.needs_column)>
                <div class="lg:min-w-40">
                    <p>{capital(&policy.quorum_says)}</p>
                    {approvers.map(|text| view! { <p class="text-sm text-muted">{text}</p> })}
                </div>
            </Cell>
            <Cell label=t!(policies.applies_column)>
                <div class="lg:min-w-36">
                    <p>{protects}</p>
                    <p class="text-sm text-muted">{capital(&policy.conditions_say)}</p>
                    {reason.map(|reason| view! { <p class="text-sm text-muted">{reason}</p> })}
                </div>
            </Cell>
            <Cell label=t!(policies.bound_to_column)>{bound}</Cell>
        </Row>
    }
}
