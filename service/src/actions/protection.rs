//! Which policies protect an action.

use crate::store::facts;
use crate::{Caller, Error, System};
use governance::action::Action;
use governance::ids::TemplateId;
use governance::policy::{Mode, Policy, PolicySet};
use governance::wire::Ref;
use std::collections::{BTreeMap, BTreeSet};

/// How many policies protect each action somewhere. Archived actions are missing.
///
/// # Errors
/// Only internal ones.
pub async fn protected(system: &System, caller: &Caller) -> Result<BTreeMap<Action, usize>, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let enforced = enforced(&facts.policies);
    let policies: Vec<&Policy> =
        facts.policies.policies.iter().filter(|policy| enforced.contains(&policy.id)).collect();
    let count = |action: Action| policies.iter().filter(|policy| policy.template.protects(action)).count();
    Ok(facts.directory.actions().all().map(|known| (known.action, count(known.action))).collect())
}

/// The policies that protect an action somewhere, by name.
///
/// # Errors
/// Only internal ones.
pub async fn protecting(system: &System, caller: &Caller, action: Action) -> Result<Vec<Ref>, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let enforced = enforced(&facts.policies);
    let protects = |policy: &&Policy| enforced.contains(&policy.id) && policy.template.protects(action);
    let found = facts.policies.for_display().into_iter().filter(protects);
    Ok(found.map(|policy| Ref::new(policy.id.0, &policy.template.name)).collect())
}

/// The policies that are bound and block requests. In test mode they protect nothing.
fn enforced(policies: &PolicySet) -> BTreeSet<TemplateId> {
    let bindings = policies.bindings.iter().filter(|binding| binding.mode == Mode::Enforce);
    bindings.map(|binding| binding.policy).collect()
}
