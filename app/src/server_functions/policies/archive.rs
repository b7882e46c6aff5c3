//! Archives a policy.

use governance::ids::TemplateId;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Archives a policy and removes its bindings. If the policy is bound, the change can require approval.
#[server(endpoint = "policies/archive")]
pub async fn archive_policy(id: TemplateId, #[server(default)] reason: String) -> Result<(), AppError> {
    let gated = service::policies::archive(&system()?, &caller().await?, id, &reason).await?;
    form::redirect_after_gate(&gated, &format!("/approval-policies/{id}"), t!(policies.archive_done));
    Ok(())
}
