//! The facts about a job that its requests need, from the exchange of its ID token.

use super::{JobClaims, Origin, RunClaims, TrustedPipeline};
use crate::ids::MemberId;
use crate::organization::people::CodeHost;
use crate::support::visible::one_line;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// The starter of the jobs for a merge through GitHub's merge queue.
pub const MERGE_QUEUE_BOT: &str = "github:github-merge-queue[bot]";

/// Names the author of a job's commit in `POST /requests`. A job can't know whether that counts.
pub const COMMIT_AUTHOR_HEADER: &str = "Countersign-Commit-Author";

pub const MAX_AUTHOR_BYTES: usize = 600;

/// A waiting job claims its request within this time. It's shorter than the delay of emails, so they can say that none did.
pub const MAX_CLAIM_DELAY: TimeDelta = TimeDelta::seconds(15);

/// The polls of a waiting job are recorded at most this often.
pub const POLL_RECORD_INTERVAL: TimeDelta = TimeDelta::seconds(30);

/// A job without a recorded poll for this long has ended. The command polls every 25 seconds, so every other poll is recorded.
pub const MAX_JOB_SILENCE: TimeDelta = TimeDelta::seconds(75);

const MAX_NAME_CHARS: usize = 255;

/// A job with a verified ID token.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct VerifiedJob {
    pub origin: Option<Origin>,
    /// The issuer of the job's ID token.
    pub issuer: String,
    /// The job's ID at its code host, if the ID token has one.
    pub id: Option<u64>,
    /// The names of the starter that the ID token gives. At GitHub, that's the starter of the first attempt.
    pub starter: Vec<String>,
    /// The colleague who ran the job again at GitHub, as the job reports them. Empty if it reports no one.
    pub rerun_by: Option<String>,
    /// The co-requester of the request for which Countersign started this attempt.
    pub co_requester: Option<MemberId>,
    /// Whether the job's trust lets the merge queue's jobs name their requester.
    pub allow_merge_queue: bool,
    /// Whether the job's trust lists its starter as a bot.
    pub is_from_listed_bot: bool,
    /// The bots that the job's trust lists. The merge queue can name one as a change's author.
    pub listed_bots: Vec<String>,
    /// Whether the account that re-runs jobs started this one, and it's unknown for whom.
    pub has_lost_starter: bool,
    /// As the job reports it with each request. Nothing proves it.
    #[serde(skip)]
    pub commit_author: Option<String>,
}

impl VerifiedJob {
    /// The claims must come from a verified ID token that `pipeline` admits.
    pub fn new(pipeline: &TrustedPipeline, claims: &JobClaims, run: &RunClaims) -> Self {
        let is_rerun = pipeline.host == CodeHost::GitHub && claims.is_rerun_by_another();
        let first_attempt = JobClaims { run_attempt: None, ..claims.clone() };
        Self {
            origin: Origin::from_claims(pipeline, claims, run),
            issuer: pipeline.issuer.clone(),
            id: run.job(pipeline.host),
            starter: pipeline.host.starter_identities(&first_attempt),
            rerun_by: is_rerun.then(|| one_line(claims.triggered_by.as_deref().unwrap_or_default(), MAX_NAME_CHARS)),
            co_requester: None,
            allow_merge_queue: false,
            is_from_listed_bot: false,
            listed_bots: Vec::new(),
            has_lost_starter: false,
            commit_author: None,
        }
    }

    /// Whether an author that the merge queue names, such as `github:renovate[bot]`, is a listed bot.
    pub fn lists_bot(&self, author: &str) -> bool {
        let is_listed = |name: &str| self.listed_bots.iter().any(|bot| bot.eq_ignore_ascii_case(name));
        author.strip_prefix("github:").is_some_and(is_listed)
    }

    pub fn is_from_merge_queue(&self) -> bool {
        self.starter == [MERGE_QUEUE_BOT]
    }
}

impl JobClaims {
    /// Whether the account that started the job has one of these names. At GitHub, that's the first attempt's starter.
    pub fn is_started_by_one_of(&self, host: CodeHost, names: &[String]) -> bool {
        let starter = match host {
            CodeHost::GitHub => &self.actor,
            CodeHost::GitLab => &self.user_login,
        };
        starter.as_ref().is_some_and(|starter| names.iter().any(|name| name.eq_ignore_ascii_case(starter)))
    }
}
