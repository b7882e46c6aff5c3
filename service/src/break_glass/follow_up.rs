//! Marks a follow-up from a break-glass review as done.

use super::{reject_api_token, session_view};
use crate::store::break_glass;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::ids::FollowUpId;
use governance::wire::break_glass::SessionView;

/// Marks a follow-up as done, and returns its session. The caller must own the follow-up or have `break_glass.review`.
///
/// Fails with [`governance::Refusal::FollowUpDone`] if it's already done.
#[operation]
pub async fn finish_follow_up(system: &System, caller: &Caller, id: FollowUpId) -> Result<SessionView, Error> {
    reject_api_token(caller)?;
    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let follow_up = break_glass::find_follow_up(&tx, organization, id).await?;
    let (stored, mut follow_up) = follow_up.ok_or(Error::NotFound(t!(errors.follow_up)))?;
    let session = stored.session.id;
    let at = facts.sessions.effective_now(system.now());
    let step = stored.session.follow_up_done(&mut follow_up, caller.member, &facts.roster, at)?;
    break_glass::mark_follow_up_done(&tx, organization, &step, &follow_up).await?;
    let stored = break_glass::read(&tx, organization, session).await?;
    let response = session_view(&tx, system, caller, stored, &facts).await?;
    tx.commit().await?;
    Ok(response)
}
