//! Server functions that create, update and delete teams.

use governance::ids::TeamId;
use governance::payloads::payload::Digest;
use governance::wire::directory::TeamBody;
use leptos::prelude::*;
use service::Idempotency;
use service::directory::teams;

use crate::form::append_people;
use crate::session::{caller, system};
use crate::{AppError, form};

/// Creates a team with these members. `once` is the form's idempotency key.
#[server(endpoint = "teams/create")]
pub async fn create_team(
    #[server(default)] name: String,
    #[server(default)] members: Vec<String>,
    #[server(default)]
    #[server(rename = "members.more")]
    more_members: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = TeamBody { name, members: append_people(members, &more_members) };
    let key = Idempotency::for_form(&once, "teams", &body)?;
    let team = teams::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    form::redirect_with_notice("/settings/teams", &t!(teams.created, name = team.name));
    Ok(())
}

/// Updates a team's name and replaces its members. If the change would block approvals, fails with 409 and the impact,
/// unless `confirmed` is that impact's digest.
#[server(endpoint = "teams/update")]
pub async fn update_team(
    id: TeamId,
    #[server(default)] name: String,
    #[server(default)] members: Vec<String>,
    #[server(default)]
    #[server(rename = "members.more")]
    more_members: String,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let body = TeamBody { name, members: append_people(members, &more_members) };
    let team = teams::update(&system()?, &caller().await?, id, body, confirmed).await?;
    form::redirect_with_notice(&format!("/settings/teams/{id}"), &t!(teams.saved, name = team.name));
    Ok(())
}

/// Deletes a team, but not its members. Needs the same confirmation as [`update_team`].
#[server(endpoint = "teams/delete")]
pub async fn delete_team(id: TeamId, #[server(default)] confirmed: Option<Digest>) -> Result<(), AppError> {
    service::directory::teams::delete(&system()?, &caller().await?, id, confirmed).await?;
    form::redirect_with_notice("/settings/teams", t!(teams.deleted));
    Ok(())
}
