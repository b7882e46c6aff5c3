//! Creates a service account.

use super::{blank, checked, may_give, subject, view, writing};
use crate::store::idempotency::{once, recall, remember};
use crate::store::{events, service_accounts as store, tokens};
use crate::{Caller, Error, Idempotency, System};
use governance::event::Happening;
use governance::ids::MemberId;
use governance::wire::service_accounts::{ServiceAccountBody, ServiceAccountView};

/// Creates a service account without API tokens. The caller needs every permission that its scopes carry.
#[tracing::instrument(skip_all)]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: ServiceAccountBody,
    key: Option<&Idempotency>,
) -> Result<ServiceAccountView, Error> {
    let body = &body;
    once(key, || async {
        let (tx, roster) = writing(system, caller).await?;
        if let Some(id) = recall(&tx, caller, key).await? {
            let account = store::find(&tx, caller.organization, MemberId(id)).await?;
            return Ok(view(account, &tokens::list(&tx, caller.organization).await?, &roster, system));
        }
        let account = checked(blank(system), body, &roster)?;
        may_give(caller, &account.scopes, &roster)?;
        store::insert(&tx, caller.organization, &account).await?;
        let scopes = account.scopes.iter().map(|scope| scope.key().to_owned()).collect();
        events::tell(&tx, system, caller, subject(&account.name), Happening::ServiceAccountCreated { scopes }).await?;
        remember(&tx, caller, key, account.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(view(account, &[], &roster, system))
    })
    .await
}
