//! Adds a passkey.

use leptos::prelude::*;
use service::accounts::factors;

use super::added;
use crate::Refused;
use crate::session::{login, system, visit};

/// Adds the passkey that the browser created. The viewer must have confirmed their identity recently.
#[server(endpoint = "factors/add-passkey")]
pub async fn add_passkey(#[server(default)] name: String, #[server(default)] passkey: String) -> Result<(), Refused> {
    let visit = visit()?;
    let challenge = visit.take_challenge().await?;
    let proof = visit.proof().await?;
    let passkey = factors::add_passkey(&system()?, login().await?, proof, &name, (&challenge, &passkey)).await?;
    added(passkey, t!(second_factor.passkey_added)).await
}
