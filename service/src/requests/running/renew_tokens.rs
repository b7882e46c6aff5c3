//! Renews the tokens of a person's access.

use super::roles;
use crate::store::requests::issued_credentials;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::credentials::RenewedTokens;

/// Returns fresh tokens to the requester of running access that has audiences. Records nothing.
///
/// Fails with [`governance::Refusal::Violations`], which says why there are no more.
#[operation]
pub async fn renew_tokens(system: &System, caller: &Caller, id: RequestId) -> Result<RenewedTokens, Error> {
    caller.require_in_person(t!(credentials.renew_tokens))?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let current = RequestWithFacts::read(&tx, caller.reader(), id, system.now()).await?;
    let request = &current.loaded.request;
    let issued = issued_credentials::find(&tx, request).await?.filter(|issued| issued.review.is_for_person());
    let issued = issued.ok_or_else(|| Error::Conflict(t!(credentials.no_role).to_owned()))?;
    drop(tx);
    Ok(RenewedTokens { credentials: roles::sign(system, caller, request, &current.facts, &issued).await? })
}
