//! Reads an environment's runs as the history of one artifact there (docs/reference/timing.md, "Staging first").

use super::{ArtifactHistory, ArtifactRun, State};
use crate::Timestamp;
use crate::ids::{EnvironmentId, RequestId};
use crate::organization::action::Action;
use chrono::TimeDelta;

/// A request that was claimed in an environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EnvironmentRun {
    pub request: RequestId,
    pub number: u64,
    pub action: Action,
    pub artifact: String,
    pub claimed_at: Timestamp,
    /// The time of the result, and whether it's a success.
    pub result: Option<(Timestamp, bool)>,
}

impl EnvironmentRun {
    pub fn new(
        request: RequestId,
        number: u64,
        action: Action,
        artifact: String,
        claimed_at: Timestamp,
        state: &State,
    ) -> Self {
        let result = match *state {
            State::Succeeded { at, .. } => Some((at, true)),
            State::Failed { at, .. } => Some((at, false)),
            _ => None,
        };
        Self { request, number, action, artifact, claimed_at, result }
    }

    fn is_claimed_after(&self, other: &Self) -> bool {
        (self.claimed_at, self.number) > (other.claimed_at, other.number)
    }

    fn has_succeeded(&self) -> bool {
        self.result.is_some_and(|(_, succeeded)| succeeded)
    }

    /// Returns the run's result, or its claim while it has none.
    pub fn summary(&self) -> ArtifactRun {
        let (at, succeeded) = self.result.unwrap_or((self.claimed_at, false));
        ArtifactRun { request: self.request, number: self.number, succeeded, at, replaced_at: None }
    }

    /// Returns when another artifact first took this run's place: by a later claim, or by a later result of a run that
    /// overlapped it.
    fn replaced_at(&self, runs: &[Self]) -> Option<Timestamp> {
        let replaces = |other: &Self| match other.is_claimed_after(self) {
            true => Some(other.claimed_at),
            false => other.result.map(|(at, _)| at).filter(|at| *at > self.summary().at),
        };
        runs.iter().filter(|other| other.artifact != self.artifact).filter_map(replaces).min()
    }

    /// Returns the first rollback that undid this run. It came right after it, or went back to an artifact that had
    /// run only before it.
    fn rollback<'a>(&self, runs: &'a [Self]) -> Option<&'a Self> {
        let undoes = |rollback: &&Self| {
            let earlier = || runs.iter().filter(|run| rollback.is_claimed_after(run));
            let between = || earlier().filter(|run| run.is_claimed_after(self) && run.artifact != self.artifact);
            let is_destination = |run: &Self| run.artifact == rollback.artifact && run.has_succeeded();
            let is_failed_attempt = |run: &Self| {
                !run.has_succeeded() && (run.action == Action::RollbackExecute || run.artifact == rollback.artifact)
            };
            between().all(is_failed_attempt) || (earlier().any(is_destination) && !between().any(is_destination))
        };
        let rollbacks =
            runs.iter().filter(|run| run.action == Action::RollbackExecute && run.artifact != self.artifact);
        let rollbacks =
            rollbacks.filter(|run| run.is_claimed_after(self) && (run.result.is_none() || run.has_succeeded()));
        rollbacks.filter(undoes).min_by_key(|run| (run.claimed_at, run.number))
    }
}

impl ArtifactHistory {
    /// Notes what an environment's `runs` say about an artifact that needs this `soak` there. Of its successes since it
    /// last failed or was rolled back, the first that wasn't cut short counts.
    pub fn add_runs(&mut self, environment: EnvironmentId, artifact: &str, soak: TimeDelta, runs: &[EnvironmentRun]) {
        let mut own: Vec<_> = runs.iter().filter(|run| run.artifact == artifact && run.result.is_some()).collect();
        own.sort_by_key(|run| (run.summary().at, run.number));
        let Some(last) = own.last() else { return };
        if last.has_succeeded()
            && let Some(rollback) = last.rollback(runs)
        {
            self.runs.insert(environment, ArtifactRun { succeeded: false, ..rollback.summary() });
            self.other_artifacts.insert(environment, rollback.artifact.clone());
            return;
        }
        let standing = own.iter().rev().take_while(|run| run.has_succeeded() && run.rollback(runs).is_none());
        let soaks = standing.map(|run| ArtifactRun { replaced_at: run.replaced_at(runs), ..run.summary() });
        let whole = soaks.filter(|run| run.replaced_at.is_none_or(|at| at >= run.at + soak)).last();
        self.runs.insert(
            environment,
            whole.unwrap_or(ArtifactRun { replaced_at: last.replaced_at(runs), ..last.summary() }),
        );
    }
}
