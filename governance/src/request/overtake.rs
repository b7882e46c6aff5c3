//! Pending releases that are no longer worth deciding, because a newer one has succeeded (docs/reference/releases.md,
//! "Superseded requests"). The same holds for an own action that replaces older requests, such as a Terraform plan.
//!
//! An overtaken request stays pending, and can still be approved. But it waits for no one: it's in no one's "Needs
//! you", and causes no notification or reminder. A rollback is never overtaken, because it's meant to go back.
//!
//! Such a request is listed under "Decided", and isn't counted in Home, badges or Insights. It sends no escalation or
//! expiry warning either, and no one can nudge or ask an approver about it.

use super::{Request, StateName};
use crate::ids::RequestId;
use crate::organization::action::Action;
use crate::timing::superseding;

impl Request {
    /// The built-in actions that overtake one another.
    pub const OVERTAKING_ACTIONS: &'static [Action] = superseding::OVERTAKING_ACTIONS;

    fn takes_part_in_overtaking(&self) -> bool {
        superseding::takes_part_in_overtaking(self.action) && self.definition.replaces_older
    }

    /// Returns the [`Self::supersede_key`] of the older requests that this one overtakes, once it has succeeded.
    pub fn overtaken_key(&self) -> Option<String> {
        let overtakes = self.state.name() == StateName::Succeeded && self.takes_part_in_overtaking();
        if overtakes { self.supersede_key() } else { None }
    }

    /// Returns the id and number of the newer release that has overtaken this pending one.
    pub fn overtaken_by(&self) -> Option<(RequestId, u64)> {
        let can_be_overtaken = self.state.name() == StateName::Pending && self.takes_part_in_overtaking();
        if can_be_overtaken { self.ran_since } else { None }
    }

    /// Whether the request is pending, and still worth deciding.
    pub(crate) fn awaits_decision(&self) -> bool {
        self.state.name() == StateName::Pending && self.overtaken_by().is_none()
    }
}
