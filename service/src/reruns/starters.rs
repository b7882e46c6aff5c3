//! Keeps the starter of the jobs that run after a re-run by Countersign. The host names the token's account instead.

use crate::Error;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::store::outgoing::request_jobs::{self, RequestJob};
use governance::ids::OrganizationId;
use governance::pipelines::{JobClaims, RerunPost, VerifiedJob};
use governance::{CodeHost, names};
use std::collections::BTreeSet;

/// Puts the earlier starter and co-requester in the account's place, if Countersign started this attempt. Returns whether
/// it did.
pub(crate) async fn restore_starter(
    tx: &Tx,
    organization: OrganizationId,
    claims: &JobClaims,
    job: &mut VerifiedJob,
) -> Result<bool, Error> {
    let Some(origin) = job.origin.clone() else { return Ok(false) };
    let Some(run) = &origin.run_url else { return Ok(false) };
    if origin.host == CodeHost::GitHub && job.rerun_by.is_none() {
        return Ok(false);
    }
    let mut reruns = request_jobs::rerun_in(tx, organization, &job.issuer, run).await?;
    reruns.retain(|rerun| rerun.rerun.posts.iter().any(|post| has_started(origin.host, post, claims)));
    let Some(first) = reruns.first() else { return Ok(false) };
    let roster = facts::roster(tx, organization).await?;
    let co_requesters = BTreeSet::from_iter(reruns.iter().filter_map(|rerun| roster.co_requester(rerun.request)));
    let co_requester = co_requesters.first().copied();
    // If Ana's and Bo's jobs were both re-run, a later job could follow either. Its starter then stays unknown.
    let has_several_starters =
        origin.host == CodeHost::GitLab && reruns.iter().any(|other| !has_same_starter(first, other));
    if has_several_starters || co_requesters.len() > 1 {
        job.is_from_listed_bot = false;
        return Ok(false);
    }
    match origin.host {
        // The first starter is the co-requester only after an unknown colleague's re-run. That colleague stays unknown.
        CodeHost::GitHub if co_requester.is_some() && co_requester == first.starter => return Ok(false),
        // The ID token still names the starter of the first attempt.
        CodeHost::GitHub => job.rerun_by = None,
        CodeHost::GitLab => {
            if let Some(member) = first.starter {
                job.starter = vec![member.to_string()];
            }
            job.is_from_listed_bot = first.is_from_listed_bot;
        }
    }
    job.co_requester = co_requester;
    Ok(true)
}

fn has_started(host: CodeHost, post: &RerunPost, claims: &JobClaims) -> bool {
    let number = |claim: &Option<String>| claim.as_ref().and_then(|text| text.parse::<u64>().ok());
    match host {
        CodeHost::GitHub => {
            let reported = claims.triggered_by.as_deref().unwrap_or_default().trim();
            let is_account = names::same(reported.trim_start_matches("github:"), &post.account_name);
            is_account && post.attempt.is_some() && post.attempt == number(&claims.run_attempt)
        }
        CodeHost::GitLab => number(&claims.user_id) == Some(post.account_id),
    }
}

fn has_same_starter(one: &RequestJob, other: &RequestJob) -> bool {
    one.starter == other.starter && one.is_from_listed_bot == other.is_from_listed_bot
}
