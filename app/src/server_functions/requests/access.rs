//! Requests and ends access to a cluster.

use governance::Action;
use governance::ids::RequestId;
use governance::request::{ACCESS_MEDIA_TYPE, Access};
use governance::wire::requests::{OpenBody, PayloadBody, TargetBody};
use leptos::prelude::*;
use service::{Error, Idempotency, requests};

use crate::session::{caller, system};
use crate::{AppError, form};

/// `target` is a cluster's ID, which an environment's can follow after a space. `once` is the form's idempotency key.
#[server(endpoint = "requests/access")]
pub async fn request_access(
    #[server(default)] target: String,
    #[server(default)] actions: Vec<Action>,
    #[server(default)] minutes: String,
    #[server(default)] reason: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let access = Access::new(actions, form::parse_number(&minutes, 0).unwrap_or_default()).map_err(Error::Invalid)?;
    let mut ids = target.split_whitespace().map(str::to_owned);
    let target = TargetBody { cluster: ids.next(), environment: ids.next(), project: None };
    let media_type = Some(ACCESS_MEDIA_TYPE.to_owned());
    let payload = Some(PayloadBody { media_type, text: Some(access.text()), ..PayloadBody::default() });
    let action = access.main_action().to_string();
    let body =
        OpenBody { action, target, reason, payload, resubmission_of: None, triggered_by: None, ..OpenBody::default() };
    let key = Idempotency::for_form(&once, "requests", &body)?;
    let opened =
        requests::open(&system()?, &caller().await?, requests::Submission::new(body), key.as_ref()).await?.request;
    form::redirect_with_notice(&super::request_url(opened.id), &t!(access.requested, number = opened.number));
    Ok(())
}

#[server(endpoint = "requests/end-access")]
pub async fn end_access(request: RequestId) -> Result<(), AppError> {
    requests::end_access(&system()?, &caller().await?, request).await?;
    form::redirect_with_notice(&super::request_url(request), t!(access.ended));
    Ok(())
}
