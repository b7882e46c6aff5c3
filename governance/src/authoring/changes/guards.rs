//! The guards that a change lifts, whose approvals it needs (docs/reference/rules.md, section 12).

use crate::facts::Facts;
use crate::gate::CLUSTER_ACTIONS;
use crate::ids::{BindingId, ClusterId, TemplateId};
use crate::organization::resources::{ClusterGateMode, ClusterGateSettings};
use crate::policy::{Change, ChangeSet, Mode, Policy, Template};
use std::collections::BTreeSet;

impl ChangeSet {
    pub fn lifted_guards(&self, facts: &Facts) -> BTreeSet<TemplateId> {
        let lifted = self.changes.iter().flat_map(|change| lifted_policies(change, facts));
        lifted.map(|policy| policy.id).filter(|id| facts.policies.guards.contains(id)).collect()
    }
}

/// Returns the policies that could protect less after the change. Whether they really would isn't judged, so that no
/// mistake in that comparison can lift a policy.
fn lifted_policies<'a>(change: &Change, facts: &'a Facts) -> Vec<&'a Policy> {
    let set = &facts.policies;
    let enforced_by = |id: BindingId| {
        let binding = set.bindings.iter().find(|binding| binding.id == id && binding.mode == Mode::Enforce);
        Vec::from_iter(binding.and_then(|binding| set.policy(binding.policy)))
    };
    match change {
        Change::Save { policy, template, .. } => {
            Vec::from_iter(set.policy(*policy).filter(|current| changes_rules(&current.template, template)))
        }
        Change::Archive { policy } => Vec::from_iter(set.policy(*policy)),
        Change::SetMode { binding, .. } | Change::Unbind { binding } => enforced_by(*binding),
        Change::SaveSchedule { next } => {
            let current = facts.resources.schedule(next.id).filter(|current| current.schedule != next.schedule);
            current.into_iter().flat_map(|current| set.applying_during(&current.schedule.name)).collect()
        }
        Change::SetGate { cluster, settings, .. } => behind_gate(*cluster, settings, facts),
        Change::Resource(change) => change.lifted_policies(facts).into_iter().map(|(policy, _)| policy).collect(),
        // A schedule can't be archived while a policy names it.
        Change::Create { .. }
        | Change::Bind { .. }
        | Change::CreateAction { .. }
        | Change::ChangeAction { .. }
        | Change::ArchiveAction { .. }
        | Change::RestoreAction { .. }
        | Change::ArchiveSchedule { .. } => Vec::new(),
    }
}

/// Whether more differs than the name, the description and the reminders.
fn changes_rules(current: &Template, next: &Template) -> bool {
    let Template { name, description, reminders, .. } = current.clone();
    *current != Template { name, description, reminders, ..next.clone() }
}

/// Returns the policies that an enforcing gate asks, and those that the cluster loses with a namespace's environment.
fn behind_gate<'a>(cluster: ClusterId, settings: &ClusterGateSettings, facts: &'a Facts) -> Vec<&'a Policy> {
    let Facts { resources, policies, .. } = facts;
    let Some(current) = resources.gate(cluster).filter(|current| *current != settings) else { return Vec::new() };

    let unmapped = policies.lost_by_clusters(resources, &resources.clone().with_gate(cluster, settings.clone()));
    let mut lifted = Vec::from_iter(unmapped.into_iter().map(|(policy, _)| policy));

    if current.mode == ClusterGateMode::Enforce {
        // Argo CD can deploy from here to any other cluster, and this gate judges those syncs.
        let reached = resources.clusters().filter(|one| one.id == cluster || !current.argocd_namespace.is_empty());
        let targets = Vec::from_iter(reached.flat_map(|one| resources.gate_targets(one.id)));
        lifted.extend(policies.policies.iter().filter(|policy| {
            CLUSTER_ACTIONS.iter().any(|action| policy.template.protects(*action))
                && targets.iter().any(|target| policies.is_enforced_at(policy, target, resources))
        }));
    }
    lifted
}
