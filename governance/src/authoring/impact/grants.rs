//! Finds the policies that a change blocks only where access is restricted.

use super::{Impact, PolicyImpact, VersionAnalysis, newly_blocked_reasons};
use crate::facts::Facts;
use crate::gate::{BindingPools, access_scope};
use crate::organization::people::Roster;
use crate::organization::resources::{Place, Scope, Target};
use crate::policy::Policy;
use std::collections::{BTreeMap, BTreeSet};

/// Further targets of a policy aren't named.
const MAX_TARGETS_PER_POLICY: usize = 10;

/// Adds the policies that could be satisfied at a target with the roster of `before`, but not with `after`.
pub fn add_restricted_policies(impact: &mut Impact, before: &Facts, after: &Roster) {
    let Facts { roster, resources, policies, .. } = before;
    if !roster.has_restrictions() && !after.has_restrictions() {
        return;
    }
    let places = [Scope::Environment, Scope::Cluster, Scope::Project].map(|scope| Place::all(scope, resources));
    let targets: Vec<Target> = places.iter().flatten().map(|place| place.target(resources)).collect();
    let has_same_people = roster.has_same_people(after);
    // Many targets have the same teams.
    let mut answers = BTreeMap::new();
    for target in targets {
        let actions =
            Vec::from_iter(resources.actions().all().filter(|one| resources.check(one.action, &target).is_ok()));
        for policy in
            policies.enforced_at(&target, resources).into_iter().filter(|one| one.template.approvers.is_none())
        {
            let mut reasons = BTreeSet::new();
            for definition in actions.iter().filter(|one| policy.template.protects(one.action)) {
                let scope = access_scope(definition, &[target], resources.cluster_of(&target));
                let insiders = [roster, after].map(|roster| roster.insiders_of(&scope));
                if insiders[1].is_everyone() || has_same_people && insiders[0] == insiders[1] {
                    continue;
                }
                let compute = || {
                    let [old, new] = [roster, after].map(|roster| roster.within(&scope));
                    newly_blocked_reasons(
                        &VersionAnalysis::new(policy, &old),
                        &VersionAnalysis::new(policy, &new),
                        &new,
                    )
                };
                reasons.extend(answers.entry((policy.id, insiders)).or_insert_with(compute).iter().cloned());
            }
            for reason in reasons {
                let known = impact.policies.iter().position(|known| known.id == policy.id).unwrap_or_else(|| {
                    let name = policy.template.name.clone();
                    impact.policies.push(PolicyImpact { id: policy.id, name, reasons: Vec::new() });
                    impact.policies.len() - 1
                });
                let (reasons, target) = (&mut impact.policies[known].reasons, resources.name(&target));
                reasons.extend((reasons.len() < MAX_TARGETS_PER_POLICY).then(|| t!(grants.at_target, target, reason)));
            }
        }
    }
    impact.policies.sort_by(|a, b| (&a.name, a.id).cmp(&(&b.name, b.id)));
}

/// Returns the rosters that judge a policy's requests at these targets: one for each group of people who could approve.
pub fn rosters_at(policy: &Policy, targets: impl IntoIterator<Item = Target>, facts: &Facts) -> Vec<Roster> {
    let pools = BindingPools::at_targets(&policy.template, targets, &facts.roster, &facts.resources);
    pools.pools().map(|pool| pool.roster().clone()).collect()
}
