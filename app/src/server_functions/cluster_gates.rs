//! Server functions for the gates of clusters, and for their drafts.

use std::collections::BTreeMap;

use governance::FieldErrors;
use governance::ids::{ClusterId, RequestId};
use governance::organization::resources::ClusterGateMode;
use governance::support::visible::one_line;
use governance::wire::cluster_gates::{ClusterGateBody, ClusterGateInput};
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service::cluster_gates;

use crate::components::settings::cluster_gate::{gate_path, seen_field};
use crate::session::{caller, system};
use crate::{AppError, form};

/// The choice for one user in the list of those that the gate has seen.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct SeenUserChoice {
    user: String,
    member: String,
    trust: bool,
}

/// Saves all settings as one change. Lists have one entry per line, and maps one `name = value` per line.
#[server(endpoint = "cluster-gates/update")]
pub async fn update_gate(
    id: ClusterId,
    mode: ClusterGateMode,
    #[server(rename = "shownMode")] shown_mode: ClusterGateMode,
    #[server(default)] tolerances: bool,
    #[server(default)] seen: BTreeMap<String, SeenUserChoice>,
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
    #[server(rename = "syncAccounts")]
    sync_accounts: String,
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
    let (mut users, mut trusted_users) = (parse_pairs(&mut errors, "users", &users), trusted_users);
    let mut mapped = Vec::new();
    for SeenUserChoice { user, member, trust } in seen.into_values() {
        let field = seen_field(&user, "member");
        match (member.trim(), trust) {
            ("", false) => {}
            // Anyone with the gate's key can invent a user, and this one would be read as a pattern.
            _ if user.contains('*') => errors.add(&field, t!(cluster_gate.seen_pattern)),
            ("", true) => trusted_users.extend(["\n", &one_line(&user, usize::MAX)]),
            (member, false) => {
                mapped.push((field, format!("\"{}\"", one_line(member, 80))));
                users.insert(user, member.to_owned());
            }
            (_, true) => errors.add(&field, t!(cluster_gate.trusted_and_mapped)),
        }
    }
    let body = ClusterGateBody {
        // Connecting the cluster changes the mode while the page is open.
        mode: (mode != shown_mode).then_some(mode),
        namespaces: Some(parse_pairs(&mut errors, "namespaces", &namespaces)),
        users: Some(users),
        user_prefix: Some(user_prefix),
        trusted_users: list(&trusted_users),
        trusted_groups: list(&trusted_groups),
        exempt_namespaces: list(&exempt_namespaces),
        argocd_namespace: Some(argocd_namespace),
        free_paths: list(&free_paths),
        require_token: Some(require_token),
    };
    let mut input = ClusterGateInput::from(errors.or(body).map_err(service::Error::Invalid)?);
    input.sync_accounts = list(&sync_accounts);
    input.adds_tolerances = tolerances;
    let saved = cluster_gates::update(&system, &caller, id, input, &reason).await;
    // An error about a mapped user quotes the text, and belongs to the row in which that was typed.
    let gated = saved.map_err(|mut error| {
        if let service::Error::Invalid(errors) = &mut error {
            for error in errors.0.iter_mut().filter(|error| error.field == "users") {
                if let Some((field, _)) = mapped.iter().find(|(_, quoted)| error.message.contains(quoted)) {
                    error.field.clone_from(field);
                }
            }
        }
        error
    })?;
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
