//! Renames a second factor.

use leptos::prelude::*;
use service::accounts::factors;
use uuid::Uuid;

use super::HERE;
use crate::session::{login, system};
use crate::{Refused, form};

/// Renames a passkey or an authenticator app.
#[server(endpoint = "factors/rename")]
pub async fn rename_factor(id: Uuid, #[server(default)] name: String) -> Result<(), Refused> {
    factors::rename(&system()?, login().await?, id, &name).await?;
    form::done(HERE, t!(second_factor.renamed));
    Ok(())
}
