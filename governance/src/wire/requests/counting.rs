//! Tells the approvals of a request that count from those that no longer do.

use super::{RequestView, ReviewView};
use crate::request::Verdict;
use uuid::Uuid;

impl RequestView {
    /// Returns the approvals that count for at least one policy.
    pub fn counted_approvals(&self) -> impl Iterator<Item = &ReviewView> {
        let counts = |review: &&ReviewView| self.describe_uncounted(review.by.id).is_none();
        self.reviews.iter().filter(|review| review.verdict == Verdict::Approve).filter(counts)
    }

    /// Returns "Doesn't count: Carl is deactivated", if no policy counts the member's approval.
    pub fn describe_uncounted(&self, member: Uuid) -> Option<String> {
        let by_policy = self.policies.iter().map(|policy| policy.uncounted.iter().find(|one| one.by.id == member));
        let first = *by_policy.collect::<Option<Vec<_>>>()?.first()?;
        Some(t!(requests.uncounted_approval, name = first.by.name, reason = first.reason))
    }
}
