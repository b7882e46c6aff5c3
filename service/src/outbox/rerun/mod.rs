//! The outbox that re-runs the job of a request that can run, if the job has failed.
//!
//! Each attempt reads the run before it posts, and commits the post before it's sent. So after a crash or a lost answer,
//! the next attempt sees the job that the post has started, and that job's starter is known. After an accepted post, attempts
//! only read, until the request is claimed or the new job has ended.

mod calls;
mod round;

use super::{Limits, Outbox};
use crate::reruns::{HostError, HostErrorKind, record_token_change};
use crate::store::Tx;
use crate::store::identity::code_host_tokens::{self, CodeHostToken};
use crate::store::outgoing::request_jobs::{self, RequestJob};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::delivery::pipelines::{Rerun, RerunFailure};
use governance::event::Actor;
use governance::ids::{OrganizationId, RequestId};
use governance::reporting::evidence::TokenChange;
use round::{Readiness, Round};
use secrecy::ExposeSecret;
use std::time::Duration;

const MAX_JOBS_PER_POLL: u64 = 50;

/// Longer than the three calls of an attempt can take.
const LEASE_DURATION: TimeDelta = TimeDelta::seconds(60);

/// GitHub counts calls by the hour, so a longer wait is a mistake.
const MAX_PAUSE: TimeDelta = TimeDelta::hours(1);

#[derive(Clone, Copy, Debug, Default)]
pub struct Reruns;

/// A leased look at a job.
#[derive(Clone, Debug)]
pub struct OutgoingRerun {
    job: RequestJob,
    token: CodeHostToken,
    /// Whether the request can't run yet, so that the look only tries the token.
    is_check: bool,
}

/// The result of [`OutgoingRerun::attempt`].
#[derive(Clone, Debug)]
pub struct RerunAttempt {
    result: AttemptResult,
    /// The job of a post that was committed, and has started nothing.
    refused_job: Option<u64>,
}

#[derive(Clone, Debug)]
enum AttemptResult {
    /// A check has read the run.
    Readable,
    Started,
    /// The run or the job is still going.
    Busy,
    Unavailable(HostError),
    /// The ID of the job that was started, and has ended without a claim.
    Ended(u64, RerunFailure),
    GiveUp(RerunFailure),
    TokenRefused(String),
    /// The request has changed since the lease, or the database failed.
    Abandoned,
}

impl From<HostError> for AttemptResult {
    fn from(error: HostError) -> Self {
        match error.kind {
            HostErrorKind::TokenRefused => Self::TokenRefused(error.answer),
            HostErrorKind::Refused => Self::GiveUp(RerunFailure::refused(error.answer)),
            HostErrorKind::Unavailable => Self::Unavailable(error),
        }
    }
}

impl Outbox for Reruns {
    const NAME: &'static str = "re-runs";
    const LIMITS: Limits = Limits {
        poll_interval: Duration::from_secs(2),
        // A re-run makes its run busy at GitHub, so the legs of a matrix take turns.
        max_per_receiver: 1,
        max_shared: 32,
        max_active: 8,
        max_in_flight: 32,
    };

    /// The link to a run.
    type Receiver = String;
    type Due = (OrganizationId, RequestId);
    type Message = OutgoingRerun;
    type Attempt = RerunAttempt;

    async fn due(self, system: &System, busy: &[String]) -> Result<Vec<(String, Self::Due)>, Error> {
        let due = request_jobs::due(&system.store.read().await?, system.now(), busy, MAX_JOBS_PER_POLL).await?;
        Ok(due
            .into_iter()
            .map(|(run, organization, id)| (run, (OrganizationId(organization), RequestId(id))))
            .collect())
    }

    async fn lease(self, system: &System, (organization, id): Self::Due) -> Result<Vec<OutgoingRerun>, Error> {
        let mut round = Round::load(system, organization, id).await?;
        let now = round.now;
        let Some(planned_at) = round.job.rerun.next_at.filter(|at| *at <= now) else { return Ok(Vec::new()) };
        let is_overdue = Rerun::is_overdue(planned_at, now);
        let mut leased = Vec::new();
        let mut result = Ok(());
        let readiness = round.readiness().await?;
        let is_check = readiness == Readiness::NotYet;
        match readiness {
            Readiness::Over => round.job.rerun.next_at = None,
            Readiness::Held if is_overdue => round.give_up(&RerunFailure::Outage).await?,
            Readiness::Held => round.job.rerun.hold(now),
            Readiness::Blocked(failure) => result = Err(failure),
            // Following a job starts nothing.
            Readiness::Ready if is_overdue && round.job.rerun.started_at.is_none() => {
                result = Err(RerunFailure::Outage)
            }
            Readiness::Ready | Readiness::NotYet => match round.find_token().await? {
                None => result = Err(RerunFailure::NoToken),
                Some(token) if token.paused_until > Some(now) => round.job.rerun.next_at = token.paused_until,
                Some(token) => {
                    round.job.attempts += 1;
                    if !is_check {
                        round.job.rerun.ready_at.get_or_insert(now);
                    }
                    round.job.rerun.next_at = Some(now + LEASE_DURATION);
                    leased.push(OutgoingRerun { job: round.job.clone(), token, is_check });
                }
            },
        }
        round.commit(result).await?;
        Ok(leased)
    }

