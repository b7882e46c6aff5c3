//! Loads the approval request for a change that the viewer just submitted.

use governance::ids::RequestId;
use governance::wire::requests::RequestView;
use service::{Caller, System, requests};

use crate::{AppError, page};

/// Returns the request whose id is in `?waits=…`, or `None` without a valid id.
pub async fn load_pending_change(system: &System, caller: &Caller) -> Result<Option<RequestView>, AppError> {
    match page::query("waits").and_then(|id| id.parse::<RequestId>().ok()) {
        Some(request) => Ok(Some(requests::show(system, caller, request).await?)),
        None => Ok(None),
    }
}
