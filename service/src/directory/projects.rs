//! Operations on projects. Deleting one goes through the gate: see [`crate::requests::gated::delete_project`].

use super::additions::Additions;
use super::naming::RequestedNames;
use super::{begin_read, name_reuse, views};
use crate::store::audit::events;
use crate::store::audit::events::EventSubject;
use crate::store::database::idempotency::{Idempotency, find_created, record_created, retry_on_conflict};
use crate::store::organization::{facts, resources};
use crate::{Caller, Error, System, input};
use governance::event::EventDetail;
use governance::ids::ProjectId;
use governance::organization::resources::{Project, Resources};
use governance::wire::directory::{ProjectBody, ProjectView};
use governance::{FieldErrors, Permission, Place};
use serde::Serialize;

/// Returns all projects with their environments, sorted by slug.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<ProjectView>, Error> {
    let tx = begin_read(system, caller).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let mut projects = views::project_views(&resources);
    projects.sort_by(|a, b| a.slug.cmp(&b.slug));
    Ok(projects)
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: ProjectId) -> Result<ProjectView, Error> {
    let tx = begin_read(system, caller).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    resources
        .project(id)
        .map(|project| views::project_view(project, &resources))
        .ok_or(Error::NotFound(t!(errors.project)))
}

/// A new project. Errors about its environments are in the field `environments`.
#[derive(Clone, Debug, Serialize)]
pub struct NewProject {
    pub body: ProjectBody,
    pub environments: Vec<String>,
    /// The name of the team that the project is restricted to. If it's empty, the project is open.
    pub team: String,
    /// The name of the service account that gets a grant, or empty.
    pub service_account: String,
}

impl NewProject {
    pub const fn new(body: ProjectBody, environments: Vec<String>) -> Self {
        Self { body, environments, team: String::new(), service_account: String::new() }
    }
}

/// Creates a project. Environments such as `prod-eu` count as production. Creates the team and the service account if
/// they're missing, which needs the permissions for that.
///
/// Fails with [`Error::Conflict`] if it reuses a name in a way that would bypass a policy whose changes require approval.
#[operation]
pub async fn create(
    system: &System,
    caller: &Caller,
    new: &NewProject,
    key: Option<&Idempotency>,
) -> Result<ProjectView, Error> {
    retry_on_conflict(key, || async {
        let tx = system.store.write_as(caller).await?;
        tx.authorize(caller, Permission::ResourcesManage).await?;
        let facts = facts::load(&tx, caller.organization).await?;
        if let Some(id) = find_created(&tx, caller, key).await? {
            let project = facts.resources.project(ProjectId(id)).ok_or(Error::NotFound(t!(errors.project)))?;
            return Ok(views::project_view(project, &facts.resources));
        }
        let project = validate(system.new_id(), &new.body, &facts.resources)?;
        let mut additions = Additions::new(system, &facts);
        let mut errors = FieldErrors::default();
        let grantees = additions.grantees(&mut errors, &new.team, &new.service_account);
        additions.add_project(project.clone(), grantees);
        additions.add_environments(&mut errors, project.id, &new.environments);
        errors.or(())?;
        let created = additions.check(&tx, caller).await?.map_err(|reused| Error::Conflict(reused.message))?;
        additions.save(&tx, caller, &created).await?;
        record_created(&tx, caller, key, project.id.0, system.now()).await?;
        tx.commit().await?;
        Ok(views::project_view(&project, &created))
    })
    .await
}

/// Updates a project's slug, name and aliases. Pipelines that use a removed slug or alias no longer find the project.
///
/// Fails with [`Error::Conflict`] if reusing a name would bypass a policy whose changes require approval.
#[operation]
pub async fn update(system: &System, caller: &Caller, id: ProjectId, body: ProjectBody) -> Result<ProjectView, Error> {
    let tx = system.store.write_as(caller).await?;
    tx.authorize(caller, Permission::ResourcesManage).await?;
    let resources = facts::resources(&tx, caller.organization).await?;
    let before = resources.project(id).ok_or(Error::NotFound(t!(errors.project)))?;
    let after = validate(id, &body, &resources)?;
    let place = Place::Project(id);
    let changed = resources.clone().with_project(after.clone());
    if let Some(change) = before.describe_edit(&after) {
        name_reuse::check_policies_preserved(&tx, caller.organization, place, &resources, &changed).await?;
        resources::update_project(&tx, &after).await?;
        name_reuse::store_former_names(&tx, system, caller.organization, place, &resources, &changed).await?;
        events::record(&tx, system, caller, EventSubject::for_project(&after), EventDetail::ProjectChanged { change })
            .await?;
    }
    tx.commit().await?;
    Ok(views::project_view(&after, &changed))
}

fn validate(id: ProjectId, body: &ProjectBody, resources: &Resources) -> Result<Project, Error> {
    let mut errors = FieldErrors::default();
    let slug = input::slug(&mut errors, "slug", &body.slug);
    let name = input::name(&mut errors, "name", &body.name);
    let naming = RequestedNames {
        place: Place::Project(id),
        field: "slug",
        name: &slug,
        before: resources.project(id).map(|project| project.slug.as_str()),
        taken: t!(directory.project_slug_taken),
        aliases: body.aliases.as_deref(),
    };
    let others = resources.projects().map(|project| Place::Project(project.id));
    let aliases = naming.check(&mut errors, resources, others);
    Ok(errors.or(Project { id, slug, name, aliases })?)
}
