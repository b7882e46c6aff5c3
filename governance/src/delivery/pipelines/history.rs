//! A release carries every commit since the last deployment, also that of a release which was rejected.

use super::Origin;
use crate::organization::action::Action;
use crate::timing::superseding::{OVERTAKING_ACTIONS, RunRank};

/// A verified release, with its place in the history of its repository. No commit is read for that.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReleaseSource {
    number: u64,
    repository_url: String,
    rank: Option<RunRank>,
    is_limited_to_branch: bool,
}

impl ReleaseSource {
    /// Returns `None` unless the action ships new commits. A rollback doesn't.
    pub fn new(number: u64, action: Action, origin: &Origin) -> Option<Self> {
        let repository_url = origin.repository_url.clone();
        OVERTAKING_ACTIONS.contains(&action).then(|| Self {
            number,
            repository_url,
            rank: origin.rank(),
            is_limited_to_branch: false,
        })
    }

    /// Says that another branch has deployed since this release was rejected. Only its own branch then names it.
    #[must_use]
    pub fn limited_to_branch(self) -> Self {
        Self { is_limited_to_branch: true, ..self }
    }

    /// Returns what is left to remember of this rejected release once `deployed` has succeeded.
    ///
    /// A release of `main` is rejected, and a hotfix from `release/4.0` ships. The hotfix can lack the rejected commit, so
    /// the next release of `main` must still name it.
    pub fn after_deployment(self, deployed: &Self) -> Option<Self> {
        if !deployed.can_include(&self) {
            return Some(self);
        }
        let is_own_branch = RunRank::compare(deployed.rank.as_ref(), self.rank.as_ref()).is_some();
        if is_own_branch || self.rank.is_none() { None } else { Some(self.limited_to_branch()) }
    }

    /// Whether this release can have the commit of `other`. An earlier run of one branch can't, whenever it asks.
    pub fn can_include(&self, other: &Self) -> bool {
        match RunRank::compare(self.rank.as_ref(), other.rank.as_ref()) {
            Some(by_run) => by_run.is_ge(),
            None if other.is_limited_to_branch => false,
            None => self.repository_url == other.repository_url && self.number >= other.number,
        }
    }
}
