//! Letting someone else approve for a while.

use chrono::NaiveDate;
use governance::FieldErrors;
use governance::ids::{DelegationId, MemberId};
use governance::wire::delegations::DelegationBody;
use leptos::prelude::*;
use service::{Error, Idempotency, delegations};

use crate::session::{caller, system};
use crate::{Refused, form};

/// Lets a member approve for the reader on these days.
///
/// # Errors
/// 422 with the fields `delegate`, `firstDay`, `lastDay`, `note`.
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
) -> Result<(), Refused> {
    let mut errors = FieldErrors::default();
    if delegate.trim().is_empty() {
        errors.add("delegate", t!(delegation.delegate_missing));
    }
    let mut day = |field: &str, text: &str| {
        text.trim().parse().unwrap_or_else(|_| {
            errors.add(field, t!(delegation.day_missing));
            NaiveDate::MIN
        })
    };
    let (first_day, last_day) = (day("firstDay", &first_day), day("lastDay", &last_day));
    if !errors.is_empty() {
        return Err(Error::Invalid(errors).into());
    }
    let body = DelegationBody { delegate, first_day, last_day, note };
    let key = Idempotency::of_form(&once, "delegations", &body)?;
    let made = delegations::create(&system()?, &caller().await?, body, key.as_ref()).await?;
    form::done("/account#delegation", &t!(delegation.added, delegate = made.delegate.name, days = made.days()));
    Ok(())
}

/// Ends a delegation. Leads back to the page of `member`, or to the reader's account.
///
/// # Errors
/// 404, also for one that has ended; 403 for others than the two people, without `members.manage`.
#[server(endpoint = "delegations/end")]
pub async fn end_delegation(id: DelegationId, #[server(default)] member: Option<MemberId>) -> Result<(), Refused> {
    delegations::end(&system()?, &caller().await?, id).await?;
    let page = member.map_or_else(|| "/account#delegation".to_owned(), |member| format!("/settings/members/{member}"));
    form::done(&page, t!(delegation.ended));
    Ok(())
}
