//! The second step of a login.

use leptos::prelude::*;

use crate::session::{Given, visit};
use crate::{Refused, form, page};

/// Completes a login with a second factor or recovery code, and redirects to `next`. Fails with 401 if the first step
/// has expired.
#[server(endpoint = "factors/finish-login")]
pub async fn finish_login(
    #[server(default)] code: String,
    #[server(default)] passkey: String,
    #[server(default)] next: String,
) -> Result<(), Refused> {
    visit()?.finish_second_step(Given { code: &code, passkey: &passkey }).await?;
    form::done(page::local(&next), "");
    Ok(())
}
