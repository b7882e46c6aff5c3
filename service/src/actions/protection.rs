//! Finds the policies that protect an action.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Facts;
use governance::authoring::analysis::protected_actions;
use governance::organization::action::Action;
use governance::policy::{Mode, Policy};
use governance::wire::Ref;
use std::collections::{BTreeMap, BTreeSet};

/// Counts the policies that protect each action on at least one target. Archived actions are omitted.
#[operation]
pub async fn policy_counts(system: &System, caller: &Caller) -> Result<BTreeMap<Action, usize>, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let protected: Vec<_> = facts.policies.policies.iter().map(|policy| actions_protected_by(policy, &facts)).collect();
    let count = |action: Action| protected.iter().filter(|actions| actions.contains(&action)).count();
    Ok(facts.resources.actions().all().map(|known| (known.action, count(known.action))).collect())
}

/// Returns the policies that protect an action on at least one target, sorted by name.
#[operation]
pub async fn protecting_policies(system: &System, caller: &Caller, action: Action) -> Result<Vec<Ref>, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let protects =
        |policy: &&Policy| policy.template.protects(action) && actions_protected_by(policy, &facts).contains(&action);
    let found = facts.policies.for_display().into_iter().filter(protects);
    Ok(found.map(|policy| Ref::new(policy.id.0, &policy.template.name)).collect())
}

/// Returns the actions that a policy protects. Bindings in observe mode don't count.
fn actions_protected_by(policy: &Policy, facts: &Facts) -> BTreeSet<Action> {
    let enforced = facts.policies.bindings_of(policy.id).filter(|binding| binding.mode == Mode::Enforce);
    protected_actions(&policy.template, &enforced.map(|binding| binding.place).collect(), &facts.resources)
}
