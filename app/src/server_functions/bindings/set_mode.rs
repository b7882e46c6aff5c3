//! Switches a binding between the enforce and observe modes.

use governance::ids::BindingId;
use governance::payloads::payload::Digest;
use governance::policy::Mode;
use leptos::prelude::*;

use super::outcome::redirect_with_outcome;
use crate::AppError;
use crate::components::policies::locked_out;
use crate::session::{caller, system};

/// Sets a binding's mode. On an environment, the change can require approval.
///
/// Fails with 409 and the impact if the change could lock someone out, unless `confirmed` is that impact's digest and
/// `understood` is the confirmation phrase.
#[server(endpoint = "bindings/set-mode")]
pub async fn set_mode(
    binding: BindingId,
    mode: Mode,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    next: String,
) -> Result<(), AppError> {
    let change_reason =
        service::policies::ChangeReason::new(reason, locked_out::confirmed_digest(confirmed, &understood));
    let gated = service::bindings::set_mode(&system()?, &caller().await?, binding, mode, change_reason).await?;
    let notice = match mode {
        Mode::Enforce => t!(bindings.enforce_done),
        Mode::Observe => t!(bindings.to_test_mode_done),
    };
    redirect_with_outcome(&gated, &next, notice);
    Ok(())
}
