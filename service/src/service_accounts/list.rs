//! Lists and shows an organization's service accounts.

use super::{authorize, build_view};
use crate::store::identity::{service_accounts as store, tokens};
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::ids::MemberId;
use governance::support::names::sort_key;
use governance::wire::Ref;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::ServiceAccountView;

/// Returns all service accounts, including inactive ones, sorted by name.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<ServiceAccountView>, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let tokens = tokens::list(&tx, caller.organization).await?;
    let accounts = store::list(&tx, caller.organization).await?;
    Ok(accounts.into_iter().map(|account| build_view(account, &tokens, &roster, system)).collect())
}

/// Returns the sorted names of all service accounts, including inactive ones. Every member can read them.
#[operation]
pub async fn names(system: &System, caller: &Caller) -> Result<Vec<Ref>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let mut all: Vec<Ref> = roster.service_accounts().map(|account| Ref::new(account.id.0, &account.name)).collect();
    all.sort_by_cached_key(|account| sort_key(&account.name));
    Ok(all)
}

/// Returns one service account with its tokens.
#[operation]
pub async fn show(system: &System, caller: &Caller, id: MemberId) -> Result<ServiceAccountView, Error> {
    let tx = system.store.read().await?;
    authorize(&tx, caller).await?;
    let roster = facts::roster(&tx, caller.organization).await?;
    let account = store::find(&tx, caller.organization, id).await?;
    Ok(build_view(account, &tokens::list(&tx, caller.organization).await?, &roster, system))
}
