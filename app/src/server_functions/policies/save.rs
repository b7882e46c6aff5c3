//! Saves a new version of a policy.

use governance::ids::TemplateId;
use governance::payload::Digest;
use governance::wire::policies::VersionBody;
use leptos::prelude::*;
#[cfg(feature = "ssr")]
use service::policies::Saved;

use super::applies_to::AppliesTo;
use super::form::PolicyForm;
use crate::session::{caller, system};
use crate::{Refused, form};

/// Saves a new version if anything changed, and adds a binding if one was selected. Fails if someone else saved a
/// version after `base_version`.
#[server(endpoint = "policies/save")]
pub async fn save_policy(
    id: TemplateId,
    #[server(rename = "baseVersion")] base_version: u32,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    #[server(flatten)] policy: PolicyForm,
) -> Result<(), Refused> {
    let confirm = crate::components::policies::locked_out::understood(confirmed, &understood);
    let also_at = policy.applies_to().map(AppliesTo::place);
    let body = VersionBody { base_version: Some(base_version), policy: policy.body(), reason, confirm };
    let saved = service::policies::save_and_bind(&system()?, &caller().await?, id, &body, also_at.as_ref()).await?;
    finish_save(&saved, &format!("/approval-policies/{id}")).await
}

#[cfg(feature = "ssr")]
/// Redirects to `page` with a notice of the result, including how many pending requests still use older versions.
pub(super) async fn finish_save(saved: &Saved, page: &str) -> Result<(), Refused> {
    use crate::components::policies::on_older_versions;

    match &saved.outcome {
        None => form::done(page, t!(editor.unchanged)),
        Some(gated) => {
            let version = saved.policy.version;
            let older = service::requests::on_older_versions(&system()?, &caller().await?, saved.policy.id).await?;
            let says = on_older_versions(older).unwrap_or_default();
            form::gated(gated, page, t!(editor.saved, version, comparison = says).trim_end());
        }
    }
    Ok(())
}
