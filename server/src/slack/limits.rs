//! Keeps one process within Slack's rate limits, which apply to each method in each workspace.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use chrono::TimeDelta;
use governance::Timestamp;
use governance::ids::OrganizationId;

/// The published calls per minute. Slack names no number for new messages beyond "several hundred".
fn calls_per_minute(method: &str) -> i32 {
    match method {
        "chat.postMessage" => 300,
        "chat.postEphemeral" | "users.info" | "views.open" => 100,
        _ => 50,
    }
}

#[derive(Clone, Copy, Debug, Default)]
struct Budget {
    /// The time at which the budget of a minute is full again.
    refilled_at: Timestamp,
    /// The end of a pause that Slack asked for.
    paused_until: Timestamp,
}

#[derive(Debug, Default)]
pub(super) struct RateLimits(Mutex<BTreeMap<(OrganizationId, &'static str), Budget>>);

impl RateLimits {
    /// Counts a call, or returns the time to wait for one.
    pub(super) fn acquire(
        &self,
        organization: OrganizationId,
        method: &'static str,
        now: Timestamp,
    ) -> Result<(), TimeDelta> {
        let mut budgets = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let budget = budgets.entry((organization, method)).or_default();
        let refilled_at = budget.refilled_at.max(now) + TimeDelta::minutes(1) / calls_per_minute(method);
        let allowed_at = budget.paused_until.max(refilled_at - TimeDelta::minutes(1));
        if allowed_at > now {
            return Err(allowed_at - now);
        }
        budget.refilled_at = refilled_at;
        Ok(())
    }

    pub(super) fn pause(&self, organization: OrganizationId, method: &'static str, until: Timestamp) {
        let mut budgets = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let budget = budgets.entry((organization, method)).or_default();
        budget.paused_until = budget.paused_until.max(until);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use governance::samples::noon;
    use uuid::Uuid;

    const ACME: OrganizationId = OrganizationId(Uuid::from_u128(1));
    const OTHER: OrganizationId = OrganizationId(Uuid::from_u128(2));

    #[test]
    fn updates_are_limited_to_fifty_a_minute_without_delaying_new_messages() {
        let (limits, wait) = (RateLimits::default(), TimeDelta::milliseconds(1200));
        assert!((0..50).all(|_| limits.acquire(ACME, "chat.update", noon()).is_ok()));
        assert_eq!(limits.acquire(ACME, "chat.update", noon()), Err(wait));
        assert_eq!(limits.acquire(ACME, "chat.postMessage", noon()), Ok(()));
        assert_eq!(limits.acquire(ACME, "chat.update", noon() + wait), Ok(()));
    }

    #[test]
    fn pause_holds_for_one_method_of_one_organization() {
        let (limits, pause) = (RateLimits::default(), TimeDelta::seconds(30));
        limits.pause(ACME, "chat.postMessage", noon() + pause);
        assert_eq!(limits.acquire(ACME, "chat.postMessage", noon()), Err(pause));
        assert_eq!(limits.acquire(OTHER, "chat.postMessage", noon()), Ok(()));
        assert_eq!(limits.acquire(ACME, "chat.postMessage", noon() + pause), Ok(()));
    }
}
