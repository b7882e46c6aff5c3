//! Sets up a new installation.

use governance::wire::accounts::SetupBody;
use leptos::prelude::*;
use service::accounts::setup;

use crate::session::{sign_in, system};
use crate::{AppError, form};

/// Creates the first organization and its owner, and logs the owner in. Fails with 404 if the setup link is invalid or
/// used up.
#[server(endpoint = "accounts/set-up")]
pub async fn set_up(
    secret: String,
    #[server(default)] organization: String,
    #[server(default)] name: String,
    #[server(default)] email: String,
    #[server(default)] password: String,
    #[server(default)] timezone: String,
) -> Result<(), AppError> {
    let body = SetupBody { organization, name, email, password, timezone: Some(timezone) };
    sign_in(setup::complete(&system()?, &secret, body).await?).await?;
    form::redirect_with_notice("/", t!(login.setup_done));
    Ok(())
}
