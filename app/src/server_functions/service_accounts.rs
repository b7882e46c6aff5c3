//! Server functions for service accounts, their API tokens and their trusted pipelines.

use governance::ids::MemberId;
use governance::pipelines::{NewPipelineBody, PipelineTrustBody};
use governance::wire::service_accounts::{AccountTokenBody, ServiceAccountBody};
use governance::{CodeHost, names};
use leptos::prelude::*;
use service::service_accounts::code_host_ids;
use service::{Idempotency, resource_access, service_accounts};
use uuid::Uuid;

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
    #[server(default)] access: Vec<String>,
    #[server(default)]
    #[server(rename = "access.more")]
    more_access: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let (system, caller, access) = (system()?, caller().await?, append_names(access, &more_access));
    let restricted = resource_access::restricted(&system, &caller).await?;
    let find = |text: &String| match restricted.iter().find(|(name, _)| names::same(name, text)) {
        Some((_, resource)) => Ok(*resource),
        None => Err(AppError::invalid().field("access", t!(grants.unknown, text))),
    };
    let resources = access.iter().map(find).collect::<Result<Vec<_>, _>>()?;
    let body = ServiceAccountBody { name, team: Some(team), scopes, active: true };
    let key = Idempotency::for_form(&once, "service accounts", &(&body, &access))?;
    let account = service_accounts::create_with_access(&system, &caller, body, &resources, key.as_ref()).await?;
    form::redirect_with_notice(&service_account_url(account.id), &t!(service_accounts.created, name = account.name));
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
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let mut body = PipelineTrustBody::from(NewPipelineBody {
        host,
        issuer: Some(issuer),
        repository,
        branch: Some(branch),
        environment: Some(environment),
        allow_outside_events: Some(allow_outside_events),
    });
    body.allow_merge_queue = allow_merge_queue;
    let key = Idempotency::for_form(&once, &format!("pipelines of service account {id}"), &body)?;
    let token = service_accounts::add_trust(&system()?, &caller().await?, id, body, key.as_ref()).await?;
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
