//! Server functions that issue, rotate and revoke API tokens.

use governance::ids::TokenId;
use governance::wire::directory::{RotateTokenBody, TokenBody};
use leptos::prelude::*;
use service::Idempotency;

use crate::session::{caller, system};
use crate::{Refused, form, page};

const PAGE: &str = "/settings/tokens";

/// Returns `back`, which a service account's page sets to its own path, or else the token list.
fn page_after(back: &str) -> &str {
    if back.is_empty() { PAGE } else { page::local(back) }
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
) -> Result<(), Refused> {
    let (system, caller) = (system()?, caller().await?);
    let body = TokenBody { name, scopes, expires_in_days: form::number(&expires_in_days, 0) };
    let key = Idempotency::of_form(&once, "tokens", &body)?;
    match service::tokens::issue(&system, &caller, body, key.as_ref()).await {
        Ok(issued) => {
            let notice = t!(tokens.created, name = issued.token.name);
            form::done_with_secret(PAGE, &notice, issued.secret);
        }
        Err(error) => {
            form::made_before(&system, &caller, key.as_ref(), error).await?;
            form::done(PAGE, "");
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
) -> Result<(), Refused> {
    let (system, caller) = (system()?, caller().await?);
    let body = RotateTokenBody {
        keep_previous_hours: form::number(&keep_previous_hours, u32::MAX),
        expires_in_days: form::number(&expires_in_days, 0),
    };
    let key = Idempotency::of_form(&once, &format!("secret of token {id}"), &body)?;
    match service::tokens::rotate(&system, &caller, id, body, key.as_ref()).await {
        Ok(rotated) => {
            let notice = t!(tokens.rotated, name = rotated.token.name);
            form::done_with_secret(page_after(&back), &notice, rotated.secret);
        }
        Err(error) => {
            form::made_before(&system, &caller, key.as_ref(), error).await?;
            form::done(page_after(&back), "");
        }
    }
    Ok(())
}

/// Revokes a token permanently.
#[server(endpoint = "tokens/revoke")]
pub async fn revoke_token(id: TokenId, #[server(default)] back: String) -> Result<(), Refused> {
    service::tokens::revoke(&system()?, &caller().await?, id).await?;
    form::done(page_after(&back), t!(tokens.was_revoked));
    Ok(())
}
