//! Starts a break-glass session.

use governance::wire::break_glass::{StartBody, Started};
use leptos::prelude::*;
use service::Idempotency;

use super::scope::{ScopeFields, flatten_error_fields};
use crate::session::{SecondFactorInput, confirmed_caller, system};
use crate::{AppError, form};

/// Starts a session for the viewer, or opens a request for it if it needs approval. `understood` is the checkbox that
/// acknowledges the logging and review. `once` is the form's idempotency key. `code` (a one-time code) or `passkey`
/// confirms the viewer's identity if the organization requires that.
#[server(endpoint = "break-glass/start")]
pub async fn start_session(
    #[server(default)] reason: String,
    #[server(default)] actions: Vec<String>,
    #[server(flatten)] scope: ScopeFields,
    #[server(default)] minutes: String,
    #[server(default)] tokens: Vec<String>,
    #[server(default)] understood: String,
    #[server(default)] once: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), AppError> {
    let body = StartBody {
        reason,
        actions,
        scope: scope.into(),
        // Map unparsable minutes to an invalid value, so that validation reports the field.
        minutes: minutes.trim().parse().unwrap_or(0),
        // An unparsable id becomes the nil id, which matches no token and also fails validation.
        tokens: tokens.iter().map(|id| id.parse().unwrap_or_default()).collect(),
        understood: understood == "true",
    };
    let key = Idempotency::for_form(&once, "break-glass-sessions", &body)?;
    let caller = confirmed_caller(SecondFactorInput { code: &code, passkey: &passkey }).await?;
    let started = service::break_glass::start(&system()?, &caller, &body, key.as_ref()).await;
    match started.map_err(flatten_error_fields)? {
        Started::Active { session } => {
            form::redirect_with_notice(&super::session_url(session.id), t!(break_glass_start.started));
        }
        Started::Pending { request, number } => {
            let notice = t!(break_glass_start.requested, number);
            form::redirect_with_notice(&format!("/approvals/{request}"), &notice);
        }
    }
    Ok(())
}
