//! Ends a break-glass session early.

use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::RevokeBody;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{AppError, form};

/// Ends the viewer's own session, or any session if they have the `break_glass.revoke` permission. If approvals would
/// expire with the session and `confirmed` isn't `"true"`, redirects to a confirmation instead.
#[server(endpoint = "break-glass/revoke")]
pub async fn revoke_session(
    session: BreakGlassSessionId,
    #[server(default)] reason: String,
    #[server(default)] confirmed: String,
) -> Result<(), AppError> {
    let (system, caller) = (system()?, caller().await?);
    if confirmed != "true"
        && !service::break_glass::requests_expiring_on_end(&system, &caller, session).await?.is_empty()
    {
        form::redirect_with_notice(&format!("{}?end=ask", super::session_url(session)), "");
        return Ok(());
    }
    let body = RevokeBody { reason };
    service::break_glass::revoke(&system, &caller, session, &body).await?;
    form::redirect_with_notice(&super::session_url(session), t!(break_glass_session.ended));
    Ok(())
}
