//! Server functions that create, update and delete projects.

use governance::ids::ProjectId;
use governance::wire::directory::ProjectBody;
use governance::wire::policies::ChangeOutcome;
use governance::wire::project_lists::ProjectListBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::Saved;
use service::directory::import::{import, import_and_move};
use service::directory::projects;
use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use crate::server_functions::policies::preview::PREVIEW_STATUS;
use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates a project. `environments` has comma-separated names, and `aliases` one entry per line. `once` is the form's
/// idempotency key.
#[server(endpoint = "projects/create")]
pub async fn create_project(
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] aliases: String,
    #[server(default)] environments: String,
    #[server(default)] team: String,
    #[server(default)]
    #[server(rename = "serviceAccount")]
    service_account: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = project_body(name, slug, &aliases);
    let typed = environments.trim();
    let names = service::directory::import::split_environments(typed).unwrap_or_else(|| vec![typed.to_owned()]);
    let mut new = projects::NewProject::new(body, names);
    new.team = team;
    new.service_account = service_account;
    let key = Idempotency::for_form(&once, "projects", &new)?;
    let project = projects::create(&system()?, &caller().await?, &new, key.as_ref()).await?;
    let name = &project.name;
    let mut notice =
        if new.environments.is_empty() { t!(projects.created_empty, name) } else { t!(projects.created, name) };
    let mut warnings = BTreeSet::new();
    for environment in &project.environments {
        warnings.insert(super::environments::coverage_warnings(environment).await?);
    }
    notice.extend(warnings);
    form::redirect_with_notice(&format!("/settings/projects/{}", project.id), &notice);
    Ok(())
}

/// Creates what is missing of a list, if it's the one whose preview the user saw. `previewed` is that list's
/// [`fingerprint`]. Otherwise it returns an empty error, so that the page refills the form and shows the preview.
/// With that value in `moved`, it also moves projects to the teams that the list names.
#[server(endpoint = "projects/import")]
pub async fn import_projects(
    #[server(default)] list: String,
    #[server(default)] previewed: String,
    #[server(default)] moved: String,
    #[server(default)] reason: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let moves = moved == fingerprint(&list);
    if !moves && previewed != fingerprint(&list) {
        return Err(AppError::new(PREVIEW_STATUS, ""));
    }
    let Saved { view, outcome } = match moves {
        true => import_and_move(&system, &caller, list, &reason).await?,
        false => {
            let view = import(&system, &caller, ProjectListBody { list, dry_run: false }).await?;
            Saved { view, outcome: ChangeOutcome::Done { request: None } }
        }
    };
    let created = view.describe_additions().map(|additions| t!(projects.imported, additions));
    let moved = (moves && !view.moves.is_empty()).then(|| t!(projects.moved, count = view.moves.len()));
    let done = Vec::from_iter(created.into_iter().chain(moved)).join(" ");
    let notice = if done.is_empty() { t!(projects.nothing_missing) } else { &done };
    form::redirect_after_gate(&outcome, "/environments", notice);
    Ok(())
}

/// Ignores line endings and a first empty line, which a text area doesn't keep.
pub fn fingerprint(list: &str) -> String {
    let mut hasher = DefaultHasher::new();
    list.trim().lines().for_each(|line| line.hash(&mut hasher));
    hasher.finish().to_string()
}

/// Updates a project. `aliases` has one entry per line.
#[server(endpoint = "projects/update")]
pub async fn update_project(
    id: ProjectId,
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] aliases: String,
) -> Result<(), AppError> {
    let body = project_body(name, slug, &aliases);
    let project = projects::update(&system()?, &caller().await?, id, body).await?;
    form::redirect_with_notice(&format!("/settings/projects/{id}"), &t!(projects.saved, name = project.name));
    Ok(())
}

/// Deletes a project with its environments and bindings, immediately or after approval if a policy requires it.
#[server(endpoint = "projects/delete")]
pub async fn delete_project(id: ProjectId, #[server(default)] reason: String) -> Result<(), AppError> {
    let outcome = service::requests::gated::delete_project(&system()?, &caller().await?, id, &reason).await?;
    match outcome {
        ChangeOutcome::Done { .. } => form::redirect_with_notice("/environments", t!(projects.deleted)),
        ChangeOutcome::Pending { request, .. } => {
            form::redirect_with_notice(&format!("/settings/projects/{id}?waits={request}"), "")
        }
    }
    Ok(())
}

fn project_body(name: String, slug: String, aliases: &str) -> ProjectBody {
    ProjectBody { slug, name, aliases: Some(aliases.lines().map(str::to_owned).collect()) }
}
