//! Re-evaluates a request against newer policy versions.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::Refused;

/// Moves a pending request to the current versions of its policies. Fails with 422 if a newer version requires a reason
/// and the request has none.
#[server(endpoint = "requests/reevaluate")]
pub async fn reevaluate_request(request: RequestId) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};

    service::requests::reevaluate(&system()?, &caller().await?, request).await?;
    form::done(&super::page_of(request), t!(request.reevaluated));
    Ok(())
}
