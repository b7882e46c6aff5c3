//! Exchanges a CI job's ID token for an API token. The server has already verified the ID token's signature.

use super::code_host_ids;
use crate::reruns::starters::{is_from_tokens_account, restore_starter};
use crate::secret::fingerprint;
use crate::store::Tx;
use crate::store::identity::pipeline_sessions::{self, PipelineSession as Kept};
use crate::store::identity::tokens::{self, Token};
use crate::store::organization::{facts, organizations};
use crate::tokens::new_secret;
use crate::{Error, System};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::delivery::pipelines::{JobClaims, MERGE_QUEUE_BOT, RunClaims, TrustedPipeline, VerifiedJob};
use governance::support::names;
use governance::wire::Ref;
use governance::wire::service_accounts::PipelineSession;
use std::collections::BTreeSet;
use std::net::IpAddr;

/// The minimum lifetime of a job's API token. Waiting for approvals takes longer than an ID token lasts.
const MIN_TOKEN_TTL: TimeDelta = TimeDelta::hours(1);

/// Counts a failed token exchange against the rate limit of an IP address. Logins of people have a separate limit.
///
/// Fails with [`Error::TooMany`] once the limit is reached.
pub fn count_failed_attempt(system: &System, address: IpAddr) -> Result<(), Error> {
    system.login_attempts().count_rejected_job_token(address)
}

/// Whether any service account trusts ID tokens from `issuer`. The server fetches keys only from trusted issuers.
#[operation]
pub async fn is_trusted_issuer(system: &System, issuer: &str) -> Result<bool, Error> {
    let tx = system.store.read().await?;
    let all = tokens::list_pipeline_tokens(&tx).await?;
    Ok(all.iter().any(|(token, _)| token.pipeline.as_ref().is_some_and(|pipeline| pipeline.is_issued_by(issuer))))
}

/// Selects a service account if several trust the same job.
#[derive(Clone, Copy, Debug, Default)]
pub struct RequestedServiceAccount<'a> {
    /// The organization, by slug or id.
    pub organization: Option<&'a str>,
    /// The service account, by id or name.
    pub service_account: Option<&'a str>,
}

/// Issues an API token to a job, for the `requested` service account or the only one that trusts the job. `claims` and
/// `run` must come from a verified ID token that expires at `until`. Each ID token works once.
///
/// Fails with [`Error::IdToken`] if no service account trusts the job, a name in the claims is pinned to another id, or
/// the ID token was already used. Fails with [`Error::Invalid`] on `organization` or `serviceAccount` if several trust
/// the job.
#[operation]
pub async fn sign_in(
    system: &System,
    claims: &JobClaims,
    run: &RunClaims,
    until: Timestamp,
    requested: RequestedServiceAccount<'_>,
) -> Result<PipelineSession, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let id_token_hash = fingerprint(&format!("{}\n{}", claims.iss, claims.jti));
    if pipeline_sessions::is_id_token_used(&tx, &id_token_hash).await? {
        return Err(id_token_used_error());
    }
    let (token, name, mut started_by) = find_trusting_token(&tx, claims, requested, now).await?;
    if let Some(pipeline) = &token.pipeline {
        code_host_ids::pin_or_verify(&tx, token.organization, pipeline, claims, now).await?;
    }
    let mut job = token.pipeline.as_ref().map(|pipeline| {
        let mut job = VerifiedJob::new(pipeline, claims, run);
        job.allow_merge_queue = token.allow_merge_queue;
        job.is_from_listed_bot = lists_starter(&token, claims);
        job.listed_bots.clone_from(&token.bots);
        job
    });
    if let Some(job) = &mut job {
        if restore_starter(&tx, token.organization, claims, job, now).await? {
            started_by.clone_from(&job.starter);
        } else {
            job.has_lost_starter = is_from_tokens_account(&tx, token.organization, claims, job).await?;
        }
    }
    let secret = new_secret();
    let session = Kept {
        organization: token.organization,
        token: token.id,
        secret_hash: fingerprint(&secret),
        id_token_hash,
        started_by,
        expires_at: until.max(now + MIN_TOKEN_TTL),
        job,
    };
    match pipeline_sessions::insert(&tx, &session, now).await {
        Err(Error::Conflict(_)) => return Err(id_token_used_error()),
        inserted => inserted?,
    }
    let roster = facts::roster(&tx, token.organization).await?;
    tx.commit().await?;
    let starter = session.started_by.iter().find_map(|name| roster.find_by_identity(name));
    Ok(PipelineSession {
        token: secret,
        expires_at: session.expires_at,
        service_account: Ref::new(token.owner.0, &name),
        triggered_by: starter.map(|member| Ref::new(member.id.0, &member.name)),
    })
}

