//! Server functions for delegations, which let another member approve on someone's behalf for a while.

use chrono::NaiveDate;
use governance::FieldErrors;
use governance::ids::{DelegationId, MemberId};
use governance::wire::delegations::DelegationBody;
use leptos::prelude::*;
use service::{Error, Idempotency, delegations};

use crate::session::{caller, system};
use crate::{AppError, form};

/// Lets `delegate` approve for the viewer from `first_day` through `last_day`. `once` is the form's idempotency key.
#[server(endpoint = "delegations/create")]
pub async fn create_delegation(
    #[server(default)] delegate: String,
    #[server(default)]
    #[server(rename = "firstDay")]
    first_day: String,
    #[server(default)]
    #[server(rename = "lastDay")]
    last_day: String,
    #[server(default)] note: String,
    #[server(default)] once: String,
) -> Result<(), AppError> {
    let mut errors = FieldErrors::default();
    if delegate.trim().is_empty() {
        errors.add("delegate", t!(delegation.delegate_missing));
    }
    let mut day = |field: &str, text: &str| {
        governance::timing::written::parse_day(text).unwrap_or_else(|| {
            errors.add(field, t!(delegation.day_missing));
            NaiveDate::MIN
        })
    };
    let (first_day, last_day) = (day("firstDay", &first_day), day("lastDay", &last_day));
    if !errors.is_empty() {
        return Err(Error::Invalid(errors).into());
    }
    let body = DelegationBody { delegate, first_day, last_day, note };
    let key = Idempotency::for_form(&once, "delegations", &body)?;
    let (system, caller) = (system()?, caller().await?);
    let created = delegations::create(&system, &caller, body, key.as_ref()).await?;
    let notice =
        match delegations::effective_delegators(&system, &caller, std::slice::from_ref(&created)).await?.is_empty() {
            true => t!(delegation.added_without_effect).to_owned(),
            false => t!(delegation.added, delegate = created.delegate.name, days = created.days()),
        };
    form::redirect_with_notice("/account#delegation", &notice);
    Ok(())
}

/// Ends a delegation, and redirects to the page of `member` or else to the viewer's account. Anyone other than the
/// delegator and the delegate needs `members.manage`.
#[server(endpoint = "delegations/end")]
pub async fn end_delegation(id: DelegationId, #[server(default)] member: Option<MemberId>) -> Result<(), AppError> {
    delegations::end(&system()?, &caller().await?, id).await?;
    let page = member.map_or_else(|| "/account#delegation".to_owned(), |member| format!("/settings/members/{member}"));
    form::redirect_with_notice(&page, t!(delegation.ended));
    Ok(())
}
