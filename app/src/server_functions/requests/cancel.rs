//! Cancels a request.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Cancels a pending or approved request.
#[server(endpoint = "requests/cancel")]
pub async fn cancel_request(request: RequestId, #[server(default)] comment: String) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};

    let cancelled = service::requests::cancel(&system()?, &caller().await?, request, &comment).await?;
    form::redirect_with_notice(&super::request_url(request), &t!(request.cancelled, number = cancelled.number));
    Ok(())
}
