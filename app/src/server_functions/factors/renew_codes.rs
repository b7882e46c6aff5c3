//! Replaces the viewer's recovery codes.

use leptos::prelude::*;
use service::accounts::factors;

use crate::session::{login, system, visit};
use crate::{AppError, form};

/// Creates new recovery codes, which the next page shows once. The viewer must have a second factor, and must have
/// confirmed their identity recently.
#[server(endpoint = "factors/renew-recovery-codes")]
pub async fn renew_recovery_codes() -> Result<(), AppError> {
    let proof = visit()?.proof().await?;
    let codes = factors::renew_recovery_codes(&system()?, login().await?, proof).await?;
    form::redirect_with_secret("/account/recovery-codes", t!(second_factor.renewed), codes.join("\n"));
    Ok(())
}
