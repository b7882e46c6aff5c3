//! Gathers the facts for a claim that asks for tokens, and signs the tokens.

use crate::blocking::blocking;
use crate::store::Tx;
use crate::store::identity::pipeline_sessions;
use crate::store::requests::issued_credentials;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::delivery::credentials::{IssuedCredentials, TokenClaims};
use governance::request::CredentialDemand;
use governance::wire::credentials::Credential;
use governance::{Request, Timestamp};

/// Returns `None` without audiences. `secret_hash` identifies the job among those that share the caller's API token.
pub(in crate::requests) async fn load_demand(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    secret_hash: Option<&str>,
    audiences: &[String],
    current: &RequestWithFacts,
) -> Result<Option<CredentialDemand>, Error> {
    if audiences.is_empty() {
        return Ok(None);
    }
    let mut demand = new_demand(system, caller, audiences);
    if let Some(token) = caller.token.as_ref().filter(|token| token.started_by.is_some()) {
        let job = pipeline_sessions::job(tx, token.id, secret_hash.unwrap_or_default()).await?;
        // A job without details must not pass as an API token.
        demand.job = Some(job.unwrap_or_default());
    }
    demand.opened_from = current.loaded.hints.origin()?;
    Ok(Some(demand))
}

pub(in crate::requests) fn new_demand(system: &System, caller: &Caller, audiences: &[String]) -> CredentialDemand {
    let mut demand = CredentialDemand::new(caller.organization, caller.actor(), audiences.to_vec());
    demand.signing = system.issuer().map(|issuer| (issuer.kid().to_owned(), issuer.token_life()));
    demand
}

/// Signs the tokens of an earlier claim again, if they're still due.
pub(in crate::requests) async fn repeat(
    tx: &Tx,
    system: &System,
    demand: Option<&CredentialDemand>,
    current: &RequestWithFacts,
) -> Result<Vec<Credential>, Error> {
    let Some(demand) = demand else { return Ok(Vec::new()) };
    let request = &current.loaded.request;
    match issued_credentials::find(tx, request).await? {
        Some(issued) if request.can_repeat_credentials(&current.facts, demand, &issued, system.now())? => {
            sign(system, demand, request, &issued).await
        }
        _ => Ok(Vec::new()),
    }
}

/// Signs with the key that the log names, also if another one has moved first since. A removed key signs nothing.
pub(in crate::requests) async fn sign(
    system: &System,
    demand: &CredentialDemand,
    request: &Request,
    issued: &IssuedCredentials,
) -> Result<Vec<Credential>, Error> {
    let Some(issuer) = system.issuer() else { return Ok(Vec::new()) };
    let all = request.token_claims(demand, issued, &issuer.url_for(demand.organization));
    sign_all(system, issued.kid.clone(), all).await
}

pub(in crate::requests) async fn sign_all(
    system: &System,
    kid: String,
    all: Vec<TokenClaims>,
) -> Result<Vec<Credential>, Error> {
    let Some(issuer) = system.issuer().cloned() else { return Ok(Vec::new()) };
    let sign_one = move |claims: TokenClaims| {
        let token = issuer.sign(&kid, &claims).transpose()?;
        let expires_at = Timestamp::from_timestamp(claims.exp, 0).unwrap_or_default();
        Some(token.map(|token| Credential { audience: claims.aud, subject: claims.sub, token, expires_at }))
    };
    blocking(move || all.into_iter().filter_map(sign_one).collect()).await?
}
