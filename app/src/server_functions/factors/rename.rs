//! Renames a second factor.

use leptos::prelude::*;
use service::accounts::factors;
use uuid::Uuid;

use super::SECOND_FACTORS_URL;
use crate::session::{login, system};
use crate::{AppError, form};

/// Renames a passkey or an authenticator app.
#[server(endpoint = "factors/rename")]
pub async fn rename_factor(id: Uuid, #[server(default)] name: String) -> Result<(), AppError> {
    factors::rename(&system()?, login().await?, id, &name).await?;
    form::redirect_with_notice(SECOND_FACTORS_URL, t!(second_factor.renamed));
    Ok(())
}
