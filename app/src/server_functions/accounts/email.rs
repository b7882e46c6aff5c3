//! The reader's email address: verifying it, and changing it.

use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::email;

use crate::session::{login, system, visit};
use crate::{Refused, form};

/// Mails a link that verifies the reader's address.
///
/// # Errors
/// 401; 409 where it is verified already, or the server sends no email; 429 after too many attempts.
#[server(endpoint = "accounts/request-verification")]
pub async fn request_verification() -> Result<(), Refused> {
    let email = email::request_verification(&system()?, login().await?).await?;
    form::done("/account", &sent_to(&email));
    Ok(())
}

/// Mails a link to another address, which the reader has once they open it. Without a password, they confirmed lately that it's them.
///
/// # Errors
/// 401; 422 with the fields `newEmail` and `emailPassword`; 409 where the server sends no email, and without a password or a
/// confirmation; 429 after too many attempts.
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

/// The page has other fields for an address and a password.
fn named_as_here(mut refused: Refused) -> Refused {
    for (theirs, ours) in [("email", "newEmail"), ("password", "emailPassword")] {
        if let Some(message) = refused.errors.remove(theirs) {
            refused = refused.field(ours, message);
        }
    }
    refused
}

/// Verifies an address with the link that was mailed to it. The reader has it from now on.
///
/// # Errors
/// 401; 404 where the link doesn't work, no longer, or not for the reader; 409 where the address has another account by now.
#[server(endpoint = "accounts/verify-email")]
pub async fn verify_email(secret: String) -> Result<(), Refused> {
    let email = email::verify(&system()?, login().await?, &secret).await?;
    form::done("/account", &t!(login.verify_done, email));
    Ok(())
}
