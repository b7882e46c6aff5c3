//! Re-evaluates a request against newer policy versions.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Moves a pending request to the current versions of its policies. Fails with 422 if a newer version requires a reason
/// and the request has none.
#[server(endpoint = "requests/reevaluate")]
pub async fn reevaluate_request(request: RequestId) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};

    service::requests::reevaluate(&system()?, &caller().await?, request).await?;
    form::redirect_with_notice(&super::request_url(request), t!(request.reevaluated));
    Ok(())
}
