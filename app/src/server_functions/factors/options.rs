//! What a browser needs to know to make or use a passkey. `public/passkey-step.js` asks for it.

use leptos::prelude::*;
use serde_json::Value;
use service::accounts::factors;

use crate::Refused;
use crate::session::{login, system, visit};

/// What makes a passkey of the reader; nothing where browsers have none.
///
/// # Errors
/// 401 when nobody is signed in.
#[server(endpoint = "factors/passkey-to-create")]
pub async fn passkey_to_create() -> Result<Option<Value>, Refused> {
    let challenge = factors::challenge();
    let options = factors::creation_options(&system()?, login().await?, &challenge).await?;
    visit()?.keep_challenge(&challenge).await?;
    Ok(options)
}

/// What asks for a passkey of the reader, of whoever has only the second step before them, or of anyone. Nothing where
/// browsers have none.
///
/// # Errors
/// 429 after too many attempts.
#[server(endpoint = "factors/passkey-to-use")]
pub async fn passkey_to_use() -> Result<Option<Value>, Refused> {
    let visit = visit()?;
    let (system, challenge) = (system()?, factors::challenge());
    let options = match (visit.login().await.ok(), visit.second_step().await?) {
        (None, Some(waiting)) => factors::second_step_options(&system, waiting.login, &challenge).await?,
        (login, _) => factors::request_options(&system, login, &challenge, visit.address()).await?,
    };
    visit.keep_challenge(&challenge).await?;
    Ok(options)
}
