//! Retracts an approval.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Retracts the viewer's approval while the request is pending.
#[server(endpoint = "requests/retract")]
pub async fn retract_approval(request: RequestId) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};

    let (system, caller) = (system()?, caller().await?);
    let updated = service::requests::retract(&system, &caller, request).await?;
    // The review can have been all that let the viewer read a private request.
    let page = match service::requests::show(&system, &caller, request).await {
        Err(service::Error::Refused(_)) => "/approvals".to_owned(),
        _ => super::request_url(request),
    };
    form::redirect_with_notice(&page, &t!(decision.retracted, number = updated.number));
    Ok(())
}
