//! Records that Countersign re-runs a request's job, or gives that up. Neither changes the request.

use super::{Outcome, Request};
use crate::Timestamp;
use crate::delivery::pipelines::JobLink;
use crate::event::{Actor, EventDetail};
use crate::refusal::Violation;

impl Request {
    /// Records that Countersign asks the code host to re-run the job.
    pub fn rerun_job(self, job: JobLink, now: Timestamp) -> Outcome {
        Outcome::new(self, Actor::System, now, EventDetail::RequestResumed).with_job(job)
    }

    /// Records that people must re-run the job, which notifies them.
    pub fn give_up_on_job(self, job: JobLink, reason: &str, now: Timestamp) -> Outcome {
        let refused = EventDetail::ClaimRefused { violations: vec![Violation::rerun_failed(reason)], executor: None };
        Outcome::new(self, Actor::System, now, refused).with_job(job)
    }
}
