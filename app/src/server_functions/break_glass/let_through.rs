//! Uses break-glass on a request that waits.

use governance::ids::RequestId;
use leptos::prelude::*;

use crate::AppError;

/// Lets the request through. A form with `minutes` first starts a session for only its action and target, or adds
/// those to the active session.
#[server(endpoint = "break-glass/let-through")]
pub async fn let_request_through(
    request: RequestId,
    #[server(default)] reason: String,
    #[server(default)] minutes: Option<String>,
    #[server(default)] understood: String,
    #[server(default)] older: String,
    #[server(default)] code: String,
    #[server(default)] passkey: String,
) -> Result<(), AppError> {
    use governance::wire::break_glass::{LetThroughBody, StartBody};
    use service::break_glass;

    use crate::form;
    use crate::server_functions::requests::request_url;
    use crate::session::{SecondFactorInput, confirmed_caller, system};

    let (system, caller) = (system()?, confirmed_caller(SecondFactorInput { code: &code, passkey: &passkey }).await?);
    let offer = break_glass::offer(&system, &caller, request).await?;
    // The box confirms only the run that the page showed.
    let newer = offer.as_ref().and_then(|offer| offer.ran_since.as_ref());
    let body = LetThroughBody { allow_older: newer.is_some_and(|newer| newer.number.to_string() == older) };
    let start = offer.zip(minutes).map(|(offer, minutes)| StartBody {
        reason,
        minutes: minutes.trim().parse().unwrap_or(0),
        understood: understood == "true",
        ..offer.start
    });
    let done = break_glass::let_through(&system, &caller, request, body, start.as_ref()).await?;
    let notice = match done.id == request {
        true if done.via_token && done.executor.is_none() => t!(break_glass_use.done_pipeline, number = done.number),
        true => t!(break_glass_use.done, number = done.number),
        false => t!(break_glass_use.session_requested, number = done.number),
    };
    form::redirect_with_notice(&request_url(done.id), &notice);
    Ok(())
}
