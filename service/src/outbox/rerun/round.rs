//! One transaction on a request and the re-run of its job.

use crate::store::identity::code_host_tokens::{self, CodeHostToken};
use crate::store::outgoing::executions;
use crate::store::outgoing::request_jobs::{self, RequestJob};
use crate::store::requests::other_requests;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::{Reader, Tx, requests};
use crate::{Error, System};
use chrono::TimeDelta;
use governance::delivery::pipelines::RerunFailure;
use governance::ids::{OrganizationId, RequestId};
use governance::request::Outcome;
use governance::{Request, Timestamp, Violation};

/// The command waits for another release for this long at most (`cli/src/run/turn.rs`).
const MAX_RELEASE_DURATION: TimeDelta = TimeDelta::hours(1);

pub(super) struct Round {
    pub tx: Tx,
    pub now: Timestamp,
    pub job: RequestJob,
    current: RequestWithFacts,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Readiness {
    /// A job would claim the request now.
    Ready,
    /// A job would wait, or a person must allow the run, as after a restore. People have been told.
    Held,
    /// A job would be refused, as for a policy that was added since.
    Blocked(RerunFailure),
    /// The request is pending, or has to wait.
    NotYet,
    Over,
}

impl Round {
    /// Locks the organization.
    #[boxed]
    pub async fn load(system: &System, organization: OrganizationId, id: RequestId) -> Result<Self, Error> {
        let tx = system.store.write().await?;
        let now = system.now();
        let current = RequestWithFacts::load(&tx, Reader::system(organization), id, now).await?;
        let job = request_jobs::find(&tx, id).await?.ok_or_else(|| Error::internal("a request's job is missing"))?;
        Ok(Self { tx, now, job, current })
    }

    pub fn request(&self) -> Request {
        self.current.loaded.request.clone()
    }

    pub async fn find_token(&self) -> Result<Option<CodeHostToken>, Error> {
        code_host_tokens::find_usable(&self.tx, self.job.organization, &self.job.issuer).await
    }

    #[boxed]
    pub async fn readiness(&self) -> Result<Readiness, Error> {
        let RequestWithFacts { loaded, facts } = &self.current;
        let request = &loaded.request;
        let has_executor = executions::find_if_hinted(&self.tx, request.id, &loaded.hints).await?.is_some();
        if has_executor || !request.takes_turns() || !request.state_at(self.now).is_open() {
            return Ok(Readiness::Over);
        }
        if !request_jobs::is_ready(request) {
            return Ok(Readiness::NotYet);
        }
        let violations = request.claim_violations(facts, self.now);
        let can_pass = |one: &Violation| one.is_temporary() || one.is_restored() || one.is_newer_released();
        if let Some(lasting) = violations.iter().find(|one| !can_pass(one)) {
            return Ok(Readiness::Blocked(RerunFailure::blocked(lasting)));
        }
        let is_held = !violations.is_empty() || self.is_behind_release().await?;
        Ok(if is_held { Readiness::Held } else { Readiness::Ready })
    }

    /// Whether the job would first wait for another release, and could time out again.
    async fn is_behind_release(&self) -> Result<bool, Error> {
        let request = &self.current.loaded.request;
        if !request.is_release() || request.session.is_some() {
            return Ok(false);
        }
        let since = self.now - MAX_RELEASE_DURATION;
        other_requests::has_running_release(&self.tx, self.job.organization, request, since).await
    }

    pub async fn record(&self, outcome: &Outcome) -> Result<(), Error> {
        requests::record(&self.tx, &self.current.loaded, outcome, &self.current.facts).await.map(drop)
    }

    /// Ends the round, and notifies people.
    pub async fn give_up(&mut self, failure: &RerunFailure) -> Result<(), Error> {
        let reason = failure.describe(self.job.origin.host);
        self.record(&self.request().give_up_on_job(self.job.link(), &reason, self.now)).await?;
        self.job.rerun.next_at = None;
        self.job.rerun.failure = Some(reason);
        Ok(())
    }

    /// Goes on with the round, and commits. `delay` is the reason why the job isn't re-run yet.
    pub async fn look_again(mut self, delay: Option<String>) -> Result<(), Error> {
        self.job.rerun.delay = delay;
        self.job.rerun.plan_next_look(self.now);
        self.commit(Ok(())).await
    }

    /// Stores the job. A failure ends the round and notifies people, if the request is ready or blocked.
    #[boxed]
    pub async fn commit(mut self, result: Result<(), RerunFailure>) -> Result<(), Error> {
        if let Err(failure) = result {
            match self.readiness().await? {
                Readiness::Ready | Readiness::Blocked(_) => self.give_up(&failure).await?,
                Readiness::Held => self.job.rerun.hold(self.now),
                Readiness::NotYet | Readiness::Over => self.job.rerun.next_at = None,
            }
        }
        request_jobs::update(&self.tx, &self.job).await?;
        self.tx.commit().await
    }
}
