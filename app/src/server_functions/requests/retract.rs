//! Retracts an approval.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Retracts the viewer's approval while the request is pending.
#[server(endpoint = "requests/retract")]
pub async fn retract_approval(request: RequestId) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};

    let updated = service::requests::retract(&system()?, &caller().await?, request).await?;
    form::redirect_with_notice(&super::request_url(request), &t!(decision.retracted, number = updated.number));
    Ok(())
}
