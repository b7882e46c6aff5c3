//! Records what ran while Countersign was unavailable.

use governance::wire::break_glass::RecordBody;
use leptos::prelude::*;
use service::Idempotency;

use super::scope::{ScopeFields, flatten_error_fields};
use crate::session::{caller, system};
use crate::{AppError, form};

#[server(endpoint = "break-glass/record")]
pub async fn record_session(
    #[server(default)] reason: String,
    #[server(default)] actions: Vec<String>,
    #[server(flatten)] scope: ScopeFields,
    #[server(default)] from: String,
    #[server(default)] until: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let body = RecordBody { reason, actions, scope: scope.into(), from, until };
    let key = Idempotency::for_form(&once, "break-glass-records", &body)?;
    let recorded = service::break_glass::record_later(&system()?, &caller().await?, &body, key.as_ref()).await;
    let session = recorded.map_err(flatten_error_fields)?;
    form::redirect_with_notice(&super::session_url(session.id), t!(break_glass_record.recorded));
    Ok(())
}
