//! Removes a second factor.

use leptos::prelude::*;
use service::accounts::factors;
use uuid::Uuid;

use super::SECOND_FACTORS_URL;
use crate::session::{login, system, visit};
use crate::{AppError, form};

/// Removes a passkey or an authenticator app. The viewer must have confirmed their identity recently.
#[server(endpoint = "factors/remove")]
pub async fn remove_factor(id: Uuid) -> Result<(), AppError> {
    let proof = visit()?.proof().await?;
    factors::remove(&system()?, login().await?, proof, id).await?;
    form::redirect_with_notice(SECOND_FACTORS_URL, t!(second_factor.removed));
    Ok(())
}
