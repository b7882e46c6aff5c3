//! Finds the people who started earlier attempts of a job, so that they can't approve a colleague's re-run.
//!
//! A request has one co-requester at most. That's the first of these who isn't the requester:
//!
//! 1. The member who re-ran a job with an ID token at GitHub. If that person is unknown, the job's starter counts as
//!    unknown, and the first starter is the co-requester. In an attempt that Countersign started, it's the co-requester
//!    of the request that it did so for.
//! 2. The co-requester, and then the starter, of the request in `resubmissionOf`. Both requests must name the same
//!    `artifact`, and their tokens must have the same owner. `countersign run --ci` names the job's first request
//!    there.
//! 3. The starter of the first refused call with the same idempotency key and a token of the same owner, such as an
//!    attempt during a freeze.

use super::trigger::RequesterAttribution;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::requests::refused_attempts;
use crate::{Caller, Error, Idempotency, System};
use governance::delivery::pipelines::VerifiedJob;
use governance::ids::MemberId;
use governance::{Permission, Request, Roster};

/// One attempt of a job to open its request.
#[derive(Clone, Copy)]
pub(in crate::requests) struct Attempt<'a> {
    pub caller: &'a Caller,
    pub key: Option<&'a Idempotency>,
    pub job: Option<&'a VerifiedJob>,
    /// The starter as the caller names them.
    pub triggered_by: Option<&'a str>,
}

impl Attempt<'_> {
    /// Returns the key that the job's attempts share. A call that names no starter isn't a job's.
    fn job_key(&self) -> Option<&Idempotency> {
        let token = self.caller.token.as_ref()?;
        if token.started_by.is_some() || self.triggered_by.is_some() { self.key } else { None }
    }

    /// Remembers the starter of an attempt that was refused, as during a freeze. The refusal stored nothing, so this
    /// has a transaction of its own.
    #[boxed]
    pub async fn record_refusal(self, system: &System) -> Result<(), Error> {
        let Some(key) = self.job_key() else { return Ok(()) };
        let caller = self.caller;
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::RequestsOpen).await?;
        let roster = facts::roster(&tx, caller.organization).await?;
        let people = RequesterAttribution::resolve(system, caller, self.job, self.triggered_by, &roster);
        let Some(starter) = people.ok().and_then(|people| people.triggered_by?.id) else { return Ok(()) };
        refused_attempts::insert(&tx, caller, key, starter).await?;
        tx.commit().await
    }

    /// Returns the starters of earlier attempts, the first one first. `resubmitted` counts if the same pipeline now
    /// requests the same artifact again.
    pub async fn earlier_starters(
        self,
        tx: &Tx,
        resubmitted: Option<&Request>,
        artifact: Option<&str>,
        roster: &Roster,
    ) -> Result<Vec<MemberId>, Error> {
        let is_same_job = |earlier: &&Request| {
            let is_same_pipeline = earlier.opened_by == Some(self.caller.member) && self.caller.token.is_some();
            is_same_pipeline && artifact.is_some() && earlier.options.artifact.as_deref() == artifact
        };
        let mut starters = Vec::new();
        if let Some(earlier) = resubmitted.filter(is_same_job) {
            starters.extend(roster.co_requester(earlier.id));
            starters.push(earlier.requester);
        }
        if let Some(key) = self.job_key() {
            starters.extend(refused_attempts::starter(tx, self.caller, key).await?);
        }
        Ok(starters)
    }
}
