//! Previews a policy by submitting the form, without saving it.

use leptos::prelude::*;

use super::form::PolicyForm;
use crate::AppError;

/// The HTTP status of the `Err` that shows a valid form again with its preview.
pub const PREVIEW_STATUS: u16 = 200;

/// Validates the policy without saving it. Always returns `Err`, so that the page refills the form and renders the
/// preview. Validation errors are the same as for saving.
#[server(endpoint = "policies/preview")]
pub async fn preview_policy(#[server(flatten)] policy: PolicyForm) -> Result<(), AppError> {
    use crate::session::{caller, system};
    policy.check_scope()?;
    service::policies::check(&system()?, &caller().await?, &policy.into_body_without_new_teams()).await?;
    Err(AppError::new(PREVIEW_STATUS, t!(editor.not_saved_yet)))
}
