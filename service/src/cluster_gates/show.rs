//! Shows a cluster's gate.

use crate::store::cluster_gates::{self, GateRow, users};
use crate::store::entities::gate_users;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use admission::Configuration;
use governance::Permission;
use governance::ids::ClusterId;
use governance::wire::Ref;
use governance::wire::cluster_gates::{ClusterGateBody, ClusterGateView, ObservedUser};
use governance::wire::directory::TokenScope;

/// Every member can see the settings. A gate that was never turned on has the default ones.
#[operation]
pub async fn show(system: &System, caller: &Caller, id: ClusterId) -> Result<ClusterGateView, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    let can_manage = tx.permissions(caller).await?.contains(&Permission::PoliciesManage);
    let facts = facts::load(&tx, caller.organization).await?;
    facts.resources.cluster(id).ok_or(Error::NotFound(t!(errors.cluster)))?;
    let settings = facts.resources.gate(id).cloned().unwrap_or_default();
    let row = cluster_gates::find(&tx, caller.organization, id).await?.filter(|row| row.last_seen_at.is_some());
    let seen = if can_manage { users::list(&tx, id).await? } else { Vec::new() };
    let describe = |user: gate_users::Model| ObservedUser {
        member: settings.requester(&user.name, &facts.roster).map(|id| Ref::new(id.0, facts.roster.member_name(id))),
        trusted: settings.trusts(&user.name, &[]),
        name: user.name,
        changes: user.changes.unsigned_abs(),
        last_change: user.last_change,
        last_seen_at: user.last_seen_at,
    };
    let is_outdated =
        |row: &GateRow| Configuration::new(&settings, id, &facts).compare(&row.key, &row.last_revision).is_some();
    let sync_accounts = settings.sync_accounts.iter().filter_map(|id| facts.roster.service_account(*id));
    Ok(ClusterGateView {
        settings: ClusterGateBody::from_settings(&settings, &facts),
        last_seen_at: row.as_ref().and_then(|row| row.last_seen_at),
        outdated: row.as_ref().is_some_and(is_outdated),
        users: seen.into_iter().map(describe).collect(),
        sync_accounts: sync_accounts.map(|account| account.name.clone()).collect(),
    })
}
