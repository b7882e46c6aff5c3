//! Warnings to show before a change set is applied, from analyzing the affected policies and actions.

use crate::Timestamp;
use crate::authoring::analysis::{PolicyFinding, findings_about};
use crate::evaluation::{FeasibilityOutlook, SearchBudget};
use crate::facts::Facts;
use crate::gate::BindingPools;
use crate::ids::TemplateId;
use crate::organization::action::{Definition, Risk, ready_made, schema};
use crate::policy::production::PRODUCTION;
use crate::policy::{Change, ChangeSet, Policy, PolicySet};
use crate::support::names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A warning about a policy: allowed, but probably a mistake.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PolicyWarning {
    /// A machine-readable code. For a policy, a code from `GET /approval-policies/analysis`, `cannot-be-satisfied`,
    /// `not-for-everyone` or `opens-gap`. For an action, `ignored-in-schema` or `lower-risk`. For a schedule, `never-opens`,
    /// `never-closes`, `unknown-environment` or `keeps-limit`.
    pub code: String,
    /// The name of the policy, action or schedule.
    pub policy: String,
    /// A description of the problem, and advice for fixing it.
    #[serde(rename = "says")]
    pub description: String,
}

impl ChangeSet {
    /// Returns warnings about the actions and policies that the changes create, save, bind or unbind.
    pub fn warnings(&self, facts: &Facts, now: Timestamp) -> Vec<PolicyWarning> {
        let schedules = self.changes.iter().filter_map(|change| schedule_warning(change, now));
        let schedules = schedules.chain(self.changes.iter().flat_map(|change| limit_warnings(change, facts)));
        let others = self.changes.iter().flat_map(action_warnings).chain(schedules);
        others.chain(self.policy_warnings(facts, now)).chain(self.opened_gaps(facts, now)).collect()
    }

    /// Returns warnings about the changed policies, or none if the changes can't be applied.
    fn policy_warnings(&self, facts: &Facts, now: Timestamp) -> Vec<PolicyWarning> {
        let touched: BTreeSet<TemplateId> =
            self.changes.iter().filter_map(|change| affected_policy(change, &facts.policies)).collect();
        let Some(applied) = self.apply(facts).ok().filter(|_| !touched.is_empty()) else { return Vec::new() };
        let after = applied.into_facts(facts);
        let found = findings_about(|policy| touched.contains(&policy.id), &after, now, &SearchBudget::default());
        let mut warnings = Vec::new();
        for policy in after.policies.by_name().into_iter().filter(|policy| touched.contains(&policy.id)) {
            warnings.extend(feasibility_warnings(policy, &after));
            let about = found.iter().filter(|finding| finding.policy.id == policy.id.0);
            warnings.extend(about.map(PolicyWarning::from));
        }
        warnings
    }
}

fn schedule_warning(change: &Change, now: Timestamp) -> Option<PolicyWarning> {
    let Change::SaveSchedule { next } = change else { return None };
    let (code, says) = next.schedule.finding(now)?;
    Some(PolicyWarning { code: code.to_owned(), policy: next.schedule.name.clone(), description: says.to_owned() })
}

/// A mistyped name would freeze nothing. Production can be named before it exists.
fn limit_warnings(change: &Change, Facts { resources, .. }: &Facts) -> Vec<PolicyWarning> {
    let Change::SaveSchedule { next } = change else { return Vec::new() };
    let is_known =
        |name: &str| resources.all_environment_names().chain([PRODUCTION]).any(|known| names::same(known, name));
    let warning = |name: &String| PolicyWarning {
        code: "unknown-environment".to_owned(),
        policy: next.schedule.name.clone(),
        description: t!(schedules.limit_unknown, name),
    };
    next.environments.iter().filter(|name| !is_known(name)).map(warning).collect()
}

fn action_warnings(change: &Change) -> Vec<PolicyWarning> {
    let (Change::CreateAction { action } | Change::ChangeAction { action, .. }) = change else { return Vec::new() };
    let Definition { action: key, name, risk, .. } = &action.definition;
    let warning =
        |code: &str, message| PolicyWarning { code: code.to_owned(), policy: name.to_string(), description: message };
    let payload_schema = action.payload_schema.as_deref().and_then(|text| serde_json::from_str(text).ok());
    let ignored = payload_schema.iter().flat_map(schema::warnings).map(|message| warning("ignored-in-schema", message));
    // Warn if an action has the key of a critical ready-made action but only the default risk, which is high.
    let is_riskier = |ready: &Definition| ready.action == *key && ready.risk == Risk::Critical && *risk == Risk::High;
    let lower_risk = ready_made().into_iter().find(is_riskier).map(|ready| {
        warning(
            "lower-risk",
            t!(actions.lower_risk_than_ready_made, risk = risk.into_str(), key, usual = ready.risk.into_str()),
        )
    });
    ignored.chain(lower_risk).collect()
}

/// Returns the policy that a change affects, unless the change archives it.
fn affected_policy(change: &Change, policies: &PolicySet) -> Option<TemplateId> {
    match change {
        Change::Create { policy, .. } | Change::Save { policy, .. } | Change::Bind { policy, .. } => Some(*policy),
        Change::SetMode { binding, .. } | Change::Unbind { binding } => {
            policies.bindings.iter().find(|known| known.id == *binding).map(|known| known.policy)
        }
        Change::Archive { .. }
        | Change::CreateAction { .. }
        | Change::ChangeAction { .. }
        | Change::ArchiveAction { .. }
        | Change::RestoreAction { .. }
        | Change::SetGate { .. }
        | Change::SaveSchedule { .. }
        | Change::ArchiveSchedule { .. }
        | Change::Resource(_) => None,
    }
}

/// Warns if the current members can't satisfy a policy, either at all or for some requesters.
fn feasibility_warnings(policy: &Policy, facts: &Facts) -> Vec<PolicyWarning> {
    let warning = |code: &str, message| PolicyWarning {
        code: code.to_owned(),
        policy: policy.template.name.clone(),
        description: message,
    };
    let FeasibilityOutlook { infeasible, in_vain } = BindingPools::new(policy, facts).outlook(policy);
    let never = (!infeasible.is_empty()).then(|| {
        warning("cannot-be-satisfied", t!(policy_changes.cannot_be_satisfied, reasons = infeasible.join("; ")))
    });
    let not_for_all = in_vain.into_iter().map(|message| warning("not-for-everyone", format!("{message}.")));
    never.into_iter().chain(not_for_all).collect()
}

impl From<&PolicyFinding> for PolicyWarning {
    fn from(finding: &PolicyFinding) -> Self {
        let code = serde_json::to_value(finding.code).ok();
        Self {
            code: code.as_ref().and_then(serde_json::Value::as_str).unwrap_or_default().to_owned(),
            policy: finding.policy.name.clone(),
            description: format!("{} {}", finding.description, finding.advice),
        }
    }
}
