//! Lets the installation's administrator recover from a policy lockout on the command line. Bypasses all approvals, and
//! records that in the audit log.

use super::change::{ChangeAuthor, write_changes};
use crate::accounts::organizations;
use crate::store::organization::facts;
use crate::{Error, System};
use governance::Facts;
use governance::authoring::impact::{LockoutAudience, PolicyImpact, lockout};
use governance::event::{Actor, EventDetail};
use governance::policy::{Change, ChangeSet, PolicySet};

/// Returns the policies that require an approval that no one can give, for their own removal or for break-glass.
///
/// Fails with [`Error::Conflict`] unless `organization` identifies exactly one organization.
#[operation]
pub async fn find_locking_policies(system: &System, organization: Option<&str>) -> Result<Vec<PolicyImpact>, Error> {
    let tx = system.store.read().await?;
    let facts = facts::load_with_deleted(&tx, organizations::resolve(&tx, organization).await?).await?;
    let without_policies = Facts { policies: PolicySet::default().into(), ..facts.clone() };
    Ok(lockout(&without_policies, &facts.policies, LockoutAudience::Person, system.now()).policies)
}

/// Removes every binding of a policy, and returns the names of the resources that it was bound to. The policy itself
/// stays.
///
/// Fails with [`Error::Conflict`] unless the arguments identify exactly one organization and one policy.
#[operation]
pub async fn force_unbind(system: &System, organization: Option<&str>, policy: &str) -> Result<Vec<String>, Error> {
    let tx = system.store.write().await?;
    let organization = organizations::resolve(&tx, organization).await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let found = facts.policies.find(policy).ok_or_else(|| Error::Conflict(facts.policies.lookup_error(policy)))?;
    let unbind = facts.policies.bindings_of(found.id).map(|binding| Change::Unbind { binding: binding.id });
    let mut applied = ChangeSet { changes: unbind.collect() }.apply(&facts)?;
    if applied.steps.is_empty() {
        return Ok(Vec::new());
    }
    let mut places = Vec::new();
    for step in &mut applied.steps {
        if let EventDetail::BindingRemoved { place, by_administrator } = &mut step.detail {
            *by_administrator = true;
            places.push(place.clone());
        }
    }
    let author = ChangeAuthor { organization, actor: Actor::System, request: None, session: None, at: system.now() };
    write_changes(&tx, system, &author, &applied, &facts).await?;
    tx.commit().await?;
    Ok(places)
}
