//! Resumes a blocked execution.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Makes Countersign try again to claim an approved request for its executor, after the claim was blocked.
#[server(endpoint = "requests/resume")]
pub async fn resume_execution(request: RequestId) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};

    let updated = service::requests::resume(&system()?, &caller().await?, request).await?;
    form::redirect_with_notice(
        &super::request_url(request),
        &t!(request_run.resending_notice, number = updated.number),
    );
    Ok(())
}
