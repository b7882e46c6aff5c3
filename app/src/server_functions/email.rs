//! Server functions that send a test email and retry failed emails.

use leptos::prelude::*;
use uuid::Uuid;

use crate::session::{caller, system};
use crate::{AppError, form};

const EMAIL_SETTINGS_URL: &str = "/settings/email";

/// Queues a test email to the viewer.
#[server(endpoint = "email/test")]
pub async fn test_mail() -> Result<(), AppError> {
    service::mail::test(&system()?, &caller().await?).await?;
    let notice = t!(email.test_sent);
    form::redirect_with_notice(EMAIL_SETTINGS_URL, notice);
    Ok(())
}

/// Retries the failed email `id`, or all failed emails if `id` is `None`.
#[server(endpoint = "email/retry")]
pub async fn retry_mails(#[server(default)] id: Option<Uuid>) -> Result<(), AppError> {
    let retried = service::mail::retry(&system()?, &caller().await?, id).await?;
    let notice = match retried {
        0 => t!(email.nothing_to_retry).to_owned(),
        many => t!(email.retried, count = many),
    };
    form::redirect_with_notice(EMAIL_SETTINGS_URL, &notice);
    Ok(())
}
