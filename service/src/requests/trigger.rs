//! Determines the requester of a request. A pipeline requests on behalf of the member who started its job, not the
//! owner of its API token, so that no one can start a pipeline and approve its request.

use crate::{Caller, Error};
use governance::event::TriggerRef;
use governance::fields::required_line;
use governance::ids::MemberId;
use governance::{FieldErrors, Member, Roster};

/// The member who counts as the requester, and the member whose token opened the request.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct RequesterAttribution {
    pub requester: MemberId,
    /// The owner of the API token, if the member who started the job is known.
    pub opened_by: Option<MemberId>,
    /// The person who started the job, for the audit event. `None` if that is the token's owner.
    pub triggered_by: Option<TriggerRef>,
}

impl RequesterAttribution {
    /// Validates the `triggeredBy` name that the caller reports, if any. Only tokens can report one.
    pub fn validate_triggered_by(errors: &mut FieldErrors, caller: &Caller, reported: Option<&str>) -> Option<String> {
        let reported = reported.map(str::trim).filter(|reported| !reported.is_empty())?;
        if caller.token.is_none() {
            errors.add("triggeredBy", t!(requests.trigger_only_for_tokens));
        }
        Some(required_line(errors, "triggeredBy", reported, 600))
    }

    /// Determines the requester. Fails with [`Error::Invalid`] if the `reported` name contradicts what an ID token
    /// proved.
    pub fn resolve(caller: &Caller, reported: Option<&str>, roster: &Roster) -> Result<Self, Error> {
        let as_caller = Self { requester: caller.member, opened_by: None, triggered_by: None };
        let Some(token) = &caller.token else { return Ok(as_caller) };
        let Some(proved) = &token.started_by else {
            let Some(reported) = reported else { return Ok(as_caller) };
            return Ok(Self::for_job_starter(caller, roster.find_job_starter(reported), reported, false));
        };
        let member = proved.iter().find_map(|name| roster.find_by_identity(name));
        let matches_proof = |reported: &str| match member {
            Some(member) => roster.find_job_starter(reported).is_some_and(|other| other.id == member.id),
            None => reported
                .split(',')
                .any(|reported| proved.iter().any(|name| governance::names::same(name, reported.trim()))),
        };
        if reported.is_some_and(|reported| !matches_proof(reported)) {
            return Err(Error::field("triggeredBy", t!(requests.trigger_differs)));
        }
        Ok(Self::for_job_starter(caller, member, proved.first().map_or("", String::as_str), true))
    }

    fn for_job_starter(caller: &Caller, member: Option<&Member>, starter: &str, verified: bool) -> Self {
        let Some(member) = member else {
            let unknown = TriggerRef { id: None, name: starter.to_owned(), verified };
            return Self { requester: caller.member, opened_by: None, triggered_by: Some(unknown) };
        };
        let starter = TriggerRef { id: Some(member.id), name: member.name.clone(), verified };
        Self {
            requester: member.id,
            opened_by: Some(caller.member),
            triggered_by: Some(starter).filter(|_| member.id != caller.member),
        }
    }
}
