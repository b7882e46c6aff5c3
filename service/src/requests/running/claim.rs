//! Claims an approved request. A request can be claimed only once.

use super::{credentials, execute, roles, waits};
use crate::cluster_gates::access;
use crate::requests::opening::payload_digest::PresentedDigest;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::outgoing::executions;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, Idempotency, System, secret};
use governance::credentials::check_audiences;
use governance::ids::{ClaimId, RequestId};
use governance::wire::credentials::{ClaimWithCredentials, NewClaimBody};
use governance::wire::directory::TokenScope;
use governance::wire::requests::{ClaimBody, ClaimView};
use governance::{Executor, Refusal};

/// The input of [`claim_with_credentials`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ClaimCall {
    pub body: NewClaimBody,
    secret_hash: Option<String>,
}

impl ClaimCall {
    /// `token_secret` is the secret that authenticated the caller. It tells the jobs of a trusted pipeline apart.
    pub fn new(body: NewClaimBody, token_secret: Option<&str>) -> Self {
        Self { body, secret_hash: token_secret.map(secret::fingerprint) }
    }
}

/// The short form of [`claim_with_credentials`], which asks for no tokens.
#[operation]
pub async fn claim(
    system: &System,
    caller: &Caller,
    id: RequestId,
    body: ClaimBody,
    key: Option<&Idempotency>,
) -> Result<ClaimView, Error> {
    let claimed = claim_with_credentials(system, caller, id, ClaimCall::new(body.into(), None), key).await?;
    Ok(ClaimView { claim_id: claimed.claim_id })
}

/// Claims a request in order to run it. Needs `requests.manage`, unless it's the caller's own request. If Countersign
/// is the executor, the claim also runs the request. With `allow_older`, the claim succeeds even if a newer request for
/// the same action and target has run since the approval. A repeat with the same idempotency key returns the same
/// claim, so a lost response can be recovered. With `audiences`, the job that opened the request gets a token for each.
/// A person's access returns the tokens of its own audiences.
///
/// Fails with [`Refusal::ExecutorInCharge`] if an executor runs the request, or with [`Refusal::Violations`] listing
/// everything that blocks the claim. A refusal for violations is recorded.
#[operation]
pub async fn claim_with_credentials(
    system: &System,
    caller: &Caller,
    id: RequestId,
    call: ClaimCall,
    key: Option<&Idempotency>,
) -> Result<ClaimWithCredentials, Error> {
    caller.require_scope(TokenScope::RequestsClaim)?;
    let audiences = &check_audiences(&call.body.audiences)?;
    let presented = &PresentedDigest::resolve(system, caller, id, call.body.payload_digest).await?;
    let (allow_older, secret_hash) = (call.body.allow_older, call.secret_hash.as_deref());
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        let mut current = RequestWithFacts::load(&tx, caller.reader(), id, system.now()).await?;
        let demand = credentials::load_demand(&tx, system, caller, secret_hash, audiences, &current).await?;
        let RequestWithFacts { loaded, facts } = &current;
        let access = if loaded.request.is_access() { Some(access::load(&tx, id).await?) } else { None };
        let role = access.as_ref().filter(|access| access.is_role());
        if let Some(claimed) = find_created(&tx, caller, key).await? {
            let tokens = match role {
                Some(_) => roles::repeat(&tx, system, caller, &current).await?,
                None => credentials::repeat(&tx, system, demand.as_ref(), &current).await?,
            };
            return Ok(ClaimWithCredentials::new(ClaimId(claimed), tokens));
        }
        if loaded.request.is_access() {
            if !loaded.request.is_requested_by(caller.member) {
                return Err(Error::Conflict(t!(cluster_gate.access_not_own).to_owned()));
            }
        } else if loaded.request.admission.is_some() {
            return Err(Error::Conflict(t!(cluster_gate.runs_on_cluster).to_owned()));
        }
        if let Some(execution) = executions::find_if_hinted(&tx, id, &loaded.hints).await? {
            loaded.request.check_can_manage(caller.member, facts)?;
            return Err(Refusal::ExecutorInCharge(execution.executor_label).into());
        }
        if allow_older && let Some(outcome) = loaded.request.clone().allow_older(facts, caller.actor(), system.now())? {
            current = current.record(&tx, &outcome, system.now()).await?;
        }
        let (claim_id, request): (ClaimId, _) = (system.new_id(), &current.loaded.request);
        let runs_in_countersign = request.action.executor() == Executor::Countersign;
        let mut tokens = Vec::new();
        let answer = if runs_in_countersign && presented.digest == request.digest && demand.is_none() {
            execute::claim_and_run(&tx, system, current, caller.actor(), claim_id).await?.1
        } else {
            let (request, facts, now) = (request.clone(), &current.facts, system.now());
            let decision = match (role, &demand) {
                (Some(role), _) => {
                    let demand = credentials::new_demand(system, caller, audiences);
                    request.claim_role(facts, role, &demand, claim_id, presented.digest, now)?
                }
                (None, Some(demand)) => {
                    request.claim_with_credentials(facts, demand, claim_id, presented.digest, now)?
                }
                (None, None) => request.claim(facts, caller.actor(), claim_id, presented.digest, now)?,
            };
            // Signing comes before the commit, so that a failure leaves the request approved.
            let claimed = &decision.outcome.request;
            match (decision.outcome.credentials(), &demand) {
                (Some(issued), _) if role.is_some() => {
                    tokens = roles::sign(system, caller, claimed, facts, issued).await?
                }
                (Some(issued), Some(demand)) => tokens = credentials::sign(system, demand, claimed, issued).await?,
                _ => {}
            }
            let passes_gate =
                access.as_ref().is_some_and(|access| access.passes_gate(claimed.target, &facts.directory));
            let recorded = current.record(&tx, &decision.outcome, system.now()).await?;
            if decision.answer.is_ok() && passes_gate {
                access::start(&tx, caller, &recorded.loaded.request, system.now()).await?;
            }
            waits::update(&tx, recorded, system.now()).await?;
            decision.answer.map(|_| ()).map_err(|refusal| presented.add_advice(refusal).into())
        };
        if answer.is_ok() {
            record_created(&tx, caller, key, claim_id.0, system.now()).await?;
        }
        tx.commit().await?;
        answer.map(|()| ClaimWithCredentials::new(claim_id, tokens))
    })
    .await
}
