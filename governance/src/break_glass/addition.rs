//! Adding actions and targets to an active break-glass session.

use super::{Grant, Session, SessionTransition};
use crate::Timestamp;
use crate::event::Actor;
use crate::facts::Facts;

impl Grant {
    /// Returns the grant with the actions, targets and tokens of both. Each action then covers every target.
    #[must_use]
    pub fn with(&self, other: &Self) -> Self {
        Self {
            actions: &self.actions | &other.actions,
            scope: &self.scope | &other.scope,
            tokens: &self.tokens | &other.tokens,
        }
    }
}

impl Session {
    /// Replaces the grant by the wider one that the request `number` asked for, and records that like a start. The end stays.
    /// Returns `None` if the session has gained something else since the request was opened.
    pub fn widen(
        mut self,
        wider: Grant,
        number: u64,
        reason: &str,
        facts: &Facts,
        at: Timestamp,
    ) -> Option<SessionTransition> {
        self.grant = Some(wider).filter(|wider| *wider == wider.with(&self.grant))?;
        let detail = self.start_detail(reason, number, &facts.resources);
        let holder = facts.roster.member_name(self.holder);
        let actor = Actor::member(self.holder);
        Some(SessionTransition::new(self, holder, actor, at, detail))
    }
}
