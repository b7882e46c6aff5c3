//! Validating and starting a break-glass session.

use super::{Grant, Limits, Session, SessionHistory, SessionTransition};
use crate::Timestamp;
use crate::event::{Actor, EventDetail};
use crate::ids::{BreakGlassSessionId, MemberId, RequestId};
use crate::organization::action::Action;
use crate::organization::resources::Resources;
use crate::support::fields::FieldErrors;
use chrono::TimeDelta;

/// A requested session that hasn't started yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewSession {
    /// The actions, resources and tokens that the session covers.
    pub grant: Grant,
    /// The duration, counted from when the session becomes active.
    pub length: TimeDelta,
}

impl NewSession {
    /// Validates the session against the organization's limits. Reports all errors at once, on the fields `actions`,
    /// `scope` and `minutes`.
    pub fn check(&self, limits: &Limits) -> Result<(), FieldErrors> {
        let mut errors = FieldErrors::default();
        if self.grant.actions.is_empty() {
            errors.add("actions", t!(break_glass.choose_action));
        }
        if self.grant.actions.contains(&Action::BreakGlassInitiate) {
            errors.add("actions", t!(break_glass.cannot_extend));
        }
        if self.grant.scope.is_empty() {
            errors.add("scope", t!(break_glass.choose_scope));
        }
        if self.length < limits.shortest || self.length > limits.longest {
            let min_minutes = limits.shortest.num_minutes();
            let max_minutes = limits.longest.num_minutes();
            errors.add("minutes", t!(break_glass.minutes_out_of_range, min = min_minutes, count = max_minutes));
        }
        errors.or(())
    }

    /// Starts the session at `at`. If the holder starts sessions too often ([`Limits::is_frequent_use`]), adds an event
    /// that alerts the owners.
    pub fn start(
        self,
        id: BreakGlassSessionId,
        holder: (MemberId, &str),
        (request, number): (RequestId, u64),
        reason: &str,
        (past, limits): (&SessionHistory, &Limits),
        resources: &Resources,
        at: Timestamp,
    ) -> SessionTransition {
        let (member, name) = holder;
        let ends_at = at + self.length;
        let session = Session {
            id,
            holder: member,
            request,
            grant: self.grant,
            reason: reason.to_owned(),
            started_at: at,
            ends_at,
            end: None,
        };
        let detail = session.start_detail(reason, number, resources);
        let step = SessionTransition::new(session, name, Actor::member(member), at, detail);
        if !limits.is_frequent_use(past) {
            return step;
        }
        let count = past.this_month + 1;
        let limit = limits.a_month;
        step.with_event(name, Actor::System, at, EventDetail::BreakGlassFrequent { count, limit })
    }
}

impl Session {
    /// `number` is that of the request which asked for the session's grant.
    pub(super) fn start_detail(&self, reason: &str, number: u64, resources: &Resources) -> EventDetail {
        EventDetail::BreakGlassStarted {
            reason: reason.to_owned(),
            actions: self.grant.actions.clone(),
            scope: self.grant.describe_scope(resources),
            tokens: self.grant.tokens.len() as u64,
            until: self.ends_at,
            number,
        }
    }
}
