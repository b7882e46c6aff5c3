//! Adds an authenticator app.

use leptos::prelude::*;
use service::accounts::factors;

use super::added;
use crate::Refused;
use crate::session::{login, system, visit};

/// Adds the authenticator app that scanned this session's QR code. The viewer must have confirmed their identity
/// recently.
#[server(endpoint = "factors/add-app")]
pub async fn add_app(#[server(default)] name: String, #[server(default)] code: String) -> Result<(), Refused> {
    let visit = visit()?;
    let late = || Refused::new(409, t!(second_factor.add_app_too_late));
    let secret = visit.new_app().await?.ok_or_else(late)?;
    let proof = visit.proof().await?;
    let app = factors::add_app(&system()?, login().await?, proof, &name, (&secret, &code)).await?;
    visit.forget_new_app().await?;
    added(app, t!(second_factor.app_added)).await
}
