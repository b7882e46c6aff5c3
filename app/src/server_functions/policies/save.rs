//! Saves a new version of a policy.

use governance::ids::TemplateId;
use governance::payloads::payload::Digest;
use governance::wire::policies::VersionBody;
use leptos::prelude::*;
#[cfg(feature = "ssr")]
use service::policies::PolicySaveResult;

use super::binding::place_body;
use super::form::PolicyForm;
use crate::session::{caller, system};
use crate::{AppError, form};

/// Saves a new version if anything changed, and adds a binding if one was selected. `confirmed` (a digest) and
/// `understood` (a typed phrase) accept a lockout warning.
#[server(endpoint = "policies/save")]
pub async fn save_policy(
    id: TemplateId,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    #[server(flatten)] policy: PolicyForm,
) -> Result<(), AppError> {
    let confirm = crate::components::policies::locked_out::confirmed_digest(confirmed, &understood);
    let new_binding = policy.checked_place().map_err(service::Error::from)?.map(place_body);
    let body = VersionBody { base_version: None, policy: policy.into_body(), reason, confirm };
    let saved = service::policies::save(&system()?, &caller().await?, id, &body, new_binding.as_ref()).await?;
    finish_save(&saved, &format!("/approval-policies/{id}")).await
}

#[cfg(feature = "ssr")]
/// Redirects to `page` with a notice of the result, including how many pending requests still use older versions.
pub(super) async fn finish_save(saved: &PolicySaveResult, page: &str) -> Result<(), AppError> {
    use crate::components::policies::older_versions_message;

    match &saved.outcome {
        None => form::redirect_with_notice(page, t!(editor.unchanged)),
        Some(gated) => {
            let version = saved.policy.version;
            let older =
                service::requests::count_on_older_versions(&system()?, &caller().await?, saved.policy.id).await?;
            let older_notice = older_versions_message(older).unwrap_or_default();
            form::redirect_after_gate(gated, page, t!(editor.saved, version, comparison = older_notice).trim_end());
        }
    }
    Ok(())
}
