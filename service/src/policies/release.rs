//! The way out for the installation's administrator, on the command line: past every gate, and told in the audit log.

use super::change::{ChangeAuthor, write_changes};
use crate::store::{Tx, facts, organizations};
use crate::{Error, System};
use governance::Facts;
use governance::event::{Actor, Happening};
use governance::ids::OrganizationId;
use governance::impact::{PolicyImpact, Reader, lockout};
use governance::names;
use governance::policy::{Change, ChangeSet, PolicySet};
use governance::wire::accounts::OrganizationRef;

/// The policies that hold up their own removal or break-glass, although nobody could approve that.
///
/// # Errors
/// [`Error::Conflict`] where no single organization is meant.
#[tracing::instrument(skip_all)]
pub async fn locking(system: &System, organization: Option<&str>) -> Result<Vec<PolicyImpact>, Error> {
    let tx = system.store.read().await?;
    let facts = facts::load(&tx, meant(&tx, organization).await?).await?;
    let without = Facts { policies: PolicySet::default().into(), ..facts.clone() };
    Ok(lockout(&without, &facts.policies, Reader::Person, system.now()).policies)
}

/// Removes every binding of a policy, and tells from what it was unbound. The policy itself stays.
///
/// # Errors
/// [`Error::Conflict`] where no single organization or policy is meant.
#[tracing::instrument(skip_all)]
pub async fn release(system: &System, organization: Option<&str>, policy: &str) -> Result<Vec<String>, Error> {
    let tx = system.store.write().await?;
    let organization = meant(&tx, organization).await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let found = facts.policies.find(policy).ok_or_else(|| Error::Conflict(facts.policies.no_policy(policy)))?;
    let unbind = facts.policies.bindings_of(found.id).map(|binding| Change::Unbind { binding: binding.id });
    let mut applied = ChangeSet { changes: unbind.collect() }.applied(&facts)?;
    if applied.steps.is_empty() {
        return Ok(Vec::new());
    }
    let mut places = Vec::new();
    for step in &mut applied.steps {
        if let Happening::BindingRemoved { place, by_administrator } = &mut step.happening {
            *by_administrator = true;
            places.push(place.clone());
        }
    }
    let by = ChangeAuthor { organization, actor: Actor::System, request: None, session: None, at: system.now() };
    write_changes(&tx, &by, &applied).await?;
    tx.commit().await?;
    Ok(places)
}

/// The organization of this slug or name; the only one where none is named.
async fn meant(tx: &Tx, text: Option<&str>) -> Result<OrganizationId, Error> {
    let mut all: Vec<OrganizationRef> = Vec::new();
    for id in organizations::all(tx).await? {
        all.push(organizations::reference(tx, id).await?);
    }
    let found = match text {
        Some(text) => names::find(all.iter(), text, |one| [one.slug.as_str(), one.name.as_str()]),
        None => all.iter().collect(),
    };
    if let Some(one) = names::only(&found) {
        return Ok(one.id);
    }
    if all.is_empty() {
        return Err(Error::NotFound(t!(errors.organization)));
    }
    let slugs: Vec<&str> = all.iter().map(|one| one.slug.as_str()).collect();
    Err(Error::Conflict(t!(policies.name_organization, organizations = slugs.join(", "))))
}
