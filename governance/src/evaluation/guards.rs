//! Decides which policies guard themselves (docs/reference/rules.md, section 12).
//!
//! A policy becomes a guard once someone could satisfy it, so that a lone owner can correct a first attempt. It stays
//! one while it's enforced, so that emptying a team lifts nothing.

use super::ApproverSupply;
use crate::organization::people::{Permission, Roster};
use crate::policy::{Mode, Policy, PolicySet};
use std::collections::BTreeSet;

impl PolicySet {
    /// Keeps the guards that are still enforced and need approvals, and adds the policies that have become guards.
    #[must_use]
    pub fn with_current_guards(mut self, roster: &Roster) -> Self {
        let enforced = self.bindings.iter().filter(|binding| binding.mode == Mode::Enforce);
        let enforced = BTreeSet::from_iter(enforced.map(|binding| binding.policy));
        let is_guard = |policy: &&Policy| {
            enforced.contains(&policy.id)
                && !policy.template.quorum.asks_for_nothing()
                && (self.guards.contains(&policy.id) || can_be_satisfied(policy, roster))
        };
        self.guards = self.policies.iter().filter(is_guard).map(|policy| policy.id).collect();
        self
    }
}

/// Whether some member's request could get the policy's approvals.
fn can_be_satisfied(policy: &Policy, roster: &Roster) -> bool {
    let supply = ApproverSupply::new(policy, roster);
    let mut requesters = roster.members().filter(|member| roster.has_permission(member.id, Permission::RequestsOpen));
    supply.reasons(None).is_empty() && requesters.any(|member| supply.reasons(Some(member.id)).is_empty())
}
