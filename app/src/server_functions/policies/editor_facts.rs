//! Serves the data that the policy editor needs to compute its preview in the browser.

use governance::wire::editor::EditorFacts;
use leptos::prelude::*;

use crate::AppError;

/// Returns the members with their teams and org roles, and the time zone. Needs `policies.manage`.
#[server(endpoint = "policies/editor-facts")]
pub async fn load_editor_facts() -> Result<EditorFacts, AppError> {
    use crate::session::{caller, system};
    Ok(service::policies::editor_facts(&system()?, &caller().await?).await?)
}
