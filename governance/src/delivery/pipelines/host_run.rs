//! A run as its code host lists it, and the job in it that can be re-run.

use super::{RerunFailure, RerunPost};
use crate::organization::people::CodeHost;

/// A workflow run at GitHub, or a pipeline at GitLab.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostRun {
    pub is_finished: bool,
    /// The number of the newest attempt, at GitHub.
    pub attempt: Option<u64>,
    /// The jobs of all attempts.
    pub jobs: Vec<HostJob>,
}

/// One attempt of a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostJob {
    /// The ID that re-runs the job.
    pub id: u64,
    /// The ID that the job's ID token has.
    pub claimed_id: u64,
    pub name: String,
    /// Higher for a later attempt.
    pub attempt: u64,
    pub status: JobStatus,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobStatus {
    Unfinished,
    Failed,
    Succeeded,
    /// Cancelled or skipped.
    Stopped,
}

impl HostJob {
    pub fn new(id: u64, name: String, attempt: u64, status: JobStatus) -> Self {
        Self { id, claimed_id: id, name, attempt, status }
    }
}

impl HostRun {
    /// Returns the newest attempt of a job if it has failed, or `None` while it's too early to tell.
    pub fn job_to_rerun(&self, host: CodeHost, claimed_id: u64) -> Result<Option<&HostJob>, RerunFailure> {
        // GitHub re-runs nothing in a run that is still going.
        if host == CodeHost::GitHub && !self.is_finished {
            return Ok(None);
        }
        let newest = self.newest_attempt(claimed_id).ok_or(RerunFailure::NotFound)?;
        match newest.status {
            JobStatus::Failed => Ok(Some(newest)),
            JobStatus::Unfinished => Ok(None),
            // A job with `--wait-only` leaves the claim to a later one.
            JobStatus::Succeeded if !self.is_finished => Ok(None),
            JobStatus::Succeeded => Err(RerunFailure::Succeeded),
            JobStatus::Stopped => Err(RerunFailure::Cancelled),
        }
    }

    /// Whether the job has started again since `post`. GitHub also copies a job that has ended into the attempt of
    /// another job, so there only one that is still going shows that.
    pub fn has_started_since(&self, host: CodeHost, post: &RerunPost, claimed_id: u64) -> bool {
        let newer = self.newest_attempt(claimed_id).filter(|job| job.id != post.job);
        newer.is_some_and(|job| host == CodeHost::GitLab || job.status == JobStatus::Unfinished)
    }

    /// Returns the attempt that `post` has started if it has ended, or `None` while it can still lead to a claim.
    pub fn ended_rerun(&self, post: &RerunPost, claimed_id: u64) -> Result<Option<&HostJob>, RerunFailure> {
        let Some(newest) = self.newest_attempt(claimed_id) else {
            return if self.is_finished { Err(RerunFailure::NotFound) } else { Ok(None) };
        };
        // A host can take a moment to list the new job. But GitHub's new attempt can also end before it has any.
        if newest.id == post.job {
            let has_attempt_ended = self.is_finished && post.attempt.is_some() && self.attempt >= post.attempt;
            return if has_attempt_ended { Err(RerunFailure::NoClaim) } else { Ok(None) };
        }
        let has_ended = match newest.status {
            JobStatus::Unfinished => false,
            // A job with `--wait-only` leaves the claim to a later one.
            JobStatus::Succeeded => self.is_finished,
            JobStatus::Failed | JobStatus::Stopped => true,
        };
        Ok(has_ended.then_some(newest))
    }

    /// Only its name ties a job to its later attempts. Finds none if several of those share it.
    fn newest_attempt(&self, claimed_id: u64) -> Option<&HostJob> {
        let own = self.jobs.iter().find(|job| job.claimed_id == claimed_id)?;
        let namesakes = || self.jobs.iter().filter(|job| job.name == own.name);
        let last_attempt = namesakes().map(|job| job.attempt).max()?;
        if own.attempt == last_attempt {
            return Some(own);
        }
        let mut newest = namesakes().filter(|job| job.attempt == last_attempt);
        let first = newest.next();
        if newest.next().is_some() { None } else { first }
    }
}
