//! Approvals that members give for themselves or for others (docs/rules.md, section 5).
//!
//! An approval by a delegate is the delegator's: it counts by their name, teams and roles, for each policy that lets them
//! approve and accepts delegates. It never counts for the delegate as well.

use super::Policy;
use super::approvers::{Bar, Eligibility, eligibility};
use crate::ids::MemberId;
use crate::people::{Requesters, Roster};
use std::iter::once;

/// Whose approval it is, and who gives it. In order of the former.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Approval {
    /// The member for whom it counts.
    pub of: MemberId,
    /// The member themselves, or their delegate.
    pub by: MemberId,
}

impl From<MemberId> for Approval {
    /// One in the member's own name.
    fn from(id: MemberId) -> Self {
        Self { of: id, by: id }
    }
}

impl Approval {
    /// Those that a member can give by the delegations in force, their own first.
    pub fn each_by(member: MemberId, roster: &Roster) -> impl Iterator<Item = Self> {
        once(Self::from(member)).chain(roster.acts_for(member).map(move |of| Self { of, by: member }))
    }

    /// Whether it can still be given after these reviews: a delegate decides for no one who has decided, and for no one for
    /// whom someone else has.
    pub fn is_free(self, reviews: impl IntoIterator<Item = Self>) -> bool {
        !self.is_delegated() || reviews.into_iter().all(|review| review.of != self.of)
    }

    /// Whether a delegate gives it.
    pub fn is_delegated(self) -> bool {
        self.of != self.by
    }

    /// The delegator, if a delegate gives it.
    pub fn on_behalf_of(self) -> Option<MemberId> {
        self.is_delegated().then_some(self.of)
    }

    /// Whether it counts for `policy` on a request by `requester`, by the roster as it is. That a delegation is in force is
    /// asked when the approval is given, and not again.
    ///
    /// A delegate has the rights of the delegator and no others. Both have to be active, and where the requester can't
    /// approve, neither of them is one of the [`Requesters`].
    pub fn eligibility(self, policy: &Policy, requester: impl Into<Requesters>, roster: &Roster) -> Eligibility {
        let (template, requester) = (&policy.template, roster.counted_requesters(requester));
        if self.is_delegated() {
            if !template.allow_delegates {
                return Eligibility::NotEligible(Bar::Delegate);
            }
            if roster.active(self.by).is_none() {
                return Eligibility::NotEligible(Bar::Inactive);
            }
            if roster.duplicate_of(self.by).is_some() {
                return Eligibility::NotEligible(Bar::Duplicate);
            }
            if !template.requester_can_approve && requester.contains(self.by) {
                return Eligibility::NotEligible(Bar::Requester);
            }
        }
        eligibility(policy, self.of, requester, roster)
    }

    /// Who approved: "Ana", "Bo for Ana".
    pub fn in_words(self, roster: &Roster) -> String {
        let by = roster.member_name(self.by);
        match self.on_behalf_of() {
            Some(of) => t!(policy.approval_for, delegate = by, approver = roster.member_name(of)),
            None => by.to_owned(),
        }
    }
}
