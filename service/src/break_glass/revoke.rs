//! Ends a break-glass session early.

use super::ending::end_session;
use super::{reject_api_token, session_view};
use crate::store::break_glass;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::{RevokeBody, SessionView};
use governance::wire::requests::check_text;

/// Ends the caller's own session, or anyone's with `break_glass.revoke`. Unclaimed requests that the session approved
/// expire, and running requests can finish.
///
/// Fails with [`governance::Refusal::SessionOver`] if the session has already ended.
#[operation]
pub async fn revoke(
    system: &System,
    caller: &Caller,
    id: BreakGlassSessionId,
    body: &RevokeBody,
) -> Result<SessionView, Error> {
    reject_api_token(caller)?;
    let reason = check_text("reason", &body.reason)?;
    let now = system.now();
    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let session = break_glass::read(&tx, organization, id).await?.session;
    let at = facts.sessions.effective_now(now);
    let step = session.revoke(caller.member, &reason, &facts, at)?;
    end_session(&tx, organization, &step, &facts, now).await?;
    let facts = facts::load(&tx, organization).await?;
    let stored = break_glass::read(&tx, organization, id).await?;
    let response = session_view(&tx, system, caller, stored, &facts).await?;
    tx.commit().await?;
    Ok(response)
}
