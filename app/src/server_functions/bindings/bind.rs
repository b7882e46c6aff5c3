//! Binds a policy to a resource.

use governance::payload::Digest;
use governance::policy::{Mode, Scope};
use governance::wire::policies::BindBody;
use leptos::prelude::*;
use service::Idempotency;

use super::outcome::redirect_with_outcome;
use crate::AppError;
use crate::components::policies::locked_out;
use crate::session::{caller, system};

/// Binds a policy to one resource of the policy's scope. On an environment, the change can require approval. `once` is
/// the form's idempotency key.
///
/// Fails with 409 and the impact if the binding could lock someone out, unless `confirmed` is that impact's digest and
/// `understood` is the confirmation phrase.
#[server(endpoint = "bindings/bind")]
pub async fn bind(
    level: Scope,
    #[server(default)] policy: String,
    organization: Option<bool>,
    project: Option<String>,
    environment: Option<String>,
    cluster: Option<String>,
    #[server(default)] mode: Mode,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    next: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    validate_selection(level, &policy, [&project, &environment, &cluster])?;
    let body = BindBody { policy, organization, project, environment, cluster, mode };
    let change_reason =
        service::policies::ChangeReason::new(reason, locked_out::confirmed_digest(confirmed, &understood));
    let key = Idempotency::for_form(&once, "policy-bindings", &body)?;
    let (_, gated) = service::bindings::bind(&system()?, &caller().await?, &body, change_reason, key.as_ref()).await?;
    let notice = match mode {
        Mode::Enforce => t!(bindings.bound),
        Mode::Observe => t!(bindings.bound_in_test_mode),
    };
    redirect_with_outcome(&gated, &next, notice);
    Ok(())
}

/// Fails with a field error unless both a policy and a resource were selected.
fn validate_selection(level: Scope, policy: &str, resources: [&Option<String>; 3]) -> Result<(), AppError> {
    if policy.is_empty() {
        return Err(AppError::invalid().field("policy", t!(bindings.policy_missing)));
    }
    if level != Scope::Organization && resources.iter().all(|resource| resource.is_none()) {
        return Err(AppError::invalid().field(level.word(), t!(bindings.place_missing)));
    }
    Ok(())
}
