//! Verifies and changes the viewer's email address.

use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::email;

use crate::session::{login, system, visit};
use crate::{AppError, form};

/// Emails a link that verifies the viewer's address.
#[server(endpoint = "accounts/request-verification")]
pub async fn request_verification() -> Result<(), AppError> {
    let email = email::request_verification(&system()?, login().await?).await?;
    form::redirect_with_notice("/account", &link_sent_notice(&email));
    Ok(())
}

/// Emails a link to the new address. The change takes effect when the viewer opens the link. A viewer without a
/// password must have confirmed their identity recently.
#[server(endpoint = "accounts/change-email")]
pub async fn change_email(
    #[server(default)]
    #[server(rename = "newEmail")]
    new_email: String,
    #[server(default)]
    #[server(rename = "emailPassword")]
    email_password: String,
) -> Result<(), AppError> {
    let password = SecretString::from(email_password);
    let proof = visit()?.proof().await?;
    let changed = email::request_change(&system()?, login().await?, &new_email, &password, proof).await;
    let email = changed.map_err(|error| rename_error_fields(error.into()))?;
    form::redirect_with_notice("/account", &link_sent_notice(&email));
    Ok(())
}

fn link_sent_notice(email: &str) -> String {
    t!(account.link_sent, email)
}

/// Maps the service's error fields to this form's names, because the page has other email and password fields.
fn rename_error_fields(mut error: AppError) -> AppError {
    for (service_name, form_name) in [("email", "newEmail"), ("password", "emailPassword")] {
        if let Some(message) = error.errors.remove(service_name) {
            error = error.field(form_name, message);
        }
    }
    error
}

/// Verifies an address with the secret from the emailed link, and makes it the viewer's address. Fails with 409 if
/// another account has taken the address in the meantime.
#[server(endpoint = "accounts/verify-email")]
pub async fn verify_email(secret: String) -> Result<(), AppError> {
    let email = email::verify(&system()?, login().await?, &secret).await?;
    form::redirect_with_notice("/account", &t!(login.verify_done, email));
    Ok(())
}
