//! Changes the viewer's password.

use leptos::prelude::*;
use secrecy::SecretString;
use service::accounts::login::change_password as change;

use crate::session::{login, session_id, system};
use crate::{Refused, form};

/// Changes the password and ends every other session. Attempts are rate limited.
#[server(endpoint = "accounts/change-password")]
pub async fn change_password(
    #[server(default)]
    #[server(rename = "oldPassword")]
    old_password: String,
    #[server(default)]
    #[server(rename = "newPassword")]
    new_password: String,
) -> Result<(), Refused> {
    let (old, new) = (SecretString::from(old_password), SecretString::from(new_password));
    let keep = session_id()?;
    change(&system()?, login().await?, &old, &new, keep.as_deref())
        .await
        .map_err(|error| named_as_here(error.into()))?;
    form::done("/account", t!(account.password_changed));
    Ok(())
}

/// Maps the service's error fields to the form's field names. Those must contain "password", or their values would be
/// stored to refill the form after an error.
fn named_as_here(mut refused: Refused) -> Refused {
    for (theirs, ours) in [("old", "oldPassword"), ("new", "newPassword")] {
        if let Some(message) = refused.errors.remove(theirs) {
            refused = refused.field(ours, message);
        }
    }
    refused
}
