//! Approvals that members give for themselves or as delegates (docs/reference/rules.md, section 5).
//!
//! A delegate's approval counts as the delegator's, with the delegator's identity, teams and roles. It counts for each
//! policy that accepts delegates and lets the delegator approve. It never counts for the delegate as well.

use super::Policy;
use super::approvers::{Eligibility, IneligibilityReason, eligibility};
use crate::ids::MemberId;
use crate::organization::people::{Requesters, Roster};
use std::iter::once;

/// An approval, identified by who it counts for and who gave it. Sorts by `of` first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Approval {
    /// The member for whom the approval counts.
    pub of: MemberId,
    /// The member who gave the approval: the same member, or their delegate.
    pub by: MemberId,
}

impl From<MemberId> for Approval {
    fn from(id: MemberId) -> Self {
        Self { of: id, by: id }
    }
}

impl Approval {
    /// Returns the approvals that a member can give: their own, then one for each current delegator.
    pub fn available_to(member: MemberId, roster: &Roster) -> impl Iterator<Item = Self> {
        once(Self::from(member)).chain(roster.acts_for(member).map(move |of| Self { of, by: member }))
    }

    /// Whether this approval can still be given after `reviews`. A delegate can't review for a member who already has a
    /// review, whether their own or a delegated one.
    pub fn is_available(self, reviews: impl IntoIterator<Item = Self>) -> bool {
        !self.is_delegated() || reviews.into_iter().all(|review| review.of != self.of)
    }

    pub fn is_delegated(self) -> bool {
        self.of != self.by
    }

    /// Returns the delegator, if a delegate gives the approval.
    pub fn on_behalf_of(self) -> Option<MemberId> {
        self.is_delegated().then_some(self.of)
    }

    /// Checks against the current roster whether the approval counts for `policy` on a request by `requester`. The
    /// delegation itself is checked only once, when the approval is given.
    ///
    /// A delegate has exactly the delegator's rights. Both must be active. If the policy doesn't let the requester
    /// approve, neither can be one of the [`Requesters`].
    pub fn eligibility(self, policy: &Policy, requester: impl Into<Requesters>, roster: &Roster) -> Eligibility {
        let (template, requester) = (&policy.template, roster.counted_requesters(requester));
        if self.is_delegated() {
            if !template.allow_delegates {
                return Eligibility::NotEligible(IneligibilityReason::Delegate);
            }
            if roster.active(self.by).is_none() {
                return Eligibility::NotEligible(IneligibilityReason::Inactive);
            }
            if roster.duplicate_of(self.by).is_some() {
                return Eligibility::NotEligible(IneligibilityReason::Duplicate);
            }
            if !template.requester_can_approve && requester.contains(self.by) {
                return Eligibility::NotEligible(IneligibilityReason::Requester);
            }
        }
        eligibility(policy, self.of, requester, roster)
    }

    /// Names the approver: "Ana", "Bo for Ana".
    pub fn describe(self, roster: &Roster) -> String {
        let by = roster.member_name(self.by);
        match self.on_behalf_of() {
            Some(of) => t!(policy.approval_for, delegate = by, approver = roster.member_name(of)),
            None => by.to_owned(),
        }
    }
}
