//! Switching a binding between enforce and observe.

use governance::ids::BindingId;
use governance::payload::Digest;
use governance::policy::Mode;
use leptos::prelude::*;

use super::outcome::answer;
use crate::Refused;
use crate::components::policies::locked_out;
use crate::session::{caller, system};

/// Switches the mode. On an environment it may have to be approved first. 409 as for binding.
#[server(endpoint = "bindings/set-mode")]
pub async fn set_mode(
    binding: BindingId,
    mode: Mode,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    next: String,
) -> Result<(), Refused> {
    let why = service::policies::ChangeReason::new(reason, locked_out::understood(confirmed, &understood));
    let gated = service::bindings::set_mode(&system()?, &caller().await?, binding, mode, why).await?;
    let did = match mode {
        Mode::Enforce => t!(bindings.enforce_done),
        Mode::Observe => t!(bindings.to_test_mode_done),
    };
    answer(&gated, &next, did);
    Ok(())
}
