//! Decides who gets tokens with a claim, and what they say (docs/reference/tokens.md).
//!
//! INVARIANT: only a claim returns tokens, and only to the API token and the verified pipeline run that opened the
//! request. No token is stored. A token's subject says `approved` exactly if the audit report finds a counted approval
//! by someone other than the requester. `service/tests/requests/credentials/property.rs` checks that.
//!
//! A person's access is the exception: see `role.rs`.

use super::{ClaimDecision, Request, State};
use crate::Timestamp;
use crate::delivery::credentials::{IssuedCredentials, ReviewLevel, TokenClaims, target_id};
use crate::delivery::pipelines::{Origin, VerifiedJob};
use crate::evaluation::evaluate::approvals_by_others;
use crate::event::Actor;
use crate::facts::Facts;
use crate::ids::{ClaimId, OrganizationId};
use crate::organization::action::Executor;
use crate::organization::people::Roster;
use crate::payloads::payload::Digest;
use crate::refusal::{Refusal, Violation};
use chrono::{SubsecRound, TimeDelta};
use std::collections::BTreeSet;

/// Tokens are dated back by this much, for verifiers whose clocks are behind.
pub(super) const CLOCK_TOLERANCE: TimeDelta = TimeDelta::minutes(1);

/// A caller's demand for tokens.
#[derive(Clone, Debug)]
pub struct CredentialDemand {
    pub organization: OrganizationId,
    pub by: Actor,
    /// The result of [`check_audiences`](crate::delivery::credentials::check_audiences).
    pub audiences: Vec<String>,
    /// The caller's job, if it logged in with an ID token.
    pub job: Option<VerifiedJob>,
    /// The source of the request, if a job with an ID token opened it.
    pub opened_from: Option<Origin>,
    /// The ID of the key that signs, and the life of a token. `None` if the server has no issuer.
    pub signing: Option<(String, TimeDelta)>,
}

impl CredentialDemand {
    pub const fn new(organization: OrganizationId, by: Actor, audiences: Vec<String>) -> Self {
        Self { organization, by, audiences, job: None, opened_from: None, signing: None }
    }
}

impl Request {
    /// Like [`Self::claim`]. A claim that succeeds has [`Outcome::credentials`](super::Outcome::credentials), and one
    /// that can't get them is refused.
    pub fn claim_with_credentials(
        self,
        facts: &Facts,
        demand: &CredentialDemand,
        claim: ClaimId,
        digest: Digest,
        now: Timestamp,
    ) -> Result<ClaimDecision, Refusal> {
        let mut decision = self.clone().claim(facts, demand.by, claim, digest, now)?;
        if decision.answer.is_err() {
            return Ok(decision);
        }
        let (kid, life) = match self.check_demand(demand, &facts.roster) {
            Ok(signing) => signing,
            Err(violation) => return Ok(self.refuse_claim(demand.by, vec![violation], now)),
        };

        let session = self.active_bypass_session(facts, now);
        let approvals = if session.is_some() { 0 } else { self.count_other_approvers(&facts.roster) };
        let review = match (session, approvals) {
            (Some(_), _) => ReviewLevel::BreakGlass,
            (None, 0) => ReviewLevel::Unreviewed,
            (None, _) => ReviewLevel::Approved,
        };

        let account = self.opened_by.unwrap_or(self.requester);
        let end = session.map_or(now + life, |session| session.ends_at.min(now + life));
        decision.outcome.credentials = Some(Box::new(IssuedCredentials {
            subject: review.subject(target_id(&self.target, demand.organization), account, self.action),
            review,
            approvals,
            audiences: demand.audiences.clone(),
            kid,
            expires_at: end.trunc_subsecs(0),
        }));
        Ok(decision)
    }

