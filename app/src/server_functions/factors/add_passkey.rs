//! Adds a passkey.

use leptos::prelude::*;
use service::accounts::factors;

use super::finish_adding_factor;
use crate::AppError;
use crate::session::{login, system, visit};

/// Adds the passkey that the browser created. The viewer must have confirmed their identity recently.
#[server(endpoint = "factors/add-passkey")]
pub async fn add_passkey(#[server(default)] name: String, #[server(default)] passkey: String) -> Result<(), AppError> {
    let visit = visit()?;
    let challenge = visit.take_challenge().await?;
    let proof = visit.proof().await?;
    let passkey = factors::add_passkey(&system()?, login().await?, proof, &name, (&challenge, &passkey)).await?;
    finish_adding_factor(passkey, t!(second_factor.passkey_added)).await
}
