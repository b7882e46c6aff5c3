//! Asks one chosen approver to decide.

use crate::requests::transition::{commit_with_view, record_outcome};
use crate::store::requests::nudges;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error, System};
use governance::ids::{MemberId, RequestId};
use governance::organization::people::Roster;
use governance::wire::requests::RequestView;

#[derive(Debug)]
pub struct Asked {
    pub request: RequestView,
    pub approver_name: String,
}

/// Notifies a member whose approval a pending request needs. `approver` is an ID, an email address or a name. Needs
/// `requests.manage`, unless it's the caller's own request. Not available to tokens.
///
/// Fails if that member's approval wouldn't help, or if they or too many others were asked recently.
#[operation]
pub async fn ask(system: &System, caller: &Caller, id: RequestId, approver: &str) -> Result<Asked, Error> {
    caller.require_in_person(t!(errors.nudge))?;
    let (tx, now) = (system.store.write_as(caller).await?, system.now());
    let current = RequestWithFacts::load(&tx, caller.reader(), id, now).await?;
    let approver = find_approver(&current.facts.roster, approver)?;
    let approver_name = current.facts.roster.member_name(approver).to_owned();

    let earlier = nudges::list(&tx, id).await?;
    let outcome = current.loaded.request.clone().ask(&current.facts, caller.member, approver, &earlier, now)?;
    let done = record_outcome(&tx, system, current, &outcome).await?;
    Ok(Asked { request: commit_with_view(tx, system, caller, done).await?, approver_name })
}

/// An unknown ID is left to the rules, which refuse it like any member who can't help.
fn find_approver(roster: &Roster, text: &str) -> Result<MemberId, Error> {
    let found = roster.find_member(text).map(|member| member.id).or_else(|| text.parse().ok());
    found.ok_or_else(|| Error::field("approver", roster.member_lookup_error(text)))
}
