//! Access with audiences: a person gets a role in other systems, through tokens that last minutes
//! (docs/reference/tokens.md, "Tokens for people").
//!
//! Unlike a job, the requester can renew these tokens, and needs a login session for that. They get none without
//! someone else's approval or break-glass. `service/tests/requests/credentials/people.rs` checks that.

use super::credentials::CLOCK_TOLERANCE;
use super::{Access, ClaimDecision, CredentialDemand, Outcome, Request, State};
use crate::Timestamp;
use crate::delivery::credentials::{IssuedCredentials, ReviewLevel, TokenClaims, target_id};
use crate::event::Actor;
use crate::facts::Facts;
use crate::ids::ClaimId;
use crate::payloads::payload::Digest;
use crate::refusal::{Refusal, Violation};
use crate::support::mode::Mode;
use chrono::{SubsecRound, TimeDelta};

/// No verifier asks Countersign, so a token outlives the end of its access by up to this long.
const TOKEN_LIFE: TimeDelta = TimeDelta::minutes(5);

impl Request {
    /// Like [`Self::claim`], for `access` that [is a role](Access::is_role). A claim that succeeds has
    /// [`Outcome::credentials`] for the approved audiences, which last until the access ends.
    pub fn claim_role(
        self,
        facts: &Facts,
        access: &Access,
        demand: &CredentialDemand,
        claim: ClaimId,
        digest: Digest,
        now: Timestamp,
    ) -> Result<ClaimDecision, Refusal> {
        let mut decision = self.clone().claim(facts, demand.by, claim, digest, now)?;
        if decision.answer.is_ok() {
            match self.issue_role(facts, access, demand, now) {
                Ok(issued) => decision.outcome.credentials = Some(Box::new(issued)),
                Err(violation) => return Ok(self.refuse_claim(demand.by, vec![violation], now)),
            }
        }
        Ok(decision)
    }

    fn issue_role(
        &self,
        facts: &Facts,
        access: &Access,
        demand: &CredentialDemand,
        now: Timestamp,
    ) -> Result<IssuedCredentials, Violation> {
        self.check_role_holder(demand.by)?;
        let (kid, _) = demand.signing.clone().ok_or_else(Violation::no_issuer)?;
        if let Some(audience) = demand.audiences.iter().find(|wanted| !access.audiences.contains(wanted)) {
            return Err(Violation::not_the_opener(&t!(credentials.audience_not_approved, audience)));
        }
        let end = now + TimeDelta::minutes(access.minutes.into());
        let (review, approvals, end) = match self.active_bypass_session(facts, now) {
            Some(session) => (ReviewLevel::PersonBreakGlass, 0, end.min(session.ends_at)),
            None => (ReviewLevel::PersonApproved, self.count_other_approvers(&facts.roster), end),
        };
        if review == ReviewLevel::PersonApproved && approvals == 0 {
            return Err(Violation::no_other_approver(t!(credentials.not_approved_by_others)));
        }
        Ok(IssuedCredentials {
            subject: review.subject_for_people(target_id(&self.target, demand.organization), self.action),
            review,
            approvals,
            audiences: access.audiences.clone(),
            kid,
            expires_at: end.trunc_subsecs(0),
        })
    }

    fn check_role_holder(&self, by: Actor) -> Result<(), Violation> {
        if by.member_id() == Some(self.requester) && by.token_id().is_none() {
            return Ok(());
        }
        Err(Violation::not_the_opener(t!(credentials.not_the_holder)))
    }

    /// Returns the content of fresh tokens for a running role, whose claim has `issued` them. Fails with the reason
    /// why there are no more.
    pub fn role_tokens(
        &self,
        facts: &Facts,
        by: Actor,
        issued: &IssuedCredentials,
        issuer: &str,
        now: Timestamp,
    ) -> Result<Vec<TokenClaims>, Violation> {
        self.check_role_holder(by)?;
        let State::Executing { at: claimed_at, claim, .. } = self.state else { return Err(Violation::access_ended()) };
        let end = self.role_end(facts, issued, now).ok_or_else(Violation::access_ended)?;
        if let Some(violation) = self.find_role_obstacle(facts, claimed_at, now) {
            return Err(violation);
        }

        let start = (now - CLOCK_TOLERANCE).timestamp();
        let for_audience = |(position, audience): (usize, &String)| TokenClaims {
            iss: issuer.to_owned(),
            sub: issued.subject.clone(),
            aud: audience.clone(),
            jti: format!("{claim}-{position}-{}", now.timestamp()),
            iat: start,
            nbf: start,
            exp: end.min(now + TOKEN_LIFE).timestamp(),
            review: issued.review,
            approvals: issued.approvals.to_string(),
            action: self.action,
            target: self.target_name.clone(),
            request_id: self.id.to_string(),
            request_number: self.number.to_string(),
            digest: self.digest.to_string(),
            starter_verified: true.to_string(),
            repository: None,
            git_ref: None,
            sha: None,
            run_id: None,
            member: Some(self.requester.to_string()),
        };
        Ok(issued.audiences.iter().enumerate().map(for_audience).collect())
    }

    /// Returns `None` once the role's time or its break-glass session is over.
    fn role_end(&self, facts: &Facts, issued: &IssuedCredentials, now: Timestamp) -> Option<Timestamp> {
        let end = match issued.review {
            ReviewLevel::PersonApproved => issued.expires_at,
            ReviewLevel::PersonBreakGlass => issued.expires_at.min(self.active_bypass_session(facts, now)?.ends_at),
            _ => return None,
        };
        (now < end).then_some(end)
    }

    fn find_role_obstacle(&self, facts: &Facts, claimed_at: Timestamp, now: Timestamp) -> Option<Violation> {
        // The backup doesn't know whether someone has ended the access since.
        let is_before_restore = facts.resources.restore().is_some_and(|restore| claimed_at <= restore.at);
        if is_before_restore || self.holder_violation(facts).is_some() {
            return Some(Violation::access_ended());
        }
        let mut found = self.payload_and_target_violations(facts, self.digest);
        // Break-glass skips freezes and grants.
        if self.session.is_none() {
            found.extend(self.access_violation(facts));
            let targets = self.targets();
            let coverage = self.coverage(facts, &targets);
            found.extend(coverage.freezes_since(Timestamp::MIN_UTC));
            found.extend(coverage.closures(Mode::Enforce, now));
        }
        found.into_iter().next()
    }

    /// Ends a running role whose time or break-glass session is over. Returns `None` if it goes on.
    pub fn expire_role(self, facts: &Facts, issued: &IssuedCredentials, now: Timestamp) -> Option<Outcome> {
        if !issued.review.is_for_person() || self.role_end(facts, issued, now).is_some() {
            return None;
        }
        let claim = self.state.claim()?;
        self.report(facts, Actor::System, claim, Ok(t!(access.role_over).to_owned()), now).ok()
    }
}
