//! Binds a policy to the targets that were selected in the table of environments.

use governance::ids::TemplateId;
use governance::payloads::payload::Digest;
use governance::{Action, Mode, Target};
use leptos::prelude::*;
use service::Idempotency;
use service::policies::ChangeReason;

use crate::components::policies::locked_out;
use crate::session::{caller, system};
use crate::{AppError, form};

/// `targets` is a JSON list, `protected` the action that the table shows, and `once` the form's idempotency key.
#[server(endpoint = "bindings/bind-targets")]
pub async fn bind_targets(
    policy: Option<TemplateId>,
    targets: String,
    protected: Action,
    #[server(default)] mode: Mode,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let policy = policy.ok_or_else(|| AppError::invalid().field("policy", t!(bindings.policy_missing)))?;
    let targets: Vec<Target> =
        serde_json::from_str(&targets).map_err(|_| AppError::new(422, t!(coverage.nothing_selected)))?;
    let reason = ChangeReason::new(reason, locked_out::confirmed_digest(confirmed, &understood));
    let key = Idempotency::for_form(&once, "policy-bindings", &(policy, &targets, mode))?;
    let (system, caller) = (system()?, caller().await?);
    let gated =
        service::bindings::bind_targets(&system, &caller, policy, &targets, mode, &reason, key.as_ref()).await?;
    let notice = if mode == Mode::Enforce { t!(bindings.bound) } else { t!(bindings.bound_in_test_mode) };
    form::redirect_after_gate(&gated, &format!("/environments?action={protected}"), notice);
    Ok(())
}
