//! Restores an earlier version of a policy.

use governance::ids::TemplateId;
use governance::payloads::payload::Digest;
use leptos::prelude::*;

use super::save::finish_save;
use crate::AppError;
use crate::session::{caller, system};

/// Saves a new version with the content of an earlier one. If the policy is bound, the change can require approval.
/// `confirmed` is the digest of a lockout warning, and `understood` the phrase that the user typed to accept it.
#[server(endpoint = "policies/restore")]
pub async fn restore_policy(
    id: TemplateId,
    version: u32,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
) -> Result<(), AppError> {
    use crate::components::policies::locked_out;

    let change_reason =
        service::policies::ChangeReason::new(reason, locked_out::confirmed_digest(confirmed, &understood));
    let saved = service::policies::restore(&system()?, &caller().await?, id, version, change_reason).await?;
    finish_save(&saved, &format!("/approval-policies/{id}")).await
}