/// Finds the API token that trusts a job. Also returns its service account's name, and the names that identify the
/// person who started the job.
async fn find_trusting_token(
    tx: &Tx,
    claims: &JobClaims,
    requested: RequestedServiceAccount<'_>,
    now: Timestamp,
) -> Result<(Token, String, Vec<String>), Error> {
    let organization = requested.organization.map(str::trim).filter(|text| !text.is_empty());
    let account = requested.service_account.map(str::trim).filter(|text| !text.is_empty());
    let organization_filter = match organization {
        Some(text) => Some(organizations::find_by_slug_or_id(tx, text).await?),
        None => None,
    };
    let (mut matching, mut needed_environment) = (Vec::new(), None);
    for (token, name) in tokens::list_pipeline_tokens(tx).await? {
        if !token.is_usable(now) || organization_filter.is_some_and(|id| id != Some(token.organization)) {
            continue;
        }
        needed_environment = needed_environment.or_else(|| missing_environment(token.pipeline.as_ref()?, claims));
        if let Some(started_by) = token.pipeline.as_ref().and_then(|pipeline| pipeline.admits(claims)) {
            matching.push((token, name, started_by));
        }
    }
    // Check for several organizations before filtering by service account, whose name is unique only within one.
    let organizations: BTreeSet<_> = matching.iter().map(|(token, ..)| token.organization).collect();
    if organizations.len() > 1 {
        let message = t!(tokens.several_organizations);
        return Err(Error::field("organization", message));
    }
    if let Some(text) = account {
        matching.retain(|(token, name, _)| token.owner.to_string() == text || names::same(name, text));
    }
    let accounts: BTreeSet<_> = matching.iter().map(|(token, ..)| token.owner).collect();
    if accounts.len() > 1 {
        return Err(Error::field("serviceAccount", t!(tokens.several_accounts)));
    }
    choose_trust(tx, matching, claims).await?.ok_or_else(|| {
        let part = |text: &Option<String>| text.as_ref().map(|text| format!(" {text}")).unwrap_or_default();
        let repository = claims.repository.as_ref().or(claims.project_path.as_ref()).cloned();
        let (repository, branch) = (part(&repository), part(&claims.git_ref));
        let environment = claims.environment.as_ref().map(|name| t!(tokens.in_environment, name));
        let purpose = match claims.outside_event() {
            _ if claims.is_for_pull_request() => t!(tokens.for_pull_request).to_owned(),
            Some(event) => t!(tokens.for_outside_event, event),
            None if claims.is_for_merge_request() => t!(tokens.for_merge_request).to_owned(),
            None => String::new(),
        };
        let job = format!("{repository}{branch}{purpose}{}", environment.unwrap_or_default());
        let advice = needed_environment.map(|name| t!(tokens.needs_environment, name)).unwrap_or_default();
        Error::IdToken(t!(tokens.job_not_trusted, job) + &advice)
    })
}

/// The oldest trust keeps its idempotency keys, unless only a newer one serves the merge queue's job. It takes over the
/// bots of all, because at GitLab a retry of a bot's job has another starter, and must find the same request.
///
/// A bot's job can name its requester. So an unconfirmed trust serves its bots itself, and its maker can't approve.
async fn choose_trust(
    tx: &Tx,
    matching: Vec<(Token, String, Vec<String>)>,
    claims: &JobClaims,
) -> Result<Option<(Token, String, Vec<String>)>, Error> {
    let Some((first, ..)) = matching.first() else { return Ok(None) };
    let roster = facts::roster(tx, first.organization).await?;
    let is_confirmed = |token: &Token| roster.unconfirmed_secret(token.secret_id).is_none();
    let confirmed = matching.iter().filter(|(token, ..)| is_confirmed(token));
    let mut bots = Vec::from_iter(confirmed.flat_map(|(token, ..)| token.bots.clone()));

    let is_merge_queue = claims.actor.as_deref() == MERGE_QUEUE_BOT.strip_prefix("github:");
    let has_own_bot = |token: &Token| !is_confirmed(token) && lists_starter(token, claims);
    let rank = |token: &Token| (is_merge_queue && !token.allow_merge_queue, !has_own_bot(token), token.id);
    let chosen = matching.into_iter().min_by_key(|(token, ..)| rank(token));
    Ok(chosen.map(|(mut token, name, started_by)| {
        bots.append(&mut token.bots);
        (Token { bots, ..token }, name, started_by)
    }))
}

fn lists_starter(token: &Token, claims: &JobClaims) -> bool {
    token.pipeline.as_ref().is_some_and(|pipeline| claims.is_started_by_one_of(pipeline.host, &token.bots))
}

/// Returns the environment that the pipeline asks for, if that is all that keeps it from trusting the job.
fn missing_environment(pipeline: &TrustedPipeline, claims: &JobClaims) -> Option<String> {
    let name = pipeline.environment.clone()?;
    TrustedPipeline { environment: None, ..pipeline.clone() }.admits(claims)?;
    pipeline.admits(claims).is_none().then_some(name)
}

fn id_token_used_error() -> Error {
    Error::IdToken(t!(tokens.id_token_used).to_owned())
}
