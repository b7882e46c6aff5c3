//! Determines the requester of a request. A pipeline requests on behalf of the member who started its job, not the
//! owner of its API token, so that no one can start a pipeline and approve its request.

use crate::{Caller, Error, System};
use governance::delivery::pipelines::{MERGE_QUEUE_BOT, VerifiedJob};
use governance::event::TriggerRef;
use governance::ids::MemberId;
use governance::support::fields::required_line;
use governance::{FieldErrors, Member, Refusal, Roster, Violation};

/// The member who counts as the requester, and the member whose token opened the request.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct RequesterAttribution {
    pub requester: MemberId,
    /// The owner of the API token, if the member who started the job is known.
    pub opened_by: Option<MemberId>,
    /// The person who started the job, for the audit event. `None` if that is the token's owner.
    pub triggered_by: Option<TriggerRef>,
    /// The second person behind a colleague's re-run.
    pub co_requester: Option<MemberId>,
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

    /// Determines the requester. `job` has the details of a caller with an ID token. Fails with [`Error::Invalid`] if
    /// the `reported` name contradicts what that proved.
    pub fn resolve(
        system: &System,
        caller: &Caller,
        job: Option<&VerifiedJob>,
        reported: Option<&str>,
        roster: &Roster,
    ) -> Result<Self, Error> {
        let as_caller = Self { requester: caller.member, opened_by: None, triggered_by: None, co_requester: None };
        let Some(token) = &caller.token else { return Ok(as_caller) };
        // Only one of two people would count as the requester, and the other could approve.
        for names in reported.into_iter().chain(job.and_then(|job| job.rerun_by.as_deref())) {
            if let Some([one, other]) = roster.find_two_starters(names) {
                return Err(Error::field("triggeredBy", t!(requests.two_triggers, one = one.name, other = other.name)));
            }
        }
        let as_reported = |name| Self::for_job_starter(caller, roster.find_job_starter(name), name, false);
        let Some(proved) = job.map(|job| &job.starter).or(token.started_by.as_ref()) else {
            return Ok(reported.map_or(as_caller, as_reported));
        };
        let member = proved.iter().find_map(|name| roster.find_by_identity(name));
        let matches_proof = |reported: &str| match member {
            Some(member) => roster.find_job_starter(reported).is_some_and(|other| other.id == member.id),
            None => reported
                .split(',')
                .any(|reported| proved.iter().any(|name| governance::support::names::same(name, reported.trim()))),
        };
        let merge_queue = job.filter(|job| job.is_from_merge_queue());
        let starter_name = proved.first().map_or("", String::as_str);
        let bots_job = job.filter(|job| job.is_from_listed_bot && member.is_none());
        let first_attempt = match (reported.filter(|reported| !matches_proof(reported)), merge_queue) {
            (named, _) if bots_job.is_some() => {
                let author = named.or(bots_job.and_then(|job| job.commit_author.as_deref()));
                Self::for_bot(caller, starter_name, author.unwrap_or_default(), roster)
            }
            (None, _) => Self::for_job_starter(caller, member, starter_name, true),
            (Some(name), Some(job)) if job.allow_merge_queue => {
                match job.lists_bot(name) && roster.find_job_starter(name).is_none() {
                    true => Self::for_bot(caller, name, job.commit_author.as_deref().unwrap_or_default(), roster),
                    false => as_reported(name),
                }
            }
            (Some(_), Some(_)) => {
                let url = format!("{}/settings/service-accounts/{}", system.base_url(), caller.member);
                return Err(Error::field("triggeredBy", t!(requests.merge_queue_not_allowed, url)));
            }
            (Some(_), None) => return Err(Error::field("triggeredBy", t!(requests.trigger_differs))),
        };
        let people = match job.and_then(|job| job.rerun_by.as_deref()) {
            Some(colleague) => first_attempt.rerun_by(caller, colleague, roster),
            None => first_attempt,
        };
        Ok(people.with_co_requester(job.and_then(|job| job.co_requester)))
    }

    /// The commit's author is the requester if that's a member, and otherwise the service account. Neither is proved.
    fn for_bot(caller: &Caller, bot: &str, author: &str, roster: &Roster) -> Self {
        let Some(member) = roster.find_job_starter(author) else {
            // With `opened_by`, the starter counts as known.
            return Self { opened_by: Some(caller.member), ..Self::for_job_starter(caller, None, bot, false) };
        };
        // The author's username and email address can belong to two members. Then neither approves.
        let both = roster.find_two_starters(author).into_iter().flatten();
        Self::for_job_starter(caller, Some(member), author, false).with_co_requester(both.map(|one| one.id))
    }

    /// GitHub doesn't sign the colleague's name, so it only bars them. An unknown colleague could be any approver, which
    /// makes the job's starter unknown.
    fn rerun_by(self, caller: &Caller, colleague: &str, roster: &Roster) -> Self {
        if let Some(member) = roster.find_job_starter(colleague) {
            return self.with_co_requester(Some(member.id));
        }
        let first_starter = self.opened_by.and(Some(self.requester));
        Self::for_job_starter(caller, None, colleague, true).with_co_requester(first_starter)
    }

    /// Adds the first candidate who isn't the requester as the co-requester, unless there is one already.
    pub fn with_co_requester(self, candidates: impl IntoIterator<Item = MemberId>) -> Self {
        Self { co_requester: self.co_requester.or(candidates.into_iter().find(|id| *id != self.requester)), ..self }
    }

    /// Adds the missing step to the refusal of a job whose starter is no known member.
    pub fn add_advice(&self, system: &System, job: Option<&VerifiedJob>, mut refusal: Refusal) -> Refusal {
        if let Refusal::Violations(violations) = &mut refusal {
            add_starter_advice(system, self.requester, self.triggered_by.as_ref(), job, violations);
        }
        refusal
    }

    fn for_job_starter(caller: &Caller, member: Option<&Member>, starter: &str, verified: bool) -> Self {
        let Some(member) = member else {
            let unknown = TriggerRef { id: None, name: starter.to_owned(), verified };
            return Self { requester: caller.member, opened_by: None, triggered_by: Some(unknown), co_requester: None };
        };
        let starter = TriggerRef { id: Some(member.id), name: member.name.clone(), verified };
        Self {
            requester: member.id,
            opened_by: Some(caller.member),
            triggered_by: (member.id != caller.member).then_some(starter),
            co_requester: None,
        }
    }
}

