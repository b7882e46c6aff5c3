//! Operations on environments. Freezing goes through the gate: see [`crate::requests::gated::freeze`].
//!
//! Changes that could remove a target from a policy also need `policies.manage` (see [`super`]). An environment can't
//! move to another project.

use super::naming::RequestedNames;
use super::{Saved, begin_read, coverage_loss, name_reuse, policy_guards, resource_changes, views};
use crate::policies::ChangeReason;
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::database::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::organization::{facts, resources};
use crate::{Caller, Error, System, input};
use governance::event::EventDetail;
use governance::ids::{EnvironmentId, ProjectId};
use governance::organization::labels::{self, Labels};
use governance::organization::resources::{Environment, Resources};
use governance::policy::ResourceChange;
use governance::policy::production::preset_counts_as;
use governance::support::names::sort_key;
use governance::wire::directory::EnvironmentBody;
use governance::wire::directory::EnvironmentView;
use governance::wire::policies::ChangeOutcome;
use governance::{FieldErrors, Permission, Place};

/// Returns all environments, sorted by project and name.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<EnvironmentView>, Error> {
    let tx = begin_read(system, caller).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let all = resources.environments();
    let mut environments: Vec<_> = all.map(|environment| views::environment_view(environment, &resources)).collect();
    environments.sort_by_cached_key(|one| (one.project.name.clone(), sort_key(&one.name)));
    Ok(environments)
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: EnvironmentId) -> Result<EnvironmentView, Error> {
    let tx = begin_read(system, caller).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let environment = resources.environment(id).ok_or(Error::NotFound(t!(errors.environment)))?;
    Ok(views::environment_view(environment, &resources))
}

#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: EnvironmentBody,
    key: Option<&Idempotency>,
) -> Result<EnvironmentView, Error> {
    retry_on_conflict(key, || async {
        let body = body.clone();
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::ResourcesManage).await?;
        let resources = facts::resources(&tx, caller.organization).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let environment =
                resources.environment(EnvironmentId(id)).ok_or(Error::NotFound(t!(errors.environment)))?;
            return Ok(views::environment_view(environment, &resources));
        }
        let (environment, created) = insert(&tx, system, caller, &body, &resources).await?;
        record_created(&tx, caller, key, environment.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(views::environment_view(&environment, &created))
    })
    .await
}

/// Validates and stores a new environment. Returns it, and the resources that contain it.
async fn insert(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    body: &EnvironmentBody,
    resources: &Resources,
) -> Result<(Environment, Resources), Error> {
    let environment = validate(system.new_id(), None, body, resources)?;
    let place = Place::Environment(environment.id);
    let created = resources.clone().with_environment(environment.clone());
    name_reuse::check_policies_preserved(tx, caller.organization, place, resources, &created).await?;
    resources::insert_environments(tx, caller.organization, std::slice::from_ref(&environment)).await?;
    let about = EventSubject::for_environment(&environment, &created);
    tx.evidence().set_attributes(place, &created);
    events::record(tx, system, caller, about.clone(), EventDetail::EnvironmentCreated).await?;
    if let Some(change) = labels::changes(&Labels::new(), &environment.labels) {
        events::record(tx, system, caller, about, EventDetail::EnvironmentLabelled { change }).await?;
    }
    Ok((environment, created))
}

/// Updates an environment. A body without a cluster clears the cluster. Taking a target out of a policy can need
/// approval.
///
/// For web pages, which ask before a policy stops applying, it fails with [`Error::Unconfirmed`] until they confirm.
#[operation]
pub async fn update(
    system: &System,
    caller: &Caller,
    id: EnvironmentId,
    body: EnvironmentBody,
    reason: &ChangeReason,
) -> Result<Saved<EnvironmentView>, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let resources = &facts.resources;
    let before = resources.environment(id).ok_or(Error::NotFound(t!(errors.environment)))?;
    let after = validate(id, Some(before), &body, resources)?;
    let change = ResourceChange::save_environment(before, after.clone());
    let changed = change.resources_after(resources);

    // Like a rename, a changed alias can redirect pipelines to an environment with different policies.
    if after != *before {
        policy_guards::authorize_environment_change(&tx, caller, before, resources).await?;
        resource_changes::check(&tx, caller.organization, &change, &facts).await?;
        if body.cluster.is_none() {
            let with_old_cluster =
                changed.clone().with_environment(Environment { cluster: before.cluster, ..after.clone() });
            coverage_loss::check_omitted_field(&tx, caller, "cluster", &with_old_cluster, &changed).await?;
        }
        coverage_loss::check_consent(&tx, caller, resources, &changed, reason.confirmed).await?;
    }

    let outcome = resource_changes::submit(&tx, system, caller, [change], reason).await?;
    tx.commit().await?;
    Ok(Saved { view: views::environment_view(&after, &changed), outcome })
}

