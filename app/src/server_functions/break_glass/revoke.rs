//! Ends a break-glass session early.

use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::RevokeBody;
use leptos::prelude::*;

use crate::session::{caller, system};
use crate::{Refused, form};

/// Ends the viewer's own session, or any session with `break_glass.revoke`. If approvals would expire with it and
/// `confirmed` isn't set, redirects to a confirmation instead.
#[server(endpoint = "break-glass/revoke")]
pub async fn revoke_session(
    session: BreakGlassSessionId,
    #[server(default)] reason: String,
    #[server(default)] confirmed: String,
) -> Result<(), Refused> {
    let (system, caller) = (system()?, caller().await?);
    if confirmed != "true" && !service::break_glass::lapsing(&system, &caller, session).await?.is_empty() {
        form::done(&format!("{}?end=ask", super::page_of(session)), "");
        return Ok(());
    }
    let body = RevokeBody { reason };
    service::break_glass::revoke(&system, &caller, session, &body).await?;
    form::done(&super::page_of(session), t!(break_glass_session.ended));
    Ok(())
}
