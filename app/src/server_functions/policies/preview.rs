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
    check_form(policy).await?;
    Err(AppError::new(PREVIEW_STATUS, t!(editor.not_saved_yet)))
}

/// Fails with the errors of all fields.
#[cfg(feature = "ssr")]
pub(super) async fn check_form(policy: PolicyForm) -> Result<(), AppError> {
    use crate::session::{caller, system};

    let mut errors = policy.checked_place().err().unwrap_or_default();
    match service::policies::check(&system()?, &caller().await?, &policy.into_body_without_new_teams()).await {
        Ok(()) => {}
        Err(service::Error::Invalid(others)) => errors.0.extend(others.0),
        Err(error) => return Err(error.into()),
    }
    Ok(errors.or(()).map_err(service::Error::from)?)
}
