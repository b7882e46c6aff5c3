//! How mail stands.

use leptos::prelude::*;
use uuid::Uuid;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Where it is looked at.
const PAGE: &str = "/settings/email";

/// Puts a test on its way to the reader.
///
/// # Errors
/// 409 where no mail server is configured; 403 without `organization.manage`.
#[server(endpoint = "email/test")]
pub async fn test_mail() -> Result<(), Refused> {
    service::mail::test(&system()?, &caller().await?).await?;
    let notice = t!(email.test_sent);
    form::done(PAGE, notice);
    Ok(())
}

/// Sends one mail that was given up again, or without `id` all of them.
///
/// # Errors
/// 404; 409 where no mail server is configured; 403 without `organization.manage`.
#[server(endpoint = "email/retry")]
pub async fn retry_mails(#[server(default)] id: Option<Uuid>) -> Result<(), Refused> {
    let retried = service::mail::retry(&system()?, &caller().await?, id).await?;
    let notice = match retried {
        0 => t!(email.nothing_to_retry).to_owned(),
        many => t!(email.retried, count = many),
    };
    form::done(PAGE, &notice);
    Ok(())
}
