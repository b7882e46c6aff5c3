//! Cancels a request.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Cancels a pending or approved request.
#[server(endpoint = "requests/cancel")]
pub async fn cancel_request(request: RequestId, #[server(default)] comment: String) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};

    let (system, caller) = (system()?, caller().await?);
    let cancelled = match service::requests::cancel(&system, &caller, request, &comment).await.map_err(AppError::from) {
        // The brief answers "not found" for a cancelled request, too.
        Err(missing) if missing.status == 404 => {
            let number = service::requests::show(&system, &caller, request).await?.number;
            return Err(AppError::new(409, t!(request.already_cancelled, number)));
        }
        cancelled => cancelled?,
    };
    form::redirect_with_notice(&super::request_url(request), &t!(request.cancelled, number = cancelled.number));
    Ok(())
}
