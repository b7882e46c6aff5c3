//! Server functions that create, update and delete projects.

use governance::ids::ProjectId;
use governance::wire::directory::ProjectBody;
use governance::wire::policies::Gated;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::projects;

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
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = project_body(name, slug, &aliases);
    let names: Vec<String> =
        environments.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect();
    let key = Idempotency::for_form(&once, "projects", &(&body, &names))?;
    let project = projects::create_with_environments(&system()?, &caller().await?, body, &names, key.as_ref()).await?;
    let name = &project.name;
    let notice = if names.is_empty() { t!(projects.created_empty, name) } else { t!(projects.created, name) };
    form::redirect_with_notice(&format!("/settings/projects/{}", project.id), &notice);
    Ok(())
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
    let gated = service::requests::gated::delete_project(&system()?, &caller().await?, id, &reason).await?;
    match gated {
        Gated::Done { .. } => form::redirect_with_notice("/settings/projects", t!(projects.deleted)),
        Gated::Pending { request, .. } => {
            form::redirect_with_notice(&format!("/settings/projects/{id}?waits={request}"), "")
        }
    }
    Ok(())
}

fn project_body(name: String, slug: String, aliases: &str) -> ProjectBody {
    ProjectBody { slug, name, aliases: Some(aliases.lines().map(str::to_owned).collect()) }
}
