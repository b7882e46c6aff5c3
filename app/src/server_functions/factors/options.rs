//! The WebAuthn options that `public/passkey-step.js` fetches to create or use a passkey.

use leptos::prelude::*;
use serde_json::Value;
use service::accounts::factors;

use crate::AppError;
use crate::session::{login, system, visit};

/// Returns the options for creating a passkey for the viewer. Returns `None` if the server's URL doesn't support
/// passkeys, such as without TLS.
#[server(endpoint = "factors/passkey-to-create")]
pub async fn passkey_to_create() -> Result<Option<Value>, AppError> {
    let challenge = factors::challenge();
    let options = factors::creation_options(&system()?, login().await?, &challenge).await?;
    visit()?.store_challenge(&challenge).await?;
    Ok(options)
}

/// Returns the options for authenticating with a passkey, or `None` if the server's URL doesn't support passkeys. They
/// list the passkeys of the user who is logged in or at the second login step. Otherwise they accept any passkey.
#[server(endpoint = "factors/passkey-to-use")]
pub async fn passkey_to_use() -> Result<Option<Value>, AppError> {
    let visit = visit()?;
    let (system, challenge) = (system()?, factors::challenge());
    let options = match (visit.login().await.ok(), visit.pending_login().await?) {
        (None, Some(waiting)) => factors::second_step_options(&system, waiting.login, &challenge).await?,
        (login, _) => factors::request_options(&system, login, &challenge, visit.client_ip()).await?,
    };
    visit.store_challenge(&challenge).await?;
    Ok(options)
}
