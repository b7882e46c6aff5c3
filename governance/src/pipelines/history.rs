//! A release carries every commit since the last deployment, also that of a release which was rejected.

use super::Origin;
use crate::action::Action;
use crate::superseding::{OVERTAKING_ACTIONS, RunRank};

/// A verified release, with its place in the history of its repository. No commit is read for that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReleaseSource {
    number: u64,
    repository_url: String,
    rank: Option<RunRank>,
}

impl ReleaseSource {
    /// Returns `None` unless the action ships new commits. A rollback doesn't.
    pub fn new(number: u64, action: Action, origin: &Origin) -> Option<Self> {
        let repository_url = origin.repository_url.clone();
        OVERTAKING_ACTIONS.contains(&action).then(|| Self { number, repository_url, rank: origin.rank() })
    }

    /// Whether this release can have the commit of `other`. An earlier run of one branch can't, whenever it asks.
    pub fn can_include(&self, other: &Self) -> bool {
        let by_run = RunRank::compare(self.rank.as_ref(), other.rank.as_ref());
        self.repository_url == other.repository_url && by_run.unwrap_or(self.number.cmp(&other.number)).is_ge()
    }
}
