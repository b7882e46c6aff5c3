//! The service accounts of an organization.

use super::{authorize, view};
use crate::store::{facts, service_accounts as store, tokens};
use crate::{Caller, Error, System};
use governance::ids::MemberId;
use governance::names::sort_key;
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::ServiceAccountView;

/// Every service account by name, active or not.
///
/// # Errors
/// A missing permission.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<ServiceAccountView>, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let tokens = tokens::list(&tx, caller.organization).await?;
    let accounts = store::list(&tx, caller.organization).await?;
    Ok(accounts.into_iter().map(|account| view(account, &tokens, &roster, system)).collect())
}

/// The names of all, sorted, active or not. Every member can read them, as those of people.
///
/// # Errors
/// A missing scope.
#[tracing::instrument(skip_all)]
pub async fn names(system: &System, caller: &Caller) -> Result<Vec<Ref>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut all: Vec<Ref> = roster.service_accounts().map(|account| Ref::new(account.id.0, &account.name)).collect();
    all.sort_by_cached_key(|account| sort_key(&account.name));
    Ok(all)
}

/// One service account.
///
/// # Errors
/// [`Error::NotFound`], a missing permission.
#[tracing::instrument(skip_all)]
pub async fn show(system: &System, caller: &Caller, id: MemberId) -> Result<ServiceAccountView, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let account = store::find(&tx, caller.organization, id).await?;
    Ok(view(account, &tokens::list(&tx, caller.organization).await?, &roster, system))
}
