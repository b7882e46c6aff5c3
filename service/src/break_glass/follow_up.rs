//! Marks a follow-up from a break-glass review as done.

use super::{in_person, view};
use crate::store::{break_glass, facts};
use crate::{Caller, Error, System};
use governance::ids::FollowUpId;
use governance::wire::break_glass::SessionView;

/// Marks a follow-up as done, and returns its session. The caller must own the follow-up or have `break_glass.review`.
///
/// Fails with [`governance::Refusal::FollowUpDone`] if it's already done.
#[tracing::instrument(skip_all)]
pub async fn finish_follow_up(system: &System, caller: &Caller, id: FollowUpId) -> Result<SessionView, Error> {
    in_person(caller)?;
    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let found = break_glass::by_follow_up(&tx, organization, id).await?;
    let (kept, mut found) = found.ok_or(Error::NotFound(t!(errors.follow_up)))?;
    let session = kept.session.id;
    let at = facts.sessions.instant(system.now());
    let step = kept.session.follow_up_done(&mut found, caller.member, &facts.roster, at)?;
    break_glass::follow_up_done(&tx, organization, &step, &found).await?;
    let kept = break_glass::read(&tx, organization, session).await?;
    let seen = view(&tx, system, caller, kept, &facts).await?;
    tx.commit().await?;
    Ok(seen)
}
