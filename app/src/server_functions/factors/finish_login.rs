//! The second step of a login.

use leptos::prelude::*;

use crate::session::{SecondFactorInput, visit};
use crate::{AppError, form, page};

/// Completes a login with a second factor or recovery code, and redirects to `next`. Fails with 401 if the first step
/// has expired.
#[server(endpoint = "factors/finish-login")]
pub async fn finish_login(
    #[server(default)] code: String,
    #[server(default)] passkey: String,
    #[server(default)] next: String,
) -> Result<(), AppError> {
    visit()?.finish_second_step(SecondFactorInput { code: &code, passkey: &passkey }).await?;
    form::redirect_with_notice(page::safe_redirect_path(&next), "");
    Ok(())
}
