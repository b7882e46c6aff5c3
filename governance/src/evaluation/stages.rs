//! Stages, which change who is asked when, and never what satisfies a quorum (docs/reference/timing.md, "Stages").

use super::evaluate;
use crate::organization::people::{Requesters, Roster};
use crate::policy::{Approval, Policy};

/// Returns the lowest stage with an unsatisfied policy, if a later stage waits for it.
pub fn open_stage(
    policies: &[&Policy],
    approved: impl Iterator<Item = Approval> + Clone,
    requesters: Requesters,
    roster: &Roster,
) -> Option<u32> {
    let last = policies.iter().filter_map(|policy| policy.template.stage).max()?;
    let unsatisfied = |policy: &&Policy| {
        let stage = policy.template.stage.filter(|stage| *stage < last)?;
        (!evaluate(policy, approved.clone(), requesters, roster).satisfied).then_some(stage)
    };
    policies.iter().filter_map(unsatisfied).min()
}

impl Policy {
    /// Whether the policy's approvers are asked, given the result of [`open_stage`].
    pub fn is_asked_in(&self, open_stage: Option<u32>) -> bool {
        self.template.stage.zip(open_stage).is_none_or(|(own, open)| own <= open)
    }
}
