//! Signs the tokens of a person's access, and ends that access when its time is over.

use super::credentials::sign_all;
use crate::requests::transition::apply_system_transition;
use crate::requests::upkeep::changed_or_log_error;
use crate::store::organization::facts;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::store::requests::{self, issued_credentials};
use crate::store::{Reader, Tx};
use crate::{Caller, Error, System};
use governance::delivery::credentials::IssuedCredentials;
use governance::event::Actor;
use governance::ids::{OrganizationId, RequestId};
use governance::wire::credentials::Credential;
use governance::{Facts, Refusal, Request, Violation};

/// Signs fresh tokens with the newest key, or fails with the reason why the caller gets none.
pub(in crate::requests) async fn sign(
    system: &System,
    caller: &Caller,
    request: &Request,
    facts: &Facts,
    issued: &IssuedCredentials,
) -> Result<Vec<Credential>, Error> {
    let refuse = |violation| Refusal::Violations(vec![violation]);
    let issuer = system.issuer().ok_or_else(|| refuse(Violation::no_issuer()))?;
    let url = issuer.url_for(caller.organization);
    let all = request.role_tokens(facts, caller.actor(), issued, &url, system.now()).map_err(refuse)?;
    sign_all(system, issuer.kid().to_owned(), all).await
}

/// Returns the tokens for a repeated claim, which has none once the access has ended.
pub(in crate::requests) async fn repeat(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    current: &RequestWithFacts,
) -> Result<Vec<Credential>, Error> {
    let request = &current.loaded.request;
    let Some(issued) = issued_credentials::find(tx, request).await? else { return Ok(Vec::new()) };
    match sign(system, caller, request, &current.facts, &issued).await {
        Err(Error::Refused(_)) => Ok(Vec::new()),
        signed => signed,
    }
}

/// Records the end of each access whose time or break-glass session is over, and returns their number. Tokens don't
/// depend on it.
pub(in crate::requests) async fn expire(system: &System) -> Result<usize, Error> {
    let running = issued_credentials::running_accesses(&system.store.read().await?).await?;
    let mut count = 0;
    for (organization, id) in running {
        count += usize::from(changed_or_log_error(id, expire_one(system, organization, id).await));
    }
    Ok(count)
}

async fn expire_one(system: &System, organization: OrganizationId, id: RequestId) -> Result<bool, Error> {
    // Most roles go on, so look before blocking other writers.
    let tx = system.store.read().await?;
    let request = requests::read(&tx, Reader::system(organization), id, system.now()).await?;
    let issued = issued_credentials::find(&tx, &request).await?;
    let expire = |request: Request, facts: &Facts| {
        // A process of an earlier release can have taken the holder's right without ending the access.
        let lost = request.clone().end_access_if_holder_lost_right(facts, Actor::System, system.now());
        lost.or_else(|| request.expire_role(facts, issued.as_ref()?, system.now()))
    };
    let is_over = expire(request, &facts::load(&tx, organization).await?).is_some();
    drop(tx);
    Ok(is_over && apply_system_transition(system, organization, id, expire).await?)
}
