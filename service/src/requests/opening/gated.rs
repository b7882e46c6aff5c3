//! Operations on resources that go through the gate like any protected action, and that Countersign runs itself. They
//! run immediately if no policy applies, and otherwise once they're approved.

use super::new_request::{NewRequest, open_in_transaction};
use crate::store::Tx;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::gate::supplied_permission;
use governance::ids::{EnvironmentId, ProjectId};
use governance::organization::resources::Target;
use governance::wire::policies::ChangeOutcome;
use governance::wire::requests::check_text;
use governance::{Action, Facts, Permission, Place};

/// Freezes an environment. Fails with [`Error::Conflict`] if it's already frozen.
#[operation]
pub async fn freeze(system: &System, caller: &Caller, id: EnvironmentId, reason: &str) -> Result<ChangeOutcome, Error> {
    request_freeze_change(system, caller, id, Action::EnvironmentFreeze, reason).await
}

/// Unfreezes an environment. Fails with [`Error::Conflict`] if it isn't frozen.
#[operation]
pub async fn unfreeze(
    system: &System,
    caller: &Caller,
    id: EnvironmentId,
    reason: &str,
) -> Result<ChangeOutcome, Error> {
    request_freeze_change(system, caller, id, Action::EnvironmentUnfreeze, reason).await
}

async fn request_freeze_change(
    system: &System,
    caller: &Caller,
    id: EnvironmentId,
    action: Action,
    reason: &str,
) -> Result<ChangeOutcome, Error> {
    open_resource_request(system, caller, action, Some(id), reason, |facts| {
        let environment = facts.resources.environment(id).ok_or(Error::NotFound(t!(errors.environment)))?;
        if environment.freeze.is_some() == (action == Action::EnvironmentFreeze) {
            let message = if environment.freeze.is_some() {
                t!(directory.already_frozen, environment = environment.name)
            } else {
                t!(directory.not_frozen, environment = environment.name)
            };
            return Err(Error::Conflict(message));
        }
        Ok(Target::for_environment(environment))
    })
    .await
}

/// Deletes a project with its environments and all their bindings. Fails with [`Error::Conflict`] if one of its
/// environments is frozen.
#[operation]
pub async fn delete_project(
    system: &System,
    caller: &Caller,
    id: ProjectId,
    reason: &str,
) -> Result<ChangeOutcome, Error> {
    open_resource_request(system, caller, Action::ProjectDelete, None, reason, |facts| {
        let project = facts.resources.project(id).ok_or(Error::NotFound(t!(errors.project)))?;
        if let Some(frozen) = frozen_environment(facts, project.id) {
            return Err(Error::Conflict(t!(directory.frozen, environment = frozen)));
        }
        Ok(Target { project: Some(project.id), environment: None, cluster: None })
    })
    .await
}

/// Like [`Tx::authorize`], but accepts the permission that the caller's break-glass session supplies. A token still
/// needs its scope.
pub(super) async fn authorize_unless_supplied(
    tx: &Tx,
    caller: &Caller,
    needed: Permission,
    supplied: Option<Permission>,
) -> Result<(), Error> {
    match tx.authorize(caller, needed).await {
        Err(Error::Forbidden(missing)) if supplied == Some(missing) => Ok(()),
        result => result,
    }
}

/// Requires `policies.manage` for deleting a project that has bindings, because the deletion ends them.
pub(crate) async fn authorize_end_of_bindings(
    tx: &Tx,
    caller: &Caller,
    action: Action,
    target: &Target,
    facts: &Facts,
) -> Result<(), Error> {
    let is_in_project = |place: &Place| target.project.is_some_and(|id| belongs_to(place, id, facts));
    let of_schedules = facts.resources.schedules().iter().flat_map(|bound| &bound.bindings).map(|bound| &bound.place);
    let mut places = facts.policies.bindings.iter().map(|binding| &binding.place).chain(of_schedules);
    if action == Action::ProjectDelete && places.any(is_in_project) {
        tx.authorize(caller, Permission::PoliciesManage).await?;
    }
    Ok(())
}

/// Returns the name of the project's first frozen environment, if any.
pub(in crate::requests) fn frozen_environment(facts: &Facts, project: ProjectId) -> Option<&str> {
    let mut environments = facts.resources.environments().filter(|environment| environment.project == project);
    environments.find(|environment| environment.freeze.is_some()).map(|environment| environment.name.as_str())
}

/// Returns whether a place is the project itself or one of its environments.
pub(in crate::requests) fn belongs_to(place: &Place, project: ProjectId, facts: &Facts) -> bool {
    match place {
        Place::Project(id) => *id == project,
        Place::Environment(id) => {
            facts.resources.environment(*id).is_some_and(|environment| environment.project == project)
        }
        Place::Organization | Place::Cluster(_) => false,
    }
}

/// Opens the request for an operation on a resource. `find_target` resolves the target from the facts.
async fn open_resource_request(
    system: &System,
    caller: &Caller,
    action: Action,
    environment: Option<EnvironmentId>,
    reason: &str,
    find_target: impl FnOnce(&Facts) -> Result<Target, Error>,
) -> Result<ChangeOutcome, Error> {
    let reason = check_text("reason", reason)?;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_and_pin_for_change(&tx, caller.organization).await?;
    let targets =
        Vec::from_iter(environment.and_then(|id| facts.resources.environment(id)).map(Target::for_environment));
    let supplied = supplied_permission(&caller.actor(), action, &targets, &facts, system.now());
    authorize_unless_supplied(&tx, caller, Permission::ResourcesManage, supplied).await?;
    let target = find_target(&facts)?;
    authorize_end_of_bindings(&tx, caller, action, &target, &facts).await?;
    let new = NewRequest::new(action, target, reason, None);
    let request = open_in_transaction(&tx, system, caller, new, facts).await?.loaded.request;
    tx.commit().await?;
    Ok(ChangeOutcome::from_request(&request))
}
