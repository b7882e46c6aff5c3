//! Removes an issuer's token, which turns its re-runs off.

use super::{list_tokens, record_token_change};
use crate::service_accounts::authorize;
use crate::store::identity::code_host_tokens;
use crate::{Caller, Error, System};
use governance::reporting::evidence::TokenChange;

/// Fails with [`Error::NotFound`] if the issuer has no token.
#[operation]
pub async fn remove_token(system: &System, caller: &Caller, issuer: &str) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    authorize(&tx, caller).await?;
    if issuer.trim().is_empty() {
        return Err(Error::field("issuer", t!(errors.required)));
    }
    let found = list_tokens::find(&tx, caller.organization, issuer).await?;
    let view = found.filter(|view| view.account.is_some()).ok_or(Error::NotFound(t!(reruns.token)))?;
    code_host_tokens::delete(&tx, caller.organization, &view.issuer).await?;
    let change =
        t!(reruns.removed, host = view.host.api_host(&view.issuer), account = view.account.unwrap_or_default());
    record_token_change(&tx, caller.organization, caller.actor(), TokenChange::Removed, change, system.now()).await?;
    tx.commit().await
}
