//! Adds an authenticator app.

use leptos::prelude::*;
use service::accounts::factors;

use super::finish_adding_factor;
use crate::AppError;
use crate::session::{login, system, visit};

/// Adds the authenticator app that scanned this session's QR code. Needs a recent identity confirmation.
#[server(endpoint = "factors/add-app")]
pub async fn add_app(#[server(default)] name: String, #[server(default)] code: String) -> Result<(), AppError> {
    let visit = visit()?;
    let expired = || AppError::new(409, t!(second_factor.add_app_too_late));
    let secret = visit.pending_app_secret().await?.ok_or_else(expired)?;
    let proof = visit.proof().await?;
    let app = factors::add_app(&system()?, login().await?, proof, &name, (&secret, &code)).await?;
    visit.clear_pending_app_secret().await?;
    finish_adding_factor(app, t!(second_factor.app_added)).await
}
