//! Retracts an approval.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::Refused;

/// Retracts the viewer's approval while the request is pending.
#[server(endpoint = "requests/retract")]
pub async fn retract_approval(request: RequestId) -> Result<(), Refused> {
    use crate::form;
    use crate::session::{caller, system};

    let seen = service::requests::retract(&system()?, &caller().await?, request).await?;
    form::done(&super::page_of(request), &t!(decision.retracted, number = seen.number));
    Ok(())
}
