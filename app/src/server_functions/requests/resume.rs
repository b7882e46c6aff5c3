//! Resumes a blocked execution.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::Refused;

/// Makes Countersign try again to claim an approved request for its executor, after the claim was blocked.
#[server(endpoint = "requests/resume")]
pub async fn resume_execution(request: RequestId) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};

    let seen = service::requests::resume(&system()?, &caller().await?, request).await?;
    form::done(&super::page_of(request), &t!(request_run.resending_notice, number = seen.number));
    Ok(())
}
