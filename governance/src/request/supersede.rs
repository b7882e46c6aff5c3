//! Newer requests that ask for the same (docs/rules.md, section 7).
//!
//! A request supersedes the older pending ones of its organization that have the same [`Request::aim`]:
//! the same action on the same target (by id, and whether or not it names the hosting cluster). What was asked for
//! last is what is wanted, so approving an older one is asked about again, and nothing else of it
//! changes: it can be rejected, cancelled and commented on like any other. What was approved before
//! a newer one came stays approved, and can be claimed until the newer one runs.
//!
//! From then on the older approval is out of date: people gave it before they knew what runs now. A claim is
//! refused (`newer-released`) until somebody who can claim the request allows it. "Runs" means claimed, and not
//! failed. An approval given after the newer one was claimed is not out of date, since its reviewer named the
//! newer one. Requests that no policy gates have no approval that could be, and break-glass waits for nobody.
//! A rollback is an action of its own, so no release ever stands in its way.
//!
//! Being superseded is a fact of now and not a mark: where the newer one is cancelled, rejected or
//! expired, the older is superseded by the next newest that stands, or by none.
//!
//! Left out are actions of which two on one target ask for different things, since what they act on
//! is named by their payload, which the rules do not read: a change of policies, manifests, a command,
//! what is scaled, restarted, rolled back or deleted in a cluster, a token, a break-glass session.

use super::{Basis, Outcome, Request, State, StateName};
use crate::Timestamp;
use crate::event::{Actor, Happening};
use crate::facts::{Facts, Superseding};
use crate::refusal::Refusal;
use crate::resources::Target;

impl StateName {
    /// Whether a request in this state still stands for what its requester wants.
    pub const fn stands(self) -> bool {
        !matches!(self, Self::Cancelled | Self::Rejected | Self::Expired)
    }

    /// Whether a request in this state has run, or is running.
    pub const fn has_run(self) -> bool {
        matches!(self, Self::Executing | Self::Succeeded)
    }
}

impl Request {
    /// The target in the spelling that is compared: without the cluster that hosts its environment.
    fn canonical_target(&self) -> Target {
        Target { cluster: self.target.cluster.filter(|_| !self.names_host), ..self.target }
    }

    /// What it asks for, to be compared with other requests of its organization: equal texts ask for
    /// the same. `None` where it cannot be compared.
    pub fn aim(&self) -> Option<String> {
        let id = |id: Option<uuid::Uuid>| id.map_or_else(|| "-".to_owned(), |id| id.simple().to_string());
        let target = self.canonical_target();
        let places = [
            id(target.project.map(|project| project.0)),
            id(target.environment.map(|environment| environment.0)),
            id(target.cluster.map(|cluster| cluster.0)),
        ];
        self.definition.replaces_older.then(|| format!("{} {}", self.action.key(), places.join(" ")))
    }

    /// Whether it supersedes another request of its organization at an instant.
    pub fn supersedes(&self, older: &Self, now: Timestamp) -> bool {
        older.state_at(now) == StateName::Pending
            && self.number > older.number
            && self.state_at(now).stands()
            && self.aim().is_some_and(|aim| older.aim() == Some(aim))
    }

    /// Since when a newer request for the same that runs puts its approval out of date: since people approved it.
    /// `None` where that cannot happen.
    pub fn current_since(&self) -> Option<Timestamp> {
        match self.state {
            State::Approved { at, basis: Basis::Quorum, .. } if self.definition.replaces_older => Some(at),
            _ => None,
        }
    }

    /// The newer request that puts its approval out of date, unless somebody allowed this one to run after it.
    pub(super) fn out_of_date_by(&self) -> Option<u64> {
        let State::Approved { despite, .. } = self.state else { return None };
        self.ran_since.map(|(_, newer)| newer).filter(|newer| despite != Some(*newer))
    }

    /// Allows it to run although a newer request for the same has run since its approval. `None` where none stands in
    /// its way.
    ///
    /// # Errors
    /// As for a claim, only the requester and members with `requests.manage` can.
    pub fn allow_older(mut self, facts: &Facts, by: Actor, now: Timestamp) -> Result<Option<Outcome>, Refusal> {
        if let Some(member) = by.member_id() {
            self.acts_for(member, facts)?;
        }
        let approved = self.state_at(now) == StateName::Approved;
        let Some(newer) = self.out_of_date_by().filter(|_| approved) else { return Ok(None) };
        if let State::Approved { despite, .. } = &mut self.state {
            *despite = Some(newer);
        }
        Ok(Some(Outcome::new(self, by, now, Happening::OlderAllowed { newer })))
    }

    /// What becomes of it when `newer` is opened: it is told that it is superseded, and is cancelled
    /// by the newer one's requester where the organization wants that. `None` where the newer one does
    /// not supersede it.
    pub fn give_way(mut self, newer: &Self, facts: &Facts, now: Timestamp) -> Option<Outcome> {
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
