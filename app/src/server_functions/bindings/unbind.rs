//! Unbinds a policy from a resource.

use governance::ids::BindingId;
use leptos::prelude::*;

use super::outcome::redirect_with_outcome;
use crate::AppError;
use crate::session::{caller, system};

/// Removes a binding. On an environment, the change can require approval.
#[server(endpoint = "bindings/unbind")]
pub async fn unbind(binding: BindingId, #[server(default)] reason: String, next: String) -> Result<(), AppError> {
    let gated = service::bindings::unbind(&system()?, &caller().await?, binding, &reason).await?;
    redirect_with_outcome(&gated, &next, t!(bindings.unbound));
    Ok(())
}
