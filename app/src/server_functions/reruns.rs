//! Server functions for the tokens with which Countersign re-runs jobs.

use leptos::prelude::*;
use service::reruns;

use crate::session::{caller, system};
use crate::{AppError, form};

pub(crate) const PAGE_URL: &str = "/settings/service-accounts/reruns";

/// The field is named as a secret, so that a refused form doesn't keep it in the session.
#[server(endpoint = "service-accounts/save-host-token")]
pub async fn save_code_host_token(issuer: String, #[server(default)] secret: String) -> Result<(), AppError> {
    reruns::save_token(&system()?, &caller().await?, &issuer, &secret.into()).await?;
    form::redirect_with_notice(PAGE_URL, t!(reruns.saved));
    Ok(())
}

#[server(endpoint = "service-accounts/remove-host-token")]
pub async fn remove_code_host_token(issuer: String) -> Result<(), AppError> {
    reruns::remove_token(&system()?, &caller().await?, &issuer).await?;
    form::redirect_with_notice(PAGE_URL, t!(reruns.removed));
    Ok(())
}
