//! Binds a policy to a resource.

use governance::payloads::payload::Digest;
use governance::policy::{Mode, Scope};
use governance::wire::policies::BindBody;
use leptos::prelude::*;
use service::Idempotency;

use super::outcome::redirect_with_outcome;
use crate::AppError;
use crate::components::policies::locked_out;
use crate::server_functions::policies::form::append_names;
use crate::session::{caller, system};

/// Binds a policy to one resource of the policy's scope, or as one change to the named `resources`. On an environment, the change can require approval. `once` is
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
    #[server(default)] resources: Vec<String>,
    #[server(default)]
    #[server(rename = "resources.more")]
    more_resources: String,
    #[server(default)] mode: Mode,
    #[server(default)] reason: String,
    #[server(default)] confirmed: Option<Digest>,
    #[server(default)] understood: String,
    next: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let names = append_names(resources, &more_resources);
    validate_selection(
        level,
        &policy,
        !names.is_empty() || [&project, &environment, &cluster].iter().any(|id| id.is_some()),
    )?;
    let body = BindBody { policy, organization, project, environment, cluster, mode };
    let reason = service::policies::ChangeReason::new(reason, locked_out::confirmed_digest(confirmed, &understood));
    let key = Idempotency::for_form(&once, "policy-bindings", &(&body, &names))?;
    let (system, caller) = (system()?, caller().await?);
    let gated = if names.is_empty() {
        service::bindings::bind(&system, &caller, &body, reason, key.as_ref()).await?.1
    } else {
        service::bindings::bind_named(&system, &caller, &body.policy, &names, mode, &reason, key.as_ref()).await?
    };
    let notice = match mode {
        Mode::Enforce => t!(bindings.bound),
        Mode::Observe => t!(bindings.bound_in_test_mode),
    };
    redirect_with_outcome(&gated, &next, notice);
    Ok(())
}

/// Fails with a field error unless both a policy and a resource were selected.
fn validate_selection(level: Scope, policy: &str, has_resource: bool) -> Result<(), AppError> {
    if policy.is_empty() {
        return Err(AppError::invalid().field("policy", t!(bindings.policy_missing)));
    }
    if level != Scope::Organization && !has_resource {
        return Err(AppError::invalid().field("resources", t!(bindings.place_missing)));
    }
    Ok(())
}
