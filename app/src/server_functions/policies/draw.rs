//! Renders the editor's preview on the server, for browsers that haven't loaded the wasm yet.

use leptos::prelude::*;

use super::form::PolicyForm;
use crate::Refused;

/// Renders the preview of the policy in the form, with its validation errors. Saves nothing.
#[server(endpoint = "policies/draw")]
pub async fn draw_policy(#[server(flatten)] policy: PolicyForm) -> Result<String, Refused> {
    use crate::components::policies::editor::PreviewAnswer;
    use crate::kit::form_answer::html;
    use crate::session::{caller, system};

    let new_teams = policy.new_team_names();
    let draft = service::policies::preview(&system()?, &caller().await?, policy.body(), new_teams).await?;
    Ok(html(|| view! { <PreviewAnswer draft /> }))
}
