//! Server functions that issue, rotate and revoke API tokens.

use governance::ids::TokenId;
use governance::wire::directory::{RotateTokenBody, TokenBody};
use leptos::prelude::*;
use service::Idempotency;

use crate::session::{caller, system};
use crate::{AppError, form, page};

const TOKENS_URL: &str = "/settings/tokens";

/// Returns the path to redirect to: `back`, which a service account's page sets to itself, or else the token list.
fn return_path(back: &str) -> &str {
    if back.is_empty() { TOKENS_URL } else { page::safe_redirect_path(back) }
}

/// Creates a token for the viewer. Its secret appears only on the next page. `once` is the form's idempotency key.
#[server(endpoint = "tokens/issue")]
pub async fn issue_token(
    #[server(default)] name: String,
    #[server(default)] scopes: Vec<String>,
    #[server(default)]
    #[server(rename = "expiresInDays")]
    expires_in_days: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let body = TokenBody { name, scopes, expires_in_days: form::parse_number(&expires_in_days, 0) };
    let key = Idempotency::for_form(&once, "tokens", &body)?;
    match service::tokens::issue(&system, &caller, body, key.as_ref()).await {
        Ok(issued) => {
            let notice = t!(tokens.created, name = issued.token.name);
            form::redirect_with_secret(TOKENS_URL, &notice, issued.secret);
        }
        Err(error) => {
            form::previously_created_id(&system, &caller, key.as_ref(), error).await?;
            form::redirect_with_notice(TOKENS_URL, "");
        }
    }
    Ok(())
}

/// Rotates a token's secret. The next page shows the new secret once. The previous secret stays valid for
/// `keep_previous_hours`. Fails with 403 for another member's token.
#[server(endpoint = "tokens/rotate")]
pub async fn rotate_token(
    id: TokenId,
    #[server(default)]
    #[server(rename = "keepPreviousHours")]
    keep_previous_hours: String,
    #[server(default)]
    #[server(rename = "expiresInDays")]
    expires_in_days: String,
    #[server(default)] back: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    let body = RotateTokenBody {
        keep_previous_hours: form::parse_number(&keep_previous_hours, u32::MAX),
        expires_in_days: form::parse_number(&expires_in_days, 0),
    };
    let key = Idempotency::for_form(&once, &format!("secret of token {id}"), &body)?;
    match service::tokens::rotate(&system, &caller, id, body, key.as_ref()).await {
        Ok(rotated) => {
            let notice = t!(tokens.rotated, name = rotated.token.name);
            form::redirect_with_secret(return_path(&back), &notice, rotated.secret);
        }
        Err(error) => {
            form::previously_created_id(&system, &caller, key.as_ref(), error).await?;
            form::redirect_with_notice(return_path(&back), "");
        }
    }
    Ok(())
}

#[server(endpoint = "tokens/revoke")]
pub async fn revoke_token(id: TokenId, #[server(default)] back: String) -> Result<(), AppError> {
    service::tokens::revoke(&system()?, &caller().await?, id).await?;
    form::redirect_with_notice(return_path(&back), t!(tokens.was_revoked));
    Ok(())
}
