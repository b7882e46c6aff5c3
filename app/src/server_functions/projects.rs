//! Projects.

use governance::ids::ProjectId;
use governance::wire::directory::ProjectBody;
use governance::wire::policies::Gated;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::projects;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Creates a project without environments. Its other names come one per line.
///
/// # Errors
/// 422 with the fields `name`, `slug` and `aliases`; 403 without `resources.manage`.
#[server(endpoint = "projects/create")]
pub async fn create_project(
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] aliases: String,
    #[server(default)] once: String,
) -> Result<(), Refused> {
    let body = body(name, slug, &aliases);
    let key = Idempotency::of_form(&once, "projects", &body)?;
    let project = projects::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    let notice = t!(projects.created, name = project.name);
    form::done(&format!("/settings/projects/{}", project.id), &notice);
    Ok(())
}

/// Changes a project's name, slug and other names, one per line.
///
/// # Errors
/// As for creating one; 404.
#[server(endpoint = "projects/update")]
pub async fn update_project(
    id: ProjectId,
    #[server(default)] name: String,
    #[server(default)] slug: String,
    #[server(default)] aliases: String,
) -> Result<(), Refused> {
    let body = body(name, slug, &aliases);
    let project = projects::update(&system()?, &caller().await?, id, body).await?;
    form::done(&format!("/settings/projects/{id}"), &t!(projects.saved, name = project.name));
    Ok(())
}

/// Deletes a project with its environments and bindings: at once where no policy gates it, otherwise as soon as the
/// request for it is approved.
///
/// # Errors
/// 404; 422 `policy violations`; 403 without `resources.manage`.
#[server(endpoint = "projects/delete")]
pub async fn delete_project(id: ProjectId, #[server(default)] reason: String) -> Result<(), Refused> {
    let gated = service::requests::gated::delete_project(&system()?, &caller().await?, id, &reason).await?;
    match gated {
        Gated::Done { .. } => form::done("/settings/projects", t!(projects.deleted)),
        Gated::Pending { request, .. } => form::done(&format!("/settings/projects/{id}?waits={request}"), ""),
    }
    Ok(())
}

/// A project as its form describes it.
fn body(name: String, slug: String, aliases: &str) -> ProjectBody {
    ProjectBody { slug, name, aliases: Some(aliases.lines().map(str::to_owned).collect()) }
}