/// Adds the missing step to each violation about a starter who is no known member. `account` opened the request.
pub(in crate::requests) fn add_starter_advice(
    system: &System,
    account: MemberId,
    starter: Option<&TriggerRef>,
    job: Option<&VerifiedJob>,
    violations: &mut [Violation],
) {
    let Some(starter) = starter.filter(|starter| starter.id.is_none()) else { return };
    // GitLab's ID token has the email address first, and the account name second.
    let has_account_name = !starter.name.is_empty() && (starter.verified || starter.name.contains(':'));
    for Violation { message, .. } in violations.iter_mut().filter(|one| one.code == "unknown-trigger") {
        if job.is_some_and(|job| job.has_lost_starter) {
            *message = t!(requests.retry_in_person, refusal = message);
        } else if starter.name == MERGE_QUEUE_BOT {
            *message = t!(requests.name_merge_queue_author, refusal = message);
        } else if starter.verified && looks_like_bot(&starter.name) {
            let url = format!("{}/settings/service-accounts/{}#pipeline-bots", system.base_url(), account);
            *message = t!(requests.list_the_bot, refusal = message, url);
        } else if looks_like_bot(&starter.name) {
            *message = t!(requests.start_run_in_person, refusal = message);
        } else if has_account_name {
            let url = format!("{}/account#code-hosts", system.base_url());
            *message = t!(requests.enter_code_host_name, refusal = message, url);
        }
    }
}

/// GitLab names the accounts of access tokens like `project_7_bot_1f`, and its service accounts `service_account_1f`.
fn looks_like_bot(name: &str) -> bool {
    name.ends_with("[bot]") || name.contains("_bot_") || name.contains("service_account_")
}
