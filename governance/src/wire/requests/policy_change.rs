//! Sums up a request for a change of policies, for its row in a list.

use crate::authoring::analysis::Change;
use crate::authoring::policy_file::Planned;
use crate::support::list::abridge;
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyChangeSummary {
    /// The only change, or the names of everything that changes.
    pub text: String,
    /// The effect of all changes together. `None` if it isn't known, or none affects an enforced policy.
    pub effect: Option<Change>,
}

impl PolicyChangeSummary {
    /// Returns `None` if there are no changes.
    pub fn new(changes: &[Planned]) -> Option<Self> {
        let text = match changes {
            [] => return None,
            [only] => only.headline(),
            several => {
                let names = BTreeSet::from_iter(several.iter().map(|change| change.policy.clone()));
                t!(policy_files.changes_to, total = several.len(), names = abridge(names.into_iter()))
            }
        };
        let has = |effect: Change| changes.iter().any(|change| change.effect == Some(effect));
        let effect = if has(Change::Both) || (has(Change::Weaker) && has(Change::Stronger)) {
            Some(Change::Both)
        } else {
            [Change::Weaker, Change::Undecided, Change::Stronger, Change::Same].into_iter().find(|effect| has(*effect))
        };
        Some(Self { text, effect })
    }
}
