//! Sets the time zone in which this browser's pages show times.

use leptos::prelude::*;

use crate::session::{login, visit};
use crate::{AppError, form};

/// An empty `zone` follows the browser.
#[server(endpoint = "accounts/choose-zone")]
pub async fn choose_zone(#[server(default)] zone: String) -> Result<(), AppError> {
    login().await?;
    let chosen = match zone.trim() {
        "" => None,
        name => Some(name.parse().map_err(|_| AppError::invalid().field("zone", t!(account.unknown_zone)))?),
    };
    visit()?.zones().choose(chosen);
    form::redirect_with_notice("/account", t!(account.zone_saved));
    Ok(())
}