    async fn postpone(self, tx: &Tx, (_, id): Self::Due, now: Timestamp, until: Timestamp) -> Result<(), Error> {
        request_jobs::postpone(tx, id, now, until).await
    }

    async fn settle(self, system: &System, outgoing: &OutgoingRerun, attempt: &RerunAttempt) -> Result<(), Error> {
        let mut round = Round::load(system, outgoing.job.organization, outgoing.job.request).await?;
        let now = round.now;
        round.job.rerun.posts.retain(|post| Some(post.job) != attempt.refused_job);
        if let AttemptResult::Unavailable(HostError { retry_after: Some(wait), .. }) = attempt.result {
            pause(&round, &outgoing.token, wait).await?;
        }
        if round.job.attempts != outgoing.job.attempts {
            return round.commit(Ok(())).await;
        }
        let host = outgoing.token.host.title();
        round.job.rerun.is_readable |= matches!(attempt.result, AttemptResult::Readable | AttemptResult::Busy);
        // A host that has never answered may never do so. It gets two tries.
        let is_last_try = !round.job.rerun.is_readable && round.job.rerun.delay.is_some();
        let result = match attempt.result.clone() {
            AttemptResult::Readable => {
                round.job.rerun.next_at = None;
                Ok(())
            }
            AttemptResult::Started => {
                round.job.rerun.started_at = Some(now);
                return round.look_again(None).await;
            }
            AttemptResult::Busy => return round.look_again(Some(t!(reruns.busy, host))).await,
            AttemptResult::Unavailable(_) if outgoing.is_check => {
                round.job.rerun.plan_next_check(now);
                Ok(())
            }
            AttemptResult::Unavailable(HostError { answer, .. }) if is_last_try => Err(RerunFailure::host(answer)),
            AttemptResult::Unavailable(HostError { answer, .. }) => {
                return round.look_again(Some(t!(reruns.unavailable, host, answer))).await;
            }
            AttemptResult::Ended(job, reason) => {
                // Links now lead to the log of that attempt.
                round.job.id = job;
                Err(reason)
            }
            AttemptResult::GiveUp(reason) => Err(reason),
            AttemptResult::TokenRefused(answer) => {
                mark_refused(&round, &outgoing.token, &answer).await?;
                Err(RerunFailure::host(answer))
            }
            // The lease runs out.
            AttemptResult::Abandoned => Ok(()),
        };
        round.commit(result).await
    }
}

/// Returns the token that an attempt has used, unless it was replaced or refused since.
async fn find_used(round: &Round, used: &CodeHostToken) -> Result<Option<CodeHostToken>, Error> {
    let is_used = |token: &CodeHostToken| token.secret.expose_secret() == used.secret.expose_secret();
    Ok(round.find_token().await?.filter(is_used))
}

/// A rate limit binds the token, so it also delays the looks at all other jobs.
async fn pause(round: &Round, used: &CodeHostToken, wait: TimeDelta) -> Result<(), Error> {
    let Some(mut token) = find_used(round, used).await? else { return Ok(()) };
    token.paused_until = token.paused_until.max(Some(round.now + wait.min(MAX_PAUSE)));
    code_host_tokens::save(&round.tx, &token).await
}

/// Stops using the token and alerts its admins, unless that has happened or they have replaced it.
async fn mark_refused(round: &Round, used: &CodeHostToken, answer: &str) -> Result<(), Error> {
    let Some(mut token) = find_used(round, used).await? else { return Ok(()) };
    token.refusal = Some(answer.to_owned());
    code_host_tokens::save(&round.tx, &token).await?;
    let change = t!(reruns.refused, host = token.host.api_host(&token.issuer), answer);
    record_token_change(&round.tx, token.organization, Actor::System, TokenChange::Refused, change, round.now).await
}