/// Deletes an environment, and cancels its open requests. That can need approval if its cluster thereby leaves a policy.
/// Fails with [`Error::Conflict`] while it's frozen or has bindings.
#[operation]
pub async fn delete(system: &System, caller: &Caller, id: EnvironmentId, reason: &str) -> Result<ChangeOutcome, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let environment = facts.resources.environment(id).ok_or(Error::NotFound(t!(errors.environment)))?;
    policy_guards::authorize_environment_change(&tx, caller, environment, &facts.resources).await?;

    let change = ResourceChange::DeleteEnvironment { environment: id };
    resource_changes::check(&tx, caller.organization, &change, &facts).await?;
    let outcome = resource_changes::submit(&tx, system, caller, [change], &reason.into()).await?;
    tx.commit().await?;
    Ok(outcome)
}

fn validate(
    id: EnvironmentId,
    before: Option<&Environment>,
    body: &EnvironmentBody,
    resources: &Resources,
) -> Result<Environment, Error> {
    let mut errors = FieldErrors::default();
    let project = resolve_project(&mut errors, before, body.project.trim(), resources);
    let name = input::environment_name(&mut errors, "name", &body.name);
    let naming = RequestedNames {
        place: Place::Environment(id),
        field: "name",
        name: &name,
        before: before.map(|before| before.name.as_str()),
        taken: t!(directory.environment_name_taken),
        aliases: body.aliases.as_deref(),
    };
    let siblings = resources.environments().filter(|other| Some(other.project) == project);
    let aliases = naming.check(&mut errors, resources, siblings.map(|other| Place::Environment(other.id)));
    let labels = input::labels(&mut errors, Place::Environment(id), body.labels.as_ref(), resources);
    let cluster = body.cluster.as_deref().map(str::trim).filter(|text| !text.is_empty());
    let found = cluster.and_then(|text| resources.find_cluster(text)).map(|cluster| cluster.id);
    if let (Some(text), None) = (cluster, found) {
        errors.add("cluster", t!(directory.cluster_not_found, name = text));
    }
    let counts_as = match body.counts_as.as_deref().map(str::trim) {
        None if before.is_none() => preset_counts_as(&name),
        None => resources.counts_as(id).map(str::to_owned),
        Some("") => None,
        Some(text) => Some(input::environment_name(&mut errors, "countsAs", text)),
    };
    let freeze = before.and_then(|before| before.freeze.clone());
    let project = errors.or(project)?.ok_or_else(|| Error::field("project", t!(errors.required)))?;
    Ok(Environment { id, project, name, cluster: found, freeze, aliases, labels, counts_as })
}

/// Returns the project that `text` names. An existing environment must keep its project.
fn resolve_project(
    errors: &mut FieldErrors,
    before: Option<&Environment>,
    text: &str,
    resources: &Resources,
) -> Option<ProjectId> {
    let found = resources.find_project(text).map(|project| project.id);
    match (before, found) {
        (Some(before), _) if text.is_empty() || found == Some(before.project) => Some(before.project),
        (Some(_), _) => {
            errors.add("project", t!(directory.environment_cannot_move));
            None
        }
        (None, Some(project)) => Some(project),
        (None, None) if text.is_empty() => {
            errors.add("project", t!(errors.required));
            None
        }
        (None, None) => {
            errors.add("project", t!(directory.project_not_found, name = text));
            None
        }
    }
}
