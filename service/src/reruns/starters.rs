//! Keeps the starter of the jobs that run after a re-run by Countersign. The host names the token's account instead.

use crate::Error;
use crate::store::identity::code_host_tokens;
use crate::store::organization::facts;
use crate::store::outgoing::request_jobs::{self, RequestJob};
use crate::store::{Reader, Tx, requests};
use governance::delivery::pipelines::{JobClaims, RerunPost, VerifiedJob};
use governance::ids::OrganizationId;
use governance::support::names;
use governance::{CodeHost, Timestamp};
use std::collections::BTreeSet;

/// Puts the earlier starter and co-requester in the account's place, if Countersign started this attempt. Returns whether
/// it did.
pub(crate) async fn restore_starter(
    tx: &Tx,
    organization: OrganizationId,
    claims: &JobClaims,
    job: &mut VerifiedJob,
    now: Timestamp,
) -> Result<bool, Error> {
    let Some(origin) = job.origin.clone() else { return Ok(false) };
    let Some(run) = &origin.run_url else { return Ok(false) };
    if origin.host == CodeHost::GitHub && job.rerun_by.is_none() {
        return Ok(false);
    }
    // GitLab gives a child pipeline an ID of its own.
    let commit = if origin.host == CodeHost::GitLab { origin.commit_url.as_deref() } else { None };
    let mut reruns = request_jobs::rerun_in(tx, organization, &job.issuer, run, commit).await?;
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
    job.co_requester = co_requester;
    let request = requests::read(tx, Reader::system(organization), first.request, now).await?;
    match origin.host {
        // An unknown colleague's re-run has made the request's starter unknown. The account now stands for them.
        CodeHost::GitHub if request.opened_by.is_none() => return Ok(false),
        // The ID token still names the starter of the first attempt.
        CodeHost::GitHub => job.rerun_by = None,
        CodeHost::GitLab => {
            if let Some(member) = first.starter {
                job.starter = vec![member.to_string()];
            }
            job.is_from_listed_bot = first.is_from_listed_bot;
        }
    }
    Ok(true)
}

/// Whether the account of the token for re-runs has started the job.
pub(crate) async fn is_from_tokens_account(
    tx: &Tx,
    organization: OrganizationId,
    claims: &JobClaims,
    job: &VerifiedJob,
) -> Result<bool, Error> {
    let token = code_host_tokens::find_usable(tx, organization, &job.issuer).await?;
    Ok(token.is_some_and(|token| is_from_account(token.host, token.account_id, &token.account_name, claims)))
}

fn has_started(host: CodeHost, post: &RerunPost, claims: &JobClaims) -> bool {
    let is_its_attempt = post.attempt.is_some() && post.attempt == number(claims.run_attempt.as_deref());
    is_from_account(host, post.account_id, &post.account_name, claims) && (host == CodeHost::GitLab || is_its_attempt)
}

fn is_from_account(host: CodeHost, id: u64, name: &str, claims: &JobClaims) -> bool {
    match host {
        CodeHost::GitHub => {
            let reported = claims.triggered_by.as_deref().unwrap_or_default().trim();
            names::same(reported.trim_start_matches("github:"), name)
        }
        CodeHost::GitLab => number(claims.user_id.as_deref()) == Some(id),
    }
}

fn number(claim: Option<&str>) -> Option<u64> {
    claim?.parse().ok()
}

fn has_same_starter(one: &RequestJob, other: &RequestJob) -> bool {
    one.starter == other.starter && one.is_from_listed_bot == other.is_from_listed_bot
}
