//! Adds actions and targets to the viewer's break-glass session.

use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::{AdditionBody, Started};
use leptos::prelude::*;
use service::Idempotency;

use super::scope::{ScopeFields, flatten_error_fields};
use crate::session::{SecondFactorInput, confirmed_caller, system};
use crate::{AppError, form};

#[server(endpoint = "break-glass/add")]
pub async fn add_to_session(
    session: BreakGlassSessionId,
    #[server(default)] reason: String,
    #[server(default)] actions: Vec<String>,
    #[server(flatten)] scope: ScopeFields,
    #[server(default)] understood: String,
    #[server(default)] once: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), AppError> {
    let body = AdditionBody { reason, actions, scope: scope.into(), understood: understood == "true" };
    let key = Idempotency::for_form(&once, "break-glass-additions", &body)?;
    let caller = confirmed_caller(SecondFactorInput { code: &code, passkey: &passkey }).await?;
    let added = service::break_glass::add_to_session(&system()?, &caller, session, &body, key.as_ref()).await;
    match added.map_err(flatten_error_fields)? {
        Started::Active { .. } => form::redirect_with_notice(&super::session_url(session), t!(break_glass_add.added)),
        Started::Pending { request, number } => {
            form::redirect_with_notice(&format!("/approvals/{request}"), &t!(break_glass_add.requested, number));
        }
    }
    Ok(())
}
