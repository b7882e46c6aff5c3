//! Asks for a confirmation before a change of access refuses recent requesters or blocks approvals.

use crate::directory::impact;
use crate::store::Tx;
use crate::store::organization::resource_access as store;
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::authoring::impact::MemberImpact;
use governance::gate::current_access_scope;
use governance::organization::grants::{Resource, ResourceAccess};
use governance::payloads::payload::Digest;
use governance::{Executor, Facts};
use std::collections::BTreeSet;

/// The period whose requesters are named if the change would refuse them.
const RECENT: TimeDelta = TimeDelta::days(30);

/// Fails with [`Error::Unconfirmed`] if the changes have an impact, unless `confirmed` is its digest.
pub(super) async fn require_confirmation(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    changes: &[(Resource, ResourceAccess)],
    facts: &Facts,
    confirmed: Option<Digest>,
) -> Result<(), Error> {
    let before = &facts.roster;
    let after = &facts.roster.clone().with_access(changes.iter().cloned());
    let mut found = impact::compute(tx, system, caller, before, after).await?;
    let mut refused = BTreeSet::new();
    for (resource, _) in changes {
        for (id, action, target) in store::openers_since(tx, *resource, system.now() - RECENT).await? {
            let scope = current_access_scope(action, &[target], &facts.resources);
            let loses_access = before.has_grant(id, &scope) && !after.has_grant(id, &scope);
            if loses_access && action.executor() == Executor::Caller && before.can_act(id) {
                refused.insert(id);
            }
        }
    }
    found.members = refused.into_iter().map(|id| MemberImpact::refused(id, before)).collect();
    found.members.sort_by(|one, other| one.name.cmp(&other.name));
    if found.is_empty() || confirmed == Some(found.digest()) { Ok(()) } else { Err(Error::Unconfirmed(found)) }
}
