//! Renders the editor's preview on the server, for browsers that haven't loaded the wasm yet.

use leptos::prelude::*;

use super::form::PolicyForm;
use crate::AppError;

/// Renders the preview of the policy in the form, with its validation errors. Saves nothing.
#[server(endpoint = "policies/draw")]
pub async fn render_policy_preview(#[server(flatten)] policy: PolicyForm) -> Result<String, AppError> {
    use crate::components::editor::EditorPreview;
    use crate::components::policies::editor::PreviewFragment;
    use crate::kit::form_answer::render_fragment;
    use crate::session::{caller, system};

    let summarized =
        service::policies::summarize_draft(&system()?, &caller().await?, policy.clone().into_draft()).await?;
    let preview = EditorPreview::for_form(policy, summarized);
    Ok(render_fragment(|| view! { <PreviewFragment preview /> }))
}