    /// Whether a repeat of the request's claim gets the `issued` tokens again. Fails for another caller than the opener.
    pub fn can_repeat_credentials(
        &self,
        facts: &Facts,
        demand: &CredentialDemand,
        issued: &IssuedCredentials,
        now: Timestamp,
    ) -> Result<bool, Refusal> {
        self.check_demand(demand, &facts.roster).map_err(|violation| Refusal::Violations(vec![violation]))?;
        let State::Executing { at, .. } = self.state else { return Ok(false) };
        // The backup doesn't know whether the run has ended since.
        let is_before_restore = facts.resources.restore().is_some_and(|restore| at <= restore.at);
        let has_session_ended = self.session.is_some() && self.active_bypass_session(facts, now).is_none();
        Ok(now < issued.expires_at && !is_before_restore && !has_session_ended)
    }

    /// Returns the content of each token of a running request. It's the same for each repeat of the claim.
    pub fn token_claims(
        &self,
        demand: &CredentialDemand,
        issued: &IssuedCredentials,
        issuer: &str,
    ) -> Vec<TokenClaims> {
        let State::Executing { at, claim, .. } = self.state else { return Vec::new() };
        let origin = demand.opened_from.as_ref();
        let start = (at - CLOCK_TOLERANCE).timestamp();
        // The merge queue's job only reports its requester.
        let proves_starter = demand.job.as_ref().is_some_and(|job| !job.is_from_merge_queue());

        let for_audience = |(position, audience): (usize, &String)| TokenClaims {
            iss: issuer.to_owned(),
            sub: issued.subject.clone(),
            aud: audience.clone(),
            jti: format!("{claim}-{position}"),
            iat: start,
            nbf: start,
            exp: issued.expires_at.timestamp(),
            review: issued.review,
            approvals: issued.approvals.to_string(),
            action: self.action,
            target: self.target_name.clone(),
            request_id: self.id.to_string(),
            request_number: self.number.to_string(),
            digest: self.digest.to_string(),
            starter_verified: (proves_starter && self.opened_by.is_some()).to_string(),
            repository: origin.map(|origin| origin.repository.clone()),
            git_ref: origin.and_then(|origin| origin.git_ref.clone()),
            sha: origin.and_then(|origin| origin.commit.clone()),
            run_id: origin.and_then(|origin| origin.run.clone()),
            member: None,
        };
        issued.audiences.iter().enumerate().map(for_audience).collect()
    }

    /// Returns [`CredentialDemand::signing`] if the caller can get tokens.
    fn check_demand(&self, demand: &CredentialDemand, roster: &Roster) -> Result<(String, TimeDelta), Violation> {
        let signing = demand.signing.clone().ok_or_else(Violation::no_issuer)?;
        match self.find_difference_from_opener(demand, roster) {
            Some(difference) => Err(Violation::not_the_opener(difference)),
            None => Ok(signing),
        }
    }

    /// Others can claim a request, too, and they can read its digest. But the approvers have seen only the opener's commit.
    fn find_difference_from_opener(&self, demand: &CredentialDemand, roster: &Roster) -> Option<&'static str> {
        if self.action.executor() != Executor::Caller || self.is_access() || self.admission.is_some() {
            return Some(t!(credentials.no_job));
        }
        if demand.by.member_id().and_then(|id| roster.service_account(id)).is_none() {
            return Some(t!(credentials.not_a_service_account));
        }
        if self.token.is_none() || demand.by != self.opener() {
            return Some(t!(credentials.other_token));
        }
        // All jobs of a trusted pipeline share one API token.
        let origin = demand.job.as_ref().and_then(|job| job.origin.as_ref());
        let names_run = origin.is_some_and(|origin| origin.commit.is_some() && origin.run.is_some());
        if demand.job.is_some() && !names_run {
            return Some(t!(credentials.unknown_run));
        }
        (origin != demand.opened_from.as_ref()).then_some(t!(credentials.other_run))
    }

    pub(super) fn count_other_approvers(&self, roster: &Roster) -> usize {
        let counted = self.enforced().flat_map(|matched| self.counted_approvals(&matched.policy, roster));
        let requesters = roster.counted_requesters(self.barred_requesters(roster));
        BTreeSet::from_iter(approvals_by_others(counted, requesters).map(|approval| approval.by)).len()
    }
}
