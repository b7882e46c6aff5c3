//! Creates a service account.

use super::{
    begin_authorized_write, blank_account, build_view, check_can_grant_scopes, event_subject, validate_and_apply,
};
use crate::policies::change::ChangeAuthor;
use crate::store::audit::events;
use crate::store::database::idempotency::{find_created, record_created, retry_on_conflict};
use crate::store::identity::{service_accounts as store, tokens};
use crate::store::organization::facts;
use crate::{Caller, Error, Idempotency, System, resource_access};
use governance::Permission;
use governance::event::EventDetail;
use governance::ids::MemberId;
use governance::organization::grants::Resource;
use governance::wire::service_accounts::{ServiceAccountBody, ServiceAccountView};
use std::collections::BTreeSet;

/// Creates a service account without API tokens. The caller needs every permission that its scopes carry.
/// It gets a grant in each of `resources`, which also needs `resources.manage`.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: ServiceAccountBody,
    resources: &[Resource],
    key: Option<&Idempotency>,
) -> Result<ServiceAccountView, Error> {
    let body = &body;
    retry_on_conflict(key, || async {
        let (tx, roster) = begin_authorized_write(system, caller).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let account = store::find(&tx, caller.organization, MemberId(id)).await?;
            return Ok(build_view(account, &tokens::list(&tx, caller.organization).await?, &roster, system));
        }
        let account = validate_and_apply(blank_account(system), body, &roster)?;
        check_can_grant_scopes(caller, &account.scopes, &roster)?;
        store::insert(&tx, caller.organization, &account).await?;
        let scopes = account.scopes.iter().map(|scope| scope.key().to_owned()).collect();
        events::record(
            &tx,
            system,
            caller,
            event_subject(&account.name),
            EventDetail::ServiceAccountCreated { scopes },
        )
        .await?;
        if !resources.is_empty() {
            tx.authorize(caller, Permission::ResourcesManage).await?;
            let facts = facts::load(&tx, caller.organization).await?;
            for resource in BTreeSet::from_iter(resources) {
                let access = facts.roster.access(*resource).with_service_account(account.id);
                resource_access::save(&tx, &ChangeAuthor::for_caller(system, caller), *resource, &access, &facts)
                    .await?;
            }
        }
        record_created(&tx, caller, key, account.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(build_view(account, &[], &roster, system))
    })
    .await
}
