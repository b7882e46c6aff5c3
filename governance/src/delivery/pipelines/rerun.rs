//! The progress of re-running a request's job (docs/reference/releases.md, "Re-running a job").
//!
//! A round begins when the request can run, and ends with a claim, a wait or a failure. It has one accepted post at most.
//!
//! # Polling
//!
//! - Countersign reads the run once after the request opens, and again with a new token, to test that token.
//! - A round begins only if a token exists at that time. After 15 seconds without a claim, Countersign reads the run.
//! - After a lost answer or a crash, it reads the run before it posts again.
//! - It follows the job until the request is claimed or closed. It reads the run every 30 seconds at first, and every 5
//!   minutes after 50 minutes.
//! - It keeps trying while the code host is unavailable, but only twice if it could never read the run.
//! - A rate limit pauses all calls with the token for as long as the code host asks, up to an hour.
//! - If the request has to wait again, as for another release, the round ends. The job can time out meanwhile, so a new
//!   round follows.
//! - A round is given up if it's over 15 minutes late for a planned read, or for the end of a wait.

use crate::Timestamp;
use crate::organization::people::CodeHost;
use crate::refusal::Violation;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

const MAX_RERUNS: usize = 3;

/// The pause between two looks at a request or its job, at first and at most.
const MIN_LOOK_INTERVAL: TimeDelta = TimeDelta::seconds(30);
const MAX_LOOK_INTERVAL: TimeDelta = TimeDelta::minutes(5);

/// A look that is later than this means that no server ran. People can have changed the target by hand meanwhile.
const MAX_LATENESS: TimeDelta = TimeDelta::minutes(15);

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Rerun {
    /// The time of the next look. Before the request can run, a look only checks that the token can read the run.
    pub next_at: Option<Timestamp>,
    /// The start of the round.
    pub ready_at: Option<Timestamp>,
    /// The time at which the host accepted this round's post.
    pub started_at: Option<Timestamp>,
    /// The reason why the round was given up.
    pub failure: Option<String>,
    /// The reason why the last look didn't re-run the job yet.
    pub delay: Option<String>,
    /// Whether the token has read the job's run. Until then, no re-run is promised.
    pub is_readable: bool,
    /// The posts of all rounds that the host didn't refuse, one for each attempt of the job.
    pub posts: Vec<RerunPost>,
}

/// A call that asks the host to re-run the job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RerunPost {
    /// The attempt of the job that had failed.
    pub job: u64,
    /// The token's account, which the host names as the new job's starter.
    pub account_id: u64,
    pub account_name: String,
    /// The attempt of the run that the post starts, at GitHub.
    pub attempt: Option<u64>,
    /// The start of the post's round. Posts from before 0.7.0 have none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub round: Option<Timestamp>,
}

impl RerunPost {
    pub const fn new(job: u64, account_id: u64, account_name: String, attempt: Option<u64>) -> Self {
        Self { job, account_id, account_name, attempt, round: None }
    }
}

/// A job's page at its code host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JobLink {
    pub host: CodeHost,
    pub url: String,
}

/// The reason why people must re-run a job themselves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RerunFailure {
    /// The host's answer, or the reason why there was none.
    Host(String),
    /// The answer of a host that knows the token, and won't do this.
    Refused(String),
    /// The reason why a claim would be refused.
    Blocked(String),
    NoToken,
    NotFound,
    Succeeded,
    Cancelled,
    Busy,
    NoClaim,
    TooOften,
    /// The answer of a host that has re-run the job, and no longer shows it.
    Unreadable(String),
    Outage,
}

impl RerunFailure {
    pub const fn host(answer: String) -> Self {
        Self::Host(answer)
    }

    pub const fn refused(answer: String) -> Self {
        Self::Refused(answer)
    }

    pub const fn unreadable(answer: String) -> Self {
        Self::Unreadable(answer)
    }

    pub fn blocked(violation: &Violation) -> Self {
        Self::Blocked(violation.message.trim_end_matches('.').to_owned())
    }

    /// Returns the reason and the next step, without a full stop.
    pub fn describe(&self, host: CodeHost) -> String {
        let host = host.title();
        let reason = match self {
            Self::Host(answer) => t!(reruns.host, host, answer),
            Self::Refused(answer) => t!(reruns.refused, host, answer),
            // A re-run would be refused, too.
            Self::Blocked(reason) => return reason.clone(),
            Self::NoToken => t!(reruns.no_token, host),
            Self::NotFound => t!(reruns.not_found, host),
            // A job with `--wait-only` leaves the claim to a later one.
            Self::Succeeded => return t!(reruns.succeeded, host),
            Self::Cancelled => t!(reruns.cancelled, host),
            Self::Busy => t!(reruns.busy, host),
            // Another re-run would probably end in the same way.
            Self::NoClaim => return t!(reruns.no_claim, host),
            Self::Unreadable(answer) => return t!(reruns.unreadable, host, answer),
            Self::Outage => t!(reruns.outage).to_owned(),
            Self::TooOften => t!(reruns.too_often, max = MAX_RERUNS),
        };
        t!(reruns.with_advice, reason)
    }
}

impl Rerun {
    /// Whether a look that was planned for this time is too late to start anything.
    pub fn is_overdue(planned_at: Timestamp, now: Timestamp) -> bool {
        now - planned_at > MAX_LATENESS
    }

    pub fn has_posts_left(&self) -> bool {
        self.posts.len() < MAX_RERUNS
    }

    pub fn has_post_for(&self, job: u64) -> bool {
        self.posts.iter().any(|post| post.job == job)
    }

    /// Ends the round while something holds the request that ends without an event of its own.
    pub fn hold(&mut self, now: Timestamp) {
        self.ready_at = None;
        self.started_at = None;
        self.delay = None;
        self.next_at = Some(now + MIN_LOOK_INTERVAL);
    }

    /// Plans the next look. The pause is a tenth of the time that it has waited so far, within its limits.
    pub fn plan_next_look(&mut self, now: Timestamp) {
        let since = self.started_at.or(self.ready_at).unwrap_or(now);
        let pause = (now - since) / 10;
        self.next_at = Some(now + pause.clamp(MIN_LOOK_INTERVAL, MAX_LOOK_INTERVAL));
    }

    /// Plans another check of the run, after a host that was unavailable.
    pub fn plan_next_check(&mut self, now: Timestamp) {
        self.next_at = Some(now + MAX_LOOK_INTERVAL);
    }

    /// Returns this round's post, if the host's answer to it was lost.
    pub fn unanswered_post(&self) -> Option<&RerunPost> {
        self.posts
            .last()
            .filter(|post| self.started_at.is_none() && post.round.is_some() && post.round == self.ready_at)
    }

    /// Returns this round's post, once the host has accepted it.
    pub fn accepted_post(&self) -> Option<&RerunPost> {
        self.started_at.and(self.posts.last())
    }
}
