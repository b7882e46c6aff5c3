//! Verifies the audit log on demand.

use governance::wire::audit::VerificationStatus;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Verifies the audit log now, and redirects to the audit page.
#[server(endpoint = "audit/verify")]
pub async fn verify_log() -> Result<(), AppError> {
    let verification = service::audit::verify(&system()?, &caller().await?).await?;
    let notice = match verification.status {
        VerificationStatus::Broken => String::new(),
        VerificationStatus::Intact | VerificationStatus::Unverified => verification.summary(),
    };
    form::redirect_with_notice("/audit", &notice);
    Ok(())
}
