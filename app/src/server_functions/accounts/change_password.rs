//! Changes the viewer's password.

use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::login::change_password as change;

use crate::session::{login, session_id, system};
use crate::{AppError, form};

/// Changes the password and ends every other session. Attempts are rate limited.
#[server(endpoint = "accounts/change-password")]
pub async fn change_password(
    #[server(default)]
    #[server(rename = "oldPassword")]
    old_password: String,
    #[server(default)]
    #[server(rename = "newPassword")]
    new_password: String,
) -> Result<(), AppError> {
    let (old, new) = (SecretString::from(old_password), SecretString::from(new_password));
    let current_session = session_id()?;
    change(&system()?, login().await?, &old, &new, current_session.as_deref())
        .await
        .map_err(|error| rename_error_fields(error.into()))?;
    form::redirect_with_notice("/account", t!(account.password_changed));
    Ok(())
}

/// Maps the service's error fields to the form's field names. Those must contain "password", or their values would be
/// stored to refill the form after an error.
fn rename_error_fields(mut error: AppError) -> AppError {
    for (service_name, form_name) in [("old", "oldPassword"), ("new", "newPassword")] {
        if let Some(message) = error.errors.remove(service_name) {
            error = error.field(form_name, message);
        }
    }
    error
}
