//! Confirms the viewer's identity before they change their second factors.

use leptos::prelude::*;
use secrecy::SecretString;

use crate::session::{SecondFactorInput, visit};
use crate::{AppError, form, page};

/// Verifies a second factor or recovery code, or the password if the viewer has no factor. Redirects to `next`.
#[server(endpoint = "factors/confirm")]
pub async fn confirm(
    #[server(default)] password: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
    #[server(default)] next: String,
) -> Result<(), AppError> {
    let visit = visit()?;
    if password.is_empty() {
        visit.reauthenticate(SecondFactorInput { code: &code, passkey: &passkey }).await?;
    } else {
        visit.confirm_password(&SecretString::from(password)).await?;
    }
    form::redirect_with_notice(page::safe_redirect_path(&next), "");
    Ok(())
}
