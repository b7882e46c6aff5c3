//! Changes in which restricted projects and clusters a service account can request.

use super::confirmation::require_confirmation;
use super::{save, subject};
use crate::policies::change::ChangeAuthor;
use crate::store::identity::service_accounts;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::ids::MemberId;
use governance::organization::grants::Resource;
use governance::payloads::payload::Digest;
use std::collections::BTreeSet;

/// The resources in which a service account gains and loses its grant to request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccountAccessChange {
    /// A grant that is limited to some environments stays as it is.
    pub add: BTreeSet<Resource>,
    pub remove: BTreeSet<Resource>,
    /// The digest of the impact that the caller has accepted.
    pub confirmed: Option<Digest>,
}

/// Makes all changes or none. Needs the same permission and confirmation as [`super::set`], and records the same event
/// for each resource.
#[operation]
pub async fn set_for_account(
    system: &System,
    caller: &Caller,
    account: MemberId,
    change: &AccountAccessChange,
) -> Result<(), Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    service_accounts::find(&tx, caller.organization, account).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let mut removals = Vec::new();
    let mut additions = Vec::new();
    for resource in change.add.union(&change.remove) {
        subject(*resource, &facts.resources)?;
        let access = facts.roster.access(*resource);
        if change.remove.contains(resource) {
            removals.push((*resource, access.without_service_account(account)));
        } else if !access.service_accounts().contains(&account) {
            additions.push((*resource, access.with_service_account(account)));
        }
    }
    // A service account never approves, so giving it a grant harms no one.
    if !removals.is_empty() {
        require_confirmation(&tx, system, caller, &removals, &facts, change.confirmed).await?;
    }
    for (resource, access) in removals.iter().chain(&additions) {
        save(&tx, &ChangeAuthor::for_caller(system, caller), *resource, access, &facts).await?;
    }
    tx.commit().await
}
