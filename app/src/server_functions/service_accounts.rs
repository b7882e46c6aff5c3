//! Server functions for service accounts, their API tokens and their trusted pipelines.

use governance::CodeHost;
use governance::delivery::pipelines::TrustedPipelineBody;
use governance::ids::MemberId;
use governance::payloads::payload::Digest;
use governance::wire::directory::TokenScope;
use governance::wire::service_accounts::{AccountTokenBody, ServiceAccountBody};
use leptos::prelude::*;
use service::service_accounts::code_host_ids;
use service::{Idempotency, resource_access, service_accounts};
use std::collections::BTreeSet;
use uuid::Uuid;

use crate::components::settings::AccountAccess;
use crate::server_functions::policies::form::append_names;
use crate::session::{caller, system};
use crate::{AppError, form};

fn service_account_url(id: impl std::fmt::Display) -> String {
    format!("/settings/service-accounts/{id}")
}

/// Creates a service account. The viewer must have every permission that its scopes allow. `once` is the form's
/// idempotency key.
#[server(endpoint = "service-accounts/create")]
pub async fn create_service_account(
    #[server(default)] name: String,
    #[server(default)] team: String,
    #[server(default)] scopes: Vec<String>,
    #[server(default)] groups: Vec<String>,
    #[server(default)] access: Vec<String>,
    #[server(default)]
    #[server(rename = "access.more")]
    more_access: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let system = system()?;
    let caller = caller().await?;
    let access = append_names(access, &more_access);
    let restricted = AccountAccess::load(&system, &caller, None).await?;
    // The team's projects are preset, and a grant would let an account that only reads see their private requests.
    let can_request = scopes.iter().any(|scope| scope == TokenScope::RequestsOpen.key());
    let preset_team = if can_request { team.parse().ok() } else { None };
    let resources = Vec::from_iter(restricted.parse(&groups, &access, preset_team)?);
    let body = ServiceAccountBody { name, team: Some(team), scopes, active: true };
    let key = Idempotency::for_form(&once, "service accounts", &(&body, &groups, &access))?;
    let account = service_accounts::create(&system, &caller, body, &resources, key.as_ref()).await?;
    form::redirect_with_notice(&service_account_url(account.id), &t!(service_accounts.created, name = account.name));
    Ok(())
}

/// Sets the restricted projects and clusters in which a service account can request. `shown` has those that the form
/// listed as granted. If the account loses one where it recently requested,
/// fails with 409 and the impact, unless `confirmed` is that impact's digest.
#[server(endpoint = "service-accounts/set-access")]
pub async fn set_account_access(
    id: MemberId,
    #[server(default)] groups: Vec<String>,
    #[server(default)] access: Vec<String>,
    #[server(default)]
    #[server(rename = "access.more")]
    more_access: String,
    #[server(default)] shown: Vec<Uuid>,
    #[server(default)] confirmed: Option<Digest>,
) -> Result<(), AppError> {
    let system = system()?;
    let caller = caller().await?;
    let team = service_accounts::show(&system, &caller, id).await?.team.map(|team| team.id.into());
    let current = AccountAccess::load(&system, &caller, Some(id)).await?;
    let chosen = current.parse(&groups, &append_names(access, &more_access), team)?;
    let shown = BTreeSet::from_iter(shown);
    let granted = current.granted().map(|one| one.resource);
    let change = resource_access::AccountAccessChange {
        add: chosen.iter().copied().filter(|one| !shown.contains(&one.id())).collect(),
        remove: granted.filter(|one| shown.contains(&one.id()) && !chosen.contains(one)).collect(),
        confirmed,
    };
    resource_access::set_for_account(&system, &caller, id, &change).await?;
    form::redirect_with_notice(&service_account_url(id), t!(grants.saved));
    Ok(())
}

/// Updates a service account. The changes also apply to its tokens.
#[server(endpoint = "service-accounts/update")]
pub async fn update_service_account(
    id: MemberId,
    #[server(default)] name: String,
    #[server(default)] team: String,
    #[server(default)] scopes: Vec<String>,
    #[server(default)] active: bool,
) -> Result<(), AppError> {
    let body = ServiceAccountBody { name, team: Some(team), scopes, active };
    let account = service_accounts::change(&system()?, &caller().await?, id, &body).await?;
    form::redirect_with_notice(&service_account_url(id), &t!(service_accounts.saved, name = account.name));
    Ok(())
}

/// Adds a trusted pipeline, whose jobs can then act as the service account.
#[server(endpoint = "service-accounts/trust-pipeline")]
pub async fn trust_pipeline(
    id: MemberId,
    host: CodeHost,
    #[server(default)] repository: String,
    #[server(default)] branch: String,
    #[server(default)] environment: String,
    #[server(default)] issuer: String,
    #[server(default)]
    #[server(rename = "allowOutsideEvents")]
    allow_outside_events: bool,
    #[server(default)]
    #[server(rename = "allowMergeQueue")]
    allow_merge_queue: bool,
    #[server(default)] bots: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = TrustedPipelineBody {
        host,
        issuer: Some(issuer),
        repository,
        branch: Some(branch),
        environment: Some(environment),
        allow_outside_events: Some(allow_outside_events),
        allow_merge_queue,
        bots: append_names(Vec::new(), &bots),
    };
    let key = Idempotency::for_form(&once, &format!("pipelines of service account {id}"), &body)?;
    let token = service_accounts::trust(&system()?, &caller().await?, id, body, key.as_ref()).await?;
    form::redirect_with_notice(
        &format!("{}/pipelines/{}", service_account_url(id), token.id),
        &t!(service_accounts.trusted, account = token.owner.name, pipeline = token.name),
    );
    Ok(())
}

/// Deletes the id that a GitHub or GitLab name is pinned to against takeovers. The next job with that name pins its id.
#[server(endpoint = "service-accounts/reset-id")]
pub async fn reset_code_host_id(id: Uuid) -> Result<(), AppError> {
    let old = code_host_ids::reset(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice("/settings/service-accounts/ids", &t!(service_accounts.id_was_reset, name = old.name));
    Ok(())
}

/// Creates an API token for a service account. The next page shows its secret once.
#[server(endpoint = "service-accounts/issue-token")]
pub async fn issue_account_token(
    id: MemberId,
    #[server(default)] name: String,
    #[server(default)]
    #[server(rename = "expiresInDays")]
    expires_in_days: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let body = AccountTokenBody { name, expires_in_days: form::parse_number(&expires_in_days, 0) };
    let key = Idempotency::for_form(&once, &format!("tokens of service account {id}"), &body)?;
    match service_accounts::issue(&system, &caller, id, body, key.as_ref()).await {
        Ok(issued) => {
            let notice = t!(tokens.created, name = issued.token.name);
            form::redirect_with_secret(&service_account_url(id), &notice, issued.secret);
        }
        Err(error) => {
            form::previously_created_id(&system, &caller, key.as_ref(), error).await?;
            form::redirect_with_notice(&service_account_url(id), "");
        }
    }
    Ok(())
}
