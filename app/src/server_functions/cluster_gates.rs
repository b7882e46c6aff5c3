//! Server functions for the gates of clusters, and for their drafts.

use std::collections::BTreeMap;

use governance::FieldErrors;
use governance::ids::{ClusterId, RequestId};
use governance::resources::GateMode;
use governance::visible::one_line;
use governance::wire::cluster_gates::ClusterGateBody;
use leptos::prelude::*;
use service::cluster_gates;

use crate::components::settings::cluster_gate::gate_path;
use crate::session::{caller, system};
use crate::{AppError, form};

#[server(endpoint = "cluster-gates/set-mode")]
pub async fn set_gate_mode(id: ClusterId, mode: GateMode, #[server(default)] reason: String) -> Result<(), AppError> {
    let body = ClusterGateBody { mode: Some(mode), ..ClusterGateBody::default() };
    let gated = cluster_gates::change(&system()?, &caller().await?, id, &body, &reason).await?;
    form::redirect_after_gate(&gated, &gate_path(id), t!(cluster_gate.saved));
    Ok(())
}

/// Saves all settings but the mode. Lists have one entry per line, and maps one `name = value` per line.
#[server(endpoint = "cluster-gates/update")]
pub async fn update_gate(
    id: ClusterId,
    #[server(default)] namespaces: String,
    #[server(default)] users: String,
    #[server(default)]
    #[server(rename = "userPrefix")]
    user_prefix: String,
    #[server(default)]
    #[server(rename = "trustedUsers")]
    trusted_users: String,
    #[server(default)]
    #[server(rename = "trustedGroups")]
    trusted_groups: String,
    #[server(default)]
    #[server(rename = "exemptNamespaces")]
    exempt_namespaces: String,
    #[server(default)]
    #[server(rename = "argocdNamespace")]
    argocd_namespace: String,
    #[server(default)]
    #[server(rename = "freePaths")]
    free_paths: String,
    #[server(default)]
    #[server(rename = "requireToken")]
    require_token: bool,
    #[server(default)] reason: String,
) -> Result<(), AppError> {
    let (system, caller, mut errors) = (system()?, caller().await?, FieldErrors::default());
    let list = |text: &str| Some(lines(text).map(str::to_owned).collect());
    let body = ClusterGateBody {
        mode: None,
        namespaces: Some(parse_pairs(&mut errors, "namespaces", &namespaces)),
        users: Some(parse_pairs(&mut errors, "users", &users)),
        user_prefix: Some(user_prefix),
        trusted_users: list(&trusted_users),
        trusted_groups: list(&trusted_groups),
        exempt_namespaces: list(&exempt_namespaces),
        argocd_namespace: Some(argocd_namespace),
        free_paths: list(&free_paths),
        require_token: Some(require_token),
    };
    let body = errors.or(body).map_err(service::Error::Invalid)?;
    let gated = cluster_gates::change(&system, &caller, id, &body, &reason).await?;
    form::redirect_after_gate(&gated, &gate_path(id), t!(cluster_gate.saved));
    Ok(())
}

fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

fn parse_pairs(errors: &mut FieldErrors, field: &str, text: &str) -> BTreeMap<String, String> {
    let mut pairs = BTreeMap::new();
    for line in lines(text) {
        // A user's name can hold an equals sign, as in `CN=ana`.
        match line.rsplit_once('=').map(|(name, value)| (name.trim(), value.trim())) {
            None | Some(("", _) | (_, "")) => errors.add(field, t!(cluster_gate.not_a_pair, line = one_line(line, 80))),
            Some((name, value)) => {
                if pairs.insert(name.to_owned(), value.to_owned()).is_some() {
                    errors.add(field, t!(cluster_gate.listed_twice, name = one_line(name, 80)));
                }
            }
        }
    }
    pairs
}

#[server(endpoint = "cluster-gates/map-user")]
pub async fn map_gate_user(
    id: ClusterId,
    user: String,
    #[server(default)] users: String,
    #[server(default)] reason: String,
) -> Result<(), AppError> {
    let gated = cluster_gates::map_user(&system()?, &caller().await?, id, &user, &users, &reason).await?;
    form::redirect_after_gate(&gated, &gate_path(id), t!(cluster_gate.saved));
    Ok(())
}

#[server(endpoint = "cluster-gates/trust-user")]
pub async fn trust_gate_user(id: ClusterId, user: String, #[server(default)] reason: String) -> Result<(), AppError> {
    let gated = cluster_gates::trust_user(&system()?, &caller().await?, id, &user, &reason).await?;
    form::redirect_after_gate(&gated, &gate_path(id), t!(cluster_gate.saved));
    Ok(())
}

#[server(endpoint = "cluster-gates/rotate-key")]
pub async fn rotate_gate_key(id: ClusterId) -> Result<(), AppError> {
    cluster_gates::rotate_key(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(&gate_path(id), t!(cluster_gate.key_replaced));
    Ok(())
}

/// Opens the request for a draft. `count` is the number of changes that the page showed.
#[server(endpoint = "drafts/submit")]
pub async fn submit_draft(id: RequestId, count: i32, #[server(default)] reason: String) -> Result<(), AppError> {
    cluster_gates::submit_draft(&system()?, &caller().await?, id, count, &reason).await?;
    form::redirect_with_notice(&format!("/approvals/{id}"), t!(draft.submitted));
    Ok(())
}

#[server(endpoint = "drafts/discard")]
pub async fn discard_draft(id: RequestId) -> Result<(), AppError> {
    cluster_gates::discard_draft(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice("/approvals", t!(draft.discarded));
    Ok(())
}
