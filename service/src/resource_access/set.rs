//! Replaces the access to a project or a cluster.

use super::{save, subject};
use crate::directory::impact;
use crate::store::organization::{facts, resource_access as store};
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::gate::current_access_scope;
use governance::grants::Resource;
use governance::impact::MemberImpact;
use governance::payload::Digest;
use governance::wire::grants::AccessBody;
use governance::{Executor, Permission};
use std::collections::BTreeSet;

/// The period whose requesters are named if the change would refuse them.
const RECENT: TimeDelta = TimeDelta::days(30);

/// Fails with [`Error::Unconfirmed`] if the change would refuse a recent requester, or leave a policy or a pending
/// request without approvers, unless `confirmed` is that impact's digest.
#[operation]
pub async fn set(
    system: &System,
    caller: &Caller,
    resource: Resource,
    body: &AccessBody,
    confirmed: Option<Digest>,
) -> Result<AccessBody, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    subject(resource, &facts.directory)?;
    let access = body.check(resource, &facts.roster, &facts.directory)?;
    let (before, after) = (&facts.roster, &facts.roster.clone().with_access([(resource, access.clone())]));
    let mut found = impact::compute(&tx, system, caller, before, after).await?;
    let mut refused = BTreeSet::new();
    for (id, action, target) in store::openers_since(&tx, resource, system.now() - RECENT).await? {
        let scope = current_access_scope(action, &[target], &facts.directory);
        let loses_access = before.has_grant(id, &scope) && !after.has_grant(id, &scope);
        refused.extend((loses_access && action.executor() == Executor::Caller && before.can_act(id)).then_some(id));
    }
    found.members = refused.into_iter().map(|id| MemberImpact::refused(id, before)).collect();
    found.members.sort_by(|one, other| one.name.cmp(&other.name));
    if !found.is_empty() && confirmed != Some(found.digest()) {
        return Err(Error::Unconfirmed(found));
    }
    let saved = save(&tx, system, caller, resource, &access, &facts).await?;
    tx.commit().await?;
    Ok(saved)
}
