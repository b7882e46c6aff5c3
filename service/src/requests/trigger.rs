//! Determines the requester of a request. A pipeline requests on behalf of the member who started its job, not the
//! owner of its API token, so that no one can start a pipeline and approve its request.

use crate::{Caller, Error};
use governance::event::TriggerRef;
use governance::fields::required_line;
use governance::ids::MemberId;
use governance::{FieldErrors, Member, Roster};

/// The member who counts as the requester, and the member whose token opened the request.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Trigger {
    pub requester: MemberId,
    /// The owner of the API token, if the member who started the job is known.
    pub opened_by: Option<MemberId>,
    /// The person who started the job, for the audit event. `None` if that is the token's owner.
    pub triggered_by: Option<TriggerRef>,
}

impl Trigger {
    /// Validates the `triggeredBy` name that the caller reports, if any. Only tokens can report one.
    pub fn check(errors: &mut FieldErrors, caller: &Caller, told: Option<&str>) -> Option<String> {
        let told = told.map(str::trim).filter(|told| !told.is_empty())?;
        if caller.token.is_none() {
            errors.add("triggeredBy", t!(requests.trigger_only_for_tokens));
        }
        Some(required_line(errors, "triggeredBy", told, 600))
    }

    /// Determines the requester. Fails with [`Error::Invalid`] if the `reported` name contradicts what an ID token
    /// proved.
    pub fn find(caller: &Caller, told: Option<&str>, roster: &Roster) -> Result<Self, Error> {
        let in_person = Self { requester: caller.member, opened_by: None, triggered_by: None };
        let Some(token) = &caller.token else { return Ok(in_person) };
        let Some(proved) = &token.started_by else {
            let Some(told) = told else { return Ok(in_person) };
            return Ok(Self::of(caller, roster.who_started(told), told, false));
        };
        let member = proved.iter().find_map(|name| roster.who_is(name));
        let same = |told: &str| match member {
            Some(member) => roster.who_started(told).is_some_and(|other| other.id == member.id),
            None => told.split(',').any(|told| proved.iter().any(|name| governance::names::same(name, told.trim()))),
        };
        if told.is_some_and(|told| !same(told)) {
            return Err(Error::field("triggeredBy", t!(requests.trigger_differs)));
        }
        Ok(Self::of(caller, member, proved.first().map_or("", String::as_str), true))
    }

    fn of(caller: &Caller, member: Option<&Member>, told: &str, verified: bool) -> Self {
        let Some(member) = member else {
            let unknown = TriggerRef { id: None, name: told.to_owned(), verified };
            return Self { requester: caller.member, opened_by: None, triggered_by: Some(unknown) };
        };
        let told = TriggerRef { id: Some(member.id), name: member.name.clone(), verified };
        Self {
            requester: member.id,
            opened_by: Some(caller.member),
            triggered_by: Some(told).filter(|_| member.id != caller.member),
        }
    }
}
