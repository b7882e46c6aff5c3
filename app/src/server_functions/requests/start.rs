//! Starts a manual run of an approved request.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Claims an approved request for someone who runs it themselves. A double click is harmless.
#[server(endpoint = "requests/start")]
pub async fn start_run(request: RequestId) -> Result<(), AppError> {
    use crate::components::requests::hidden_chars::reveal_hidden;
    use crate::form;
    use crate::session::{caller, system};
    use governance::event::EventKind;
    use governance::wire::requests::ClaimBody;
    use governance::{Refusal, StateName};
    use service::Error;
    use service::requests::{self, ClaimCall};

    let (system, caller) = (system()?, caller().await?);
    let current = requests::show(&system, &caller, request).await?;
    let call = ClaimCall::new(ClaimBody::new(current.payload.digest), None);
    match requests::claim(&system, &caller, request, call, None).await {
        Ok(_) => {}
        Err(Error::Refused(Refusal::AlreadyClaimed)) => {
            let detail = requests::overview(&system, &caller, request).await?.detail;
            let claim = detail.timeline.iter().rfind(|event| event.kind == Some(EventKind::RequestClaimed));
            let claim = claim.ok_or(Error::Refused(Refusal::AlreadyClaimed))?;
            let is_own = claim.token.is_none() && claim.actor.as_ref().is_some_and(|actor| actor.id == caller.member.0);
            if !is_own || detail.request.state != StateName::Executing {
                let name = reveal_hidden(&claim.actor_name()).0;
                return Err(AppError::new(409, t!(request_run.already_started, name, number = current.number)));
            }
        }
        Err(error) => return Err(error.into()),
    }
    form::redirect_with_notice(&super::request_url(request), &t!(request_run.started_notice, number = current.number));
    Ok(())
}
