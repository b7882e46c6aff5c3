//! Asks one chosen approver to decide.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// `approver` is an ID, a name or an email address. Fails with 429 if that approver or too many others were asked recently.
#[server(endpoint = "requests/ask")]
pub async fn ask_approver(request: RequestId, #[server(default)] approver: String) -> Result<(), AppError> {
    use crate::form;
    use crate::session::{caller, system};
    let (system, caller) = (system()?, caller().await?);
    let asked = match service::requests::ask(&system, &caller, request, &approver).await {
        Err(service::Error::Refused(governance::Refusal::TooSoon(wait))) => {
            let wait = governance::timing::time::length_in_words(wait);
            return Err(AppError::new(429, t!(release.asked_recently, wait)));
        }
        result => result?,
    };
    let notice = t!(release.asked, name = asked.approver_name, number = asked.request.number);
    form::redirect_with_notice(&super::request_url(request), &notice);
    Ok(())
}
