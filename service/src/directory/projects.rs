//! Operations on projects. Deleting one goes through the gate: see [`crate::requests::gated::delete_project`].

use super::naming::RequestedNames;
use super::{begin_read, environments, name_reuse, views};
use crate::store::events::EventSubject;
use crate::store::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::{events, facts, resources};
use crate::{Caller, Error, System, input};
use governance::event::Happening;
use governance::ids::ProjectId;
use governance::resources::{Directory, Project};
use governance::wire::directory::{EnvironmentBody, ProjectBody, ProjectView};
use governance::{FieldErrors, Permission, Place};

/// Returns all projects with their environments, sorted by slug.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<ProjectView>, Error> {
    let tx = begin_read(system, caller).await?;
    let directory = facts::directory(&tx, caller.organization).await?;
    let mut projects: Vec<_> = directory.projects().map(|project| views::project_view(project, &directory)).collect();
    projects.sort_by(|a, b| a.slug.cmp(&b.slug));
    Ok(projects)
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: ProjectId) -> Result<ProjectView, Error> {
    let tx = begin_read(system, caller).await?;
    let directory = facts::directory(&tx, caller.organization).await?;
    directory
        .project(id)
        .map(|project| views::project_view(project, &directory))
        .ok_or(Error::NotFound(t!(errors.project)))
}

/// Creates a project without environments. Fails with [`Error::Conflict`] if it reuses a name in a way that would
/// bypass a policy whose changes require approval.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    body: ProjectBody,
    key: Option<&Idempotency>,
) -> Result<ProjectView, Error> {
    create_with_environments(system, caller, body, &[], key).await
}

/// The number of environments that a project can be created with.
const MAX_FIRST_ENVIRONMENTS: usize = 20;

/// Like [`create`], with environments of these names. Their errors are in the field `environments`.
#[operation]
pub async fn create_with_environments(
    system: &System,
    caller: &Caller,
    body: ProjectBody,
    environment_names: &[String],
    key: Option<&Idempotency>,
) -> Result<ProjectView, Error> {
    if environment_names.len() > MAX_FIRST_ENVIRONMENTS {
        return Err(Error::field("environments", t!(errors.at_most, most = MAX_FIRST_ENVIRONMENTS)));
    }
    retry_on_conflict(key, || async {
        let body = body.clone();
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::ResourcesManage).await?;
        let directory = facts::directory(&tx, caller.organization).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let project = directory.project(ProjectId(id)).ok_or(Error::NotFound(t!(errors.project)))?;
            return Ok(views::project_view(project, &directory));
        }
        let (project, aliases) = validate(system.new_id(), &body, &directory)?;
        let place = Place::Project(project.id);
        let mut created = directory.clone().with_project(project.clone()).with_aliases(place, aliases);
        name_reuse::check_policies_preserved(&tx, caller, place, &directory, &created).await?;
        resources::insert_project(&tx, caller.organization, &project).await?;
        resources::set_aliases(&tx, place, created.aliases(place)).await?;
        events::record(&tx, system, caller, EventSubject::for_project(&project), Happening::ProjectCreated).await?;
        for name in environment_names {
            let body =
                EnvironmentBody { project: project.id.to_string(), name: name.clone(), ..EnvironmentBody::default() };
            let inserted = environments::insert(&tx, system, caller, &body, &created).await;
            (_, created) = inserted.map_err(|error| as_environments_error(name, error))?;
        }
        record_created(&tx, caller, key, project.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(views::project_view(&project, &created))
    })
    .await
}

fn as_environments_error(name: &str, error: Error) -> Error {
    let Error::Invalid(FieldErrors(errors)) = &error else { return error };
    let messages: Vec<&str> = errors.iter().map(|error| error.message.as_str()).collect();
    Error::field("environments", format!("`{name}`: {}", messages.join("; ")))
}

/// Updates a project's slug, name and aliases. Pipelines that use a removed slug or alias no longer find the project.
///
/// Fails with [`Error::Conflict`] if reusing a name would bypass a policy whose changes require approval.
#[operation]
pub async fn update(system: &System, caller: &Caller, id: ProjectId, body: ProjectBody) -> Result<ProjectView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let directory = facts::directory(&tx, caller.organization).await?;
    let before = directory.project(id).ok_or(Error::NotFound(t!(errors.project)))?;
    let (after, aliases) = validate(id, &body, &directory)?;
    let place = Place::Project(id);
    let changed = directory.clone().with_project(after.clone()).with_aliases(place, aliases);
    if after != *before || changed.aliases(place) != directory.aliases(place) {
        name_reuse::check_policies_preserved(&tx, caller, place, &directory, &changed).await?;
        resources::update_project(&tx, &after).await?;
        resources::set_aliases(&tx, place, changed.aliases(place)).await?;
        name_reuse::store_former_names(&tx, system, caller, place, &directory, &changed).await?;
        events::record(&tx, system, caller, EventSubject::for_project(&after), Happening::ProjectChanged).await?;
    }
    tx.commit().await?;
    Ok(views::project_view(&after, &changed))
}

/// Validates the body, and returns the project and its aliases.
fn validate(id: ProjectId, body: &ProjectBody, directory: &Directory) -> Result<(Project, Vec<String>), Error> {
    let mut errors = FieldErrors::default();
    let slug = input::slug(&mut errors, "slug", &body.slug);
    let name = input::name(&mut errors, "name", &body.name);
    let naming = RequestedNames {
        place: Place::Project(id),
        field: "slug",
        name: &slug,
        before: directory.project(id).map(|project| project.slug.as_str()),
        taken: t!(directory.project_slug_taken),
        aliases: body.aliases.as_deref(),
    };
    let others = directory.projects().map(|project| Place::Project(project.id));
    let aliases = naming.check(&mut errors, directory, others);
    Ok(errors.or((Project { id, slug, name }, aliases))?)
}
