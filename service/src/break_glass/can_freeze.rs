//! Checks whether the caller's break-glass session lets them freeze an environment.

use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::gate::supplied_permission;
use governance::ids::EnvironmentId;
use governance::{Action, Target};

/// Returns `false` if the environment is already frozen.
#[operation]
pub async fn can_freeze(system: &System, caller: &Caller, id: EnvironmentId) -> Result<bool, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let environment = facts.resources.environment(id).filter(|environment| environment.freeze.is_none());
    let targets = Vec::from_iter(environment.map(Target::for_environment));
    Ok(supplied_permission(&caller.actor(), Action::EnvironmentFreeze, &targets, &facts, system.now()).is_some())
}
