//! Verifies and changes the viewer's email address.

use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::email;

use crate::session::{login, system, visit};
use crate::{Refused, form};

/// Emails a link that verifies the viewer's address.
#[server(endpoint = "accounts/request-verification")]
pub async fn request_verification() -> Result<(), Refused> {
    let email = email::request_verification(&system()?, login().await?).await?;
    form::done("/account", &sent_to(&email));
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
) -> Result<(), Refused> {
    let password = SecretString::from(email_password);
    let proof = visit()?.proof().await?;
    let changed = email::request_change(&system()?, login().await?, &new_email, &password, proof).await;
    let email = changed.map_err(|error| named_as_here(error.into()))?;
    form::done("/account", &sent_to(&email));
    Ok(())
}

fn sent_to(email: &str) -> String {
    t!(account.link_sent, email)
}

/// Maps the service's error fields to this form's names, because the page has other email and password fields.
fn named_as_here(mut refused: Refused) -> Refused {
    for (theirs, ours) in [("email", "newEmail"), ("password", "emailPassword")] {
        if let Some(message) = refused.errors.remove(theirs) {
            refused = refused.field(ours, message);
        }
    }
    refused
}

/// Verifies an address with the secret from the emailed link, and makes it the viewer's address. Fails with 409 if
/// another account has taken the address in the meantime.
#[server(endpoint = "accounts/verify-email")]
pub async fn verify_email(secret: String) -> Result<(), Refused> {
    let email = email::verify(&system()?, login().await?, &secret).await?;
    form::done("/account", &t!(login.verify_done, email));
    Ok(())
}
