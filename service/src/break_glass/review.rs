//! Reviews break-glass sessions that have ended.

use super::{in_person, view};
use crate::store::{break_glass, facts};
use crate::{Caller, Error, System};
use governance::break_glass::{Account, FollowUp};
use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::{ReviewBody, SessionView};
use governance::wire::requests::check_text;
use governance::{Facts, FieldErrors};

const MOST: usize = 20;

/// Submits the review of an ended session. The caller needs `break_glass.review`, and can't be the session's holder.
///
/// Fails with [`governance::Refusal::OwnSession`], [`governance::Refusal::SessionRuns`] or
/// [`governance::Refusal::AlreadyReviewed`] if the caller can't review the session.
#[tracing::instrument(skip_all)]
pub async fn review(
    system: &System,
    caller: &Caller,
    id: BreakGlassSessionId,
    body: &ReviewBody,
) -> Result<SessionView, Error> {
    in_person(caller)?;
    let organization = caller.organization;
    let tx = system.store.write_as(caller).await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let kept = break_glass::read(&tx, organization, id).await?;
    let at = facts.sessions.instant(system.now());
    let reviewed = kept.reviewed.is_some();
    kept.session.reviewable(caller.member, reviewed, &facts.roster, at)?;
    let account = check(system, body, &facts)?;
    let step = kept.session.review(caller.member, &account, reviewed, &facts.roster, at)?;
    break_glass::end_if_due(&tx, organization, &step.session, &facts, at).await?;
    break_glass::review(&tx, organization, &step, caller.member, &account, at).await?;
    let kept = break_glass::read(&tx, organization, id).await?;
    let seen = view(&tx, system, caller, kept, &facts).await?;
    tx.commit().await?;
    Ok(seen)
}

/// Validates a draft review without saving it. Fails with the same errors as [`review`].
#[tracing::instrument(skip_all)]
pub async fn check_review(
    system: &System,
    caller: &Caller,
    id: BreakGlassSessionId,
    body: &ReviewBody,
) -> Result<(), Error> {
    in_person(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let kept = break_glass::read(&tx, caller.organization, id).await?;
    let at = facts.sessions.instant(system.now());
    kept.session.reviewable(caller.member, kept.reviewed.is_some(), &facts.roster, at)?;
    check(system, body, &facts)?;
    Ok(())
}

fn check(system: &System, body: &ReviewBody, facts: &Facts) -> Result<Account, FieldErrors> {
    let mut errors = FieldErrors::default();
    let account = check_text("account", &body.account).unwrap_or_else(|wrong| {
        errors.0.extend(wrong.0);
        String::new()
    });
    if errors.is_empty() && account.is_empty() {
        errors.add("account", t!(break_glass.account_missing));
    }
    if body.follow_ups.len() > MOST {
        errors.add("followUps", t!(errors.at_most, most = MOST));
    }
    let mut follow_ups = Vec::new();
    for (number, asked) in body.follow_ups.iter().take(MOST).enumerate() {
        let field = |name: &str| format!("followUps[{number}].{name}");
        let what = governance::fields::required_line(&mut errors, &field("what"), &asked.what, 200);
        if let Err(wrong) = FollowUp::due_ahead(asked.due, facts.settings.timezone, system.now()) {
            errors.add(field("due"), wrong);
        }
        let owner = facts.roster.find_member(&asked.owner).filter(|member| member.active).map(|member| member.id);
        match owner {
            Some(owner) => {
                follow_ups.push(FollowUp { id: system.new_id(), what, owner, due: asked.due, done: None });
            }
            None if asked.owner.trim().is_empty() => errors.add(field("owner"), t!(break_glass.owner_missing)),
            None if facts.roster.names_several(&asked.owner) => {
                errors.add(field("owner"), facts.roster.no_member(&asked.owner))
            }
            None => errors.add(field("owner"), t!(break_glass.owner_not_member, name = asked.owner)),
        }
    }
    errors.or(Account { account, justified: body.justified, follow_ups })
}
