//! The calls of one attempt: read the run, then post if the job has failed and wasn't re-run in this round.

use super::round::{Readiness, Round};
use super::{AttemptResult, OutgoingRerun, RerunAttempt};
use crate::reruns::{CodeHostApi, HostAccess, HostErrorKind};
use crate::{Error, System};
use governance::delivery::pipelines::{HostJob, JobLink, JobStatus, RerunFailure, RerunPost};

/// The newest attempt of a job, which has failed.
struct FailedJob {
    job: HostJob,
    /// The attempt that a re-run would start, at GitHub.
    next_attempt: Option<u64>,
}

impl From<AttemptResult> for RerunAttempt {
    fn from(result: AttemptResult) -> Self {
        Self { result, refused_job: None }
    }
}

impl OutgoingRerun {
    /// Calls the code host through the system's client. Logs an internal error, and leaves the job to the next lease.
    #[boxed]
    pub async fn attempt(&self, system: &System) -> RerunAttempt {
        self.try_attempt(system).await.unwrap_or_else(|error| {
            error.log(&format!("failed to re-run the job of request {}", self.job.request));
            AttemptResult::Abandoned.into()
        })
    }

    async fn try_attempt(&self, system: &System) -> Result<RerunAttempt, Error> {
        let api = system.code_hosts()?;
        let access = HostAccess::new(self.token.host, &self.token.issuer, self.token.secret.clone());
        if self.is_check {
            let read = api.read_run(&access, &self.job.origin).await;
            return Ok(read.map_or_else(AttemptResult::from, |_| AttemptResult::Readable).into());
        }
        if let Some(post) = self.job.rerun.accepted_post() {
            return Ok(self.follow(api, &access, post).await.into());
        }
        let failed = match self.find_failed_job(api, &access).await {
            Ok(failed) => failed,
            Err(result) => return Ok(result.into()),
        };
        let job = failed.job.id;
        if !self.job.rerun.has_posts_left() && !self.job.rerun.has_post_for(job) {
            return Ok(AttemptResult::GiveUp(RerunFailure::TooOften).into());
        }
        let post = RerunPost::new(job, self.token.account_id, self.token.account_name.clone(), failed.next_attempt);
        if !self.commit_post(system, post).await? {
            return Ok(AttemptResult::Abandoned.into());
        }
        let Err(error) = api.rerun(&access, &self.job.origin, job).await else {
            return Ok(AttemptResult::Started.into());
        };
        let result = match error.kind {
            HostErrorKind::Unavailable => return Ok(AttemptResult::from(error).into()),
            HostErrorKind::TokenRefused => error.into(),
            // Both hosts also refuse if someone else has re-run something since the read.
            HostErrorKind::Refused => match self.find_failed_job(api, &access).await {
                Ok(again) if again.job.id == job => error.into(),
                _ => AttemptResult::Busy,
            },
        };
        Ok(RerunAttempt { result, refused_job: Some(job) })
    }

    async fn follow(&self, api: &dyn CodeHostApi, access: &HostAccess, post: &RerunPost) -> AttemptResult {
        let run = match api.read_run(access, &self.job.origin).await {
            Ok(run) => run,
            Err(error) if error.kind == HostErrorKind::Refused => {
                return AttemptResult::GiveUp(RerunFailure::unreadable(error.answer));
            }
            Err(error) => return error.into(),
        };
        match run.ended_rerun(post, self.job.id) {
            Ok(Some(job)) if job.status == JobStatus::Succeeded => {
                AttemptResult::Ended(job.claimed_id, RerunFailure::Succeeded)
            }
            Ok(Some(job)) => AttemptResult::Ended(job.claimed_id, RerunFailure::NoClaim),
            Ok(None) => AttemptResult::Busy,
            Err(failure) => AttemptResult::GiveUp(failure),
        }
    }

    async fn find_failed_job(&self, api: &dyn CodeHostApi, access: &HostAccess) -> Result<FailedJob, AttemptResult> {
        let run = api.read_run(access, &self.job.origin).await?;
        let unanswered = self.job.rerun.unanswered_post();
        if unanswered.is_some_and(|post| run.has_started_since(access.host, post, self.job.id)) {
            return Err(AttemptResult::Started);
        }
        match run.job_to_rerun(access.host, self.job.id) {
            Ok(Some(job)) => {
                Ok(FailedJob { job: job.clone(), next_attempt: run.attempt.map(|last| last.saturating_add(1)) })
            }
            Ok(None) => Err(AttemptResult::Busy),
            Err(failure) => Err(AttemptResult::GiveUp(failure)),
        }
    }

    /// Counts the post and records it in the log. Returns `false` if the request, its job or the token has changed since the
    /// lease.
    async fn commit_post(&self, system: &System, mut post: RerunPost) -> Result<bool, Error> {
        let mut round = Round::load(system, self.job.organization, self.job.request).await?;
        let is_unchanged = round.job.attempts == self.job.attempts && round.job.id == self.job.id;
        if !is_unchanged || round.readiness().await? != Readiness::Ready || round.find_token().await?.is_none() {
            return Ok(false);
        }
        // The job is still the newest attempt, so an earlier post for it has started nothing, and isn't counted twice.
        if round.job.rerun.has_post_for(post.job) {
            round.job.rerun.posts.retain(|earlier| earlier.job != post.job);
        } else {
            let link = JobLink { host: self.token.host, url: self.job.origin.job_url(post.job) };
            round.record(&round.request().rerun_job(link, round.now)).await?;
        }
        post.round = round.job.rerun.ready_at;
        round.job.rerun.posts.push(post);
        round.job.rerun.is_readable = true;
        round.commit(Ok(())).await?;
        Ok(true)
    }
}
