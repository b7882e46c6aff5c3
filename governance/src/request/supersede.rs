//! Superseding of older requests by newer ones for the same action and target (docs/rules.md, section 7).
//!
//! A request supersedes the older pending requests of its organization that have the same [`Request::supersede_key`]:
//! the same action and target ids, whether or not the target names the hosting cluster. The latest request reflects the
//! current intent, so approving an older one needs an extra confirmation. The older one can still be rejected,
//! cancelled and commented on. A request that was approved before a newer one arrived stays approved, and can be
//! claimed until the newer one runs.
//!
//! Once the newer request runs (is claimed and hasn't failed), the older approval is outdated, because its approvers
//! didn't know about the newer one. A claim is then refused (`newer-released`) until someone who can claim the request
//! allows it. An approval given after the newer request was claimed isn't outdated, because its reviewer acknowledged
//! the newer one. Break-glass requests are never outdated, and those that need no approval only if their start is
//! planned. A rollback is a separate action, so a release never blocks it.
//!
//! Being superseded is computed, not stored. If the newer request is cancelled, rejected or expired, the next newest
//! one supersedes the older request, if there is one.
//!
//! Some actions never supersede, because their payload says what they act on, and the rules don't read payloads: policy
//! changes, manifests, commands, tokens, break-glass sessions, and scaling, restarting, rolling back or deleting in a
//! cluster.

use super::{Basis, Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, Happening};
use crate::facts::{Facts, Superseding};
use crate::refusal::Refusal;
use crate::resources::Target;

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
        Target { cluster: self.target.cluster.filter(|_| !self.names_host), ..self.target }
    }

    /// Returns a key that is equal for an organization's requests with the same action and target. Returns `None` if
    /// the action never supersedes.
    pub fn supersede_key(&self) -> Option<String> {
        let id = |id: Option<uuid::Uuid>| id.map_or_else(|| "-".to_owned(), |id| id.simple().to_string());
        let target = self.canonical_target();
        let places = [
            id(target.project.map(|project| project.0)),
            id(target.environment.map(|environment| environment.0)),
            id(target.cluster.map(|cluster| cluster.0)),
        ];
        let replaces = self.definition.replaces_older && self.admission.is_none();
        replaces.then(|| format!("{} {}", self.action.key(), places.join(" ")))
    }

    /// Returns whether this request supersedes `older`, a request of the same organization, at `now`.
    pub fn supersedes(&self, older: &Self, now: Timestamp) -> bool {
        older.state_at(now) == StateName::Pending
            && self.number > older.number
            && self.state_at(now).can_supersede()
            && self.supersede_key().is_some_and(|aim| older.supersede_key() == Some(aim))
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

    /// Returns the number of the newer request that outdates the approval, unless someone overrode that check.
    pub(super) fn out_of_date_by(&self) -> Option<u64> {
        let State::Approved { despite, .. } = self.state else { return None };
        self.ran_since.map(|(_, newer)| newer).filter(|newer| despite != Some(*newer))
    }

    /// Allows the request to run although a newer one with the same key has run since its approval. Returns `None` if
    /// no newer request blocks it. Only the requester and members with `requests.manage` can allow this.
    pub fn allow_older(mut self, facts: &Facts, by: Actor, now: Timestamp) -> Result<Option<Outcome>, Refusal> {
        if let Some(member) = by.member_id() {
            self.check_can_manage(member, facts)?;
        }
        let approved = self.state_at(now) == StateName::Approved;
        let Some(newer) = self.out_of_date_by().filter(|_| approved) else { return Ok(None) };
        if let State::Approved { despite, .. } = &mut self.state {
            *despite = Some(newer);
        }
        Ok(Some(Outcome::new(self, by, now, Happening::OlderAllowed { newer })))
    }

    /// Records that `newer` supersedes this request. If the organization's settings say so, also cancels it in the name
    /// of the newer request's requester. Returns `None` if `newer` doesn't supersede it.
    pub fn supersede_by(mut self, newer: &Self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
        if !newer.supersedes(&self, now) {
            return None;
        }
        let actor = newer.opener();
        let superseded = Happening::RequestSuperseded { by: newer.number };
        if facts.settings.superseding == Superseding::Mark {
            self.superseded_by = Some((newer.id, newer.number));
            return Some(Outcome::new(self, actor, now, superseded));
        }
        self.state = State::Cancelled { at: now, by: newer.requester };
        let comment = t!(requests.superseded_comment, number = newer.number);
        Some(Outcome::new(self, actor, now, superseded).and(actor, now, Happening::RequestCancelled { comment }))
    }
}
