//! Reviews break-glass sessions that have ended.

use super::{reject_api_token, session_view};
use crate::store::organization::facts;
use crate::store::{Tx, break_glass};
use crate::{Caller, Error, System};
use governance::break_glass::{FollowUp, Session, SessionReviewReport};
use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::{ReviewBody, SessionView};
use governance::wire::requests::check_text;
use governance::{Facts, FieldErrors};

const MAX_FOLLOW_UPS: usize = 20;

/// Submits the review of an ended session. The caller needs `break_glass.review`, and can't be the session's holder
/// or the requester of a request that it bypassed.
///
/// Fails with [`governance::Refusal::OwnSession`], [`governance::Refusal::SessionRuns`] or
/// [`governance::Refusal::AlreadyReviewed`] if the caller can't review the session.
#[operation]
pub async fn review(
    system: &System,
    caller: &Caller,
    id: BreakGlassSessionId,
    body: &ReviewBody,
) -> Result<SessionView, Error> {
    reject_api_token(caller)?;
    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let stored = break_glass::read(&tx, organization, id).await?;
    let at = facts.sessions.effective_now(system.now());
    let reviewed = stored.review.is_some();
    stored.session.check_can_review(caller.member, reviewed, &facts.roster, at)?;
    check_uninvolved(&tx, caller, id, &facts).await?;
    let account = validate_review(system, body, &facts)?;
    let step = stored.session.review(caller.member, &account, reviewed, &facts.roster, at)?;
    break_glass::end_if_due(&tx, organization, &step.session, &facts, at).await?;
    break_glass::insert_review(&tx, organization, &step, caller.member, &account, at).await?;
    let stored = break_glass::read(&tx, organization, id).await?;
    let response = session_view(&tx, system, caller, stored, &facts).await?;
    tx.commit().await?;
    Ok(response)
}

/// Validates a draft review without saving it. Fails with the same errors as [`review`].
#[operation]
pub async fn check_review(
    system: &System,
    caller: &Caller,
    id: BreakGlassSessionId,
    body: &ReviewBody,
) -> Result<(), Error> {
    reject_api_token(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let stored = break_glass::read(&tx, caller.organization, id).await?;
    let at = facts.sessions.effective_now(system.now());
    stored.session.check_can_review(caller.member, stored.review.is_some(), &facts.roster, at)?;
    check_uninvolved(&tx, caller, id, &facts).await?;
    validate_review(system, body, &facts)?;
    Ok(())
}

async fn check_uninvolved(tx: &Tx, caller: &Caller, id: BreakGlassSessionId, facts: &Facts) -> Result<(), Error> {
    let requesters = break_glass::bypassed_requesters(tx, [id]).await?.remove(&id).unwrap_or_default();
    if Session::involves(caller.member, &requesters, &facts.roster) {
        return Err(Error::Conflict(t!(break_glass.own_request).to_owned()));
    }
    Ok(())
}

fn validate_review(system: &System, body: &ReviewBody, facts: &Facts) -> Result<SessionReviewReport, FieldErrors> {
    let mut errors = FieldErrors::default();
    let account = check_text("account", &body.account).unwrap_or_else(|invalid| {
        errors.0.extend(invalid.0);
        String::new()
    });
    if errors.is_empty() && account.is_empty() {
        errors.add("account", t!(break_glass.account_missing));
    }
    if body.follow_ups.len() > MAX_FOLLOW_UPS {
        errors.add("followUps", t!(errors.at_most, most = MAX_FOLLOW_UPS));
    }
    let mut follow_ups = Vec::new();
    for (number, item) in body.follow_ups.iter().take(MAX_FOLLOW_UPS).enumerate() {
        let field = |name: &str| format!("followUps[{number}].{name}");
        let what = governance::support::fields::required_line(&mut errors, &field("what"), &item.what, 200);
        if let Err(invalid) = FollowUp::validate_due_date(item.due, facts.settings.timezone, system.now()) {
            errors.add(field("due"), invalid);
        }
        let owner = facts.roster.find_member(&item.owner).filter(|member| member.active).map(|member| member.id);
        match owner {
            Some(owner) => {
                follow_ups.push(FollowUp { id: system.new_id(), what, owner, due: item.due, done: None });
            }
            None if item.owner.trim().is_empty() => errors.add(field("owner"), t!(break_glass.owner_missing)),
            None if facts.roster.is_ambiguous_member(&item.owner) => {
                errors.add(field("owner"), facts.roster.member_lookup_error(&item.owner))
            }
            None => errors.add(field("owner"), t!(break_glass.owner_not_member, name = item.owner)),
        }
    }
    errors.or(SessionReviewReport { account, justified: body.justified, follow_ups })
}
