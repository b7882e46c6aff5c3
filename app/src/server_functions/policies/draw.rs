//! The editor's preview for a browser that has no wasm yet.

use leptos::prelude::*;

use super::form::PolicyForm;
use crate::Refused;

/// Draws the preview of the policy in the form, with what is wrong with it. Nothing is written.
///
/// # Errors
/// 401 for someone who is logged out, and 403 for those who can't change policies.
#[server(endpoint = "policies/draw")]
pub async fn draw_policy(#[server(flatten)] policy: PolicyForm) -> Result<String, Refused> {
    use crate::components::policies::editor::PreviewAnswer;
    use crate::kit::form_answer::html;
    use crate::session::{caller, system};

    let new_teams = policy.new_team_names();
    let draft = service::policies::preview(&system()?, &caller().await?, policy.body(), new_teams).await?;
    Ok(html(|| view! { <PreviewAnswer draft /> }))
}
