//! The effects on a request that another one supersedes (docs/reference/releases.md, "Superseded requests"). The rule
//! itself is [`Contender::supersedes`].
//!
//! Approving a pending request then needs a confirmation. An approved one can be claimed until the other
//! [holds](Contender::holds) it. Its claim is then refused (`newer-released`) until someone allows it.
//!
//! Being superseded is computed, not stored. If the newer request is cancelled, rejected or expired, the next newest
//! one supersedes the older request, if there is one.
//!
//! Some actions never supersede, because their payload says what they act on, and the rules don't read payloads: policy
//! changes, manifests, commands, tokens, break-glass sessions, and scaling, restarting, rolling back or deleting in a
//! cluster.
//!
//! The navigation's badge doesn't count a superseded request. Approvers are warned before a request is blocked in this
//! way.

use super::{Basis, Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::facts::{Facts, Superseding};
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::refusal::{Refusal, Violation};
use crate::timing::superseding::{Contender, Cutoff};

impl StateName {
    /// Returns whether a request in this state can supersede older ones.
    pub const fn can_supersede(self) -> bool {
        !matches!(self, Self::Cancelled | Self::Rejected | Self::Expired)
    }

    /// Returns whether a request in this state is running or has succeeded.
    pub const fn has_run(self) -> bool {
        matches!(self, Self::Executing | Self::Succeeded)
    }
}

impl Request {
    /// Returns the target normalized for comparison, without the cluster that hosts its environment.
    fn canonical_target(&self) -> Target {
        if self.names_host { Target { cluster: None, ..self.target } } else { self.target }
    }

    /// Returns a key that is equal for an organization's requests that change the same thing. Returns `None` if the
    /// action never supersedes.
    pub fn supersede_key(&self) -> Option<String> {
        let id = |id: Option<uuid::Uuid>| id.map_or_else(|| "-".to_owned(), |id| id.simple().to_string());
        let target = self.canonical_target();
        let places = [
            id(target.project.map(|project| project.0)),
            id(target.environment.map(|environment| environment.0)),
            id(target.cluster.map(|cluster| cluster.0)),
        ];
        let replaces = self.definition.replaces_older && self.admission.is_none();
        replaces.then(|| format!("{} {}", self.related_actions()[0].key(), places.join(" ")))
    }

    pub fn is_rollback(&self) -> bool {
        self.action == Action::RollbackExecute
    }

    /// Returns the facts that decide the request's order among those for the same thing.
    pub fn contender(&self, now: Timestamp) -> Contender {
        let mut verified_run = self.verified_run.clone();
        // No one can approve a pending plan without confirming the request that supersedes it.
        if self.state.name() == StateName::Pending && verified_run.plan.is_some() {
            verified_run.confirmed_newer = self.superseded_by.map(|(_, number)| number);
        }
        let plain = Contender::new(self.id, self.number, self.action, self.supersede_key(), self.state_at(now));
        Contender { verified_run, ..plain }
    }

    pub(super) fn replaces(&self, older: &Self, now: Timestamp) -> bool {
        self.contender(now).supersedes(&older.contender(now))
    }

    /// Returns whether this request supersedes `older`, a pending request of the same organization.
    pub fn supersedes(&self, older: &Self, now: Timestamp) -> bool {
        older.state_at(now) == StateName::Pending && self.replaces(older, now)
    }

    /// Returns `None` unless the request is approved. `has_waited` says whether others can have passed it.
    pub fn cutoff(&self, has_waited: bool) -> Option<Cutoff> {
        let State::Approved { basis, .. } = self.state else { return None };
        let since = if has_waited { self.outdatable_after_wait() } else { self.outdatable_since() };
        Some(Cutoff { since, is_reviewed: basis == Basis::Quorum && !self.reviews.is_empty() })
    }

    /// Returns the approval time, after which running a newer request with the same key makes the approval outdated.
    /// Returns `None` if the approval can't become outdated.
    pub fn outdatable_since(&self) -> Option<Timestamp> {
        match self.state {
            _ if !self.definition.replaces_older => None,
            State::Approved { at, basis: Basis::Quorum, .. } => Some(at),
            State::Approved { at, basis: Basis::NoPolicy, .. } if self.options.not_before.is_some() => Some(at),
            _ => None,
        }
    }

    /// Like [`Self::outdatable_since`], for a request that has waited. Without approvers, no one has acknowledged any
    /// request since its opening.
    pub fn outdatable_after_wait(&self) -> Option<Timestamp> {
        let is_approved = self.state.name() == StateName::Approved && self.definition.replaces_older;
        self.outdatable_since().or(is_approved.then_some(self.opened_at))
    }

    /// Returns the number of the request that has run or can run in this one's place, unless someone overrode that.
    pub fn out_of_date_by(&self) -> Option<u64> {
        let State::Approved { despite, .. } = self.state else { return None };
        let newer = self.ran_since.map(|(_, newer)| newer).or(self.queue_position.replaced_by);
        newer.filter(|newer| despite != Some(*newer))
    }

    pub(super) fn outdated_violation(&self) -> Option<Violation> {
        let is_outage = self.ran_since.is_some_and(|(id, _)| self.outage_record == Some(id));
        Some(match self.out_of_date_by()? {
            record if is_outage => Violation::outage_recorded(record),
            newer if self.ran_since.is_none() => Violation::newer_ready(newer),
            first if first < self.number && self.verified_run.is_late() => Violation::asked_late(first),
            older if older < self.number => Violation::let_through_since(older),
            newer if self.verified_run.plan.is_some() => Violation::newer_plan(newer),
            newer => Violation::newer_released(newer),
        })
    }

    /// Allows the request to run although a newer one with the same key has run since its approval. Returns `None` if
    /// no newer request blocks it. Only the requester and members with `requests.manage` can allow this.
    pub fn allow_older(mut self, facts: &Facts, by: Actor, now: Timestamp) -> Result<Option<Outcome>, Refusal> {
        if let Some(member) = by.member_id() {
            self.check_can_manage(member, facts)?;
        }
        if self.state_at(now) != StateName::Approved {
            return Ok(None);
        }
        let Some(newer) = self.out_of_date_by() else { return Ok(None) };
        if let State::Approved { despite, .. } = &mut self.state {
            *despite = Some(newer);
        }
        Ok(Some(Outcome::new(self, by, now, EventDetail::OlderAllowed { newer })))
    }

    /// Records that `newer` supersedes this request. If the organization's settings say so, also cancels it.
    /// Returns `None` if `newer` doesn't supersede it.
    pub fn supersede_by(mut self, newer: &Self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        if !newer.supersedes(&self, now) {
            return None;
        }
        if facts.settings.superseding == Superseding::Cancel {
            return self.cancel_for(newer, now);
        }
        self.superseded_by = Some((newer.id, newer.number));
        Some(Outcome::new(self, newer.opener(), now, EventDetail::RequestSuperseded { by: newer.number }))
    }

    /// Cancels a pending request that its own requester has resubmitted as `newer`. A job's request stays, because the job
    /// waits for it.
    pub fn cancel_as_resubmitted(self, newer: &Self, now: Timestamp) -> Option<Outcome> {
        let is_own = self.requester == newer.requester && self.token.is_none();
        if is_own && self.state_at(now) == StateName::Pending { self.cancel_for(newer, now) } else { None }
    }

    /// Cancels the request, because `newer` replaces it. Countersign does that, but the state can only name a member, so
    /// it has the requester of `newer`. Returns `None` unless the request is pending or approved.
    pub fn cancel_for(mut self, newer: &Self, now: Timestamp) -> Option<Outcome> {
        if !matches!(self.state_at(now), StateName::Pending | StateName::Approved) {
            return None;
        }
        self.state = State::Cancelled { at: now, by: newer.requester };
        let actor = newer.opener();
        let comment = t!(requests.superseded_comment, number = newer.number);
        let superseded = Outcome::new(self, actor, now, EventDetail::RequestSuperseded { by: newer.number });
        Some(superseded.and(Actor::System, now, EventDetail::RequestCancelled { comment }))
    }
}
