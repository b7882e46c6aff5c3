//! Removes a second factor.

use leptos::prelude::*;
use service::accounts::factors;
use uuid::Uuid;

use super::HERE;
use crate::session::{login, system, visit};
use crate::{Refused, form};

/// Removes a passkey or an authenticator app. The viewer must have confirmed their identity recently.
#[server(endpoint = "factors/remove")]
pub async fn remove_factor(id: Uuid) -> Result<(), Refused> {
    let proof = visit()?.proof().await?;
    factors::remove(&system()?, login().await?, proof, id).await?;
    form::done(HERE, t!(second_factor.removed));
    Ok(())
}
