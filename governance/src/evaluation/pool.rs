//! The people who can approve in one place (docs/reference/rules.md, sections 5 and 20).
//!
//! Always ask an `ApproverPool`. Clippy forbids the free functions `eligible`, `evaluate` and `feasibility`, because
//! they don't know who has access to a restricted project.

use super::{Feasibility, PolicyVerdict, evaluate, feasibility};
use crate::organization::grants::{AccessScope, Insiders};
use crate::organization::people::{Member, Requesters, Roster};
use crate::policy::approvers::{Eligibility, EligibilityReason, eligible};
use crate::policy::{Approval, Policy};

/// Says who can approve. That depends on the place: if billing is restricted to Payments, a policy that names no approvers
/// is open only to Payments there.
///
/// So each way to get a pool names a place: [`crate::Request::approver_pool`], [`Self::for_targets`],
/// [`crate::gate::BindingPools`] or [`Self::for_organization`].
#[derive(Clone, Debug)]
pub struct ApproverPool {
    roster: Roster,
    requesters: Requesters,
}

impl ApproverPool {
    /// Returns the pool of the places that aren't restricted.
    pub fn for_organization(roster: &Roster) -> Self {
        Self::for_insiders(Insiders::default(), roster)
    }

    pub(crate) fn for_scope(scope: &AccessScope, roster: &Roster) -> Self {
        Self::for_insiders(roster.insiders_of(scope), roster)
    }

    pub(crate) fn for_insiders(insiders: Insiders, roster: &Roster) -> Self {
        Self { roster: roster.narrowed_to(insiders), requesters: Requesters::from(None) }
    }

    /// Leaves these people out wherever a policy bars the requester.
    #[must_use]
    pub fn requested_by(self, requesters: impl Into<Requesters>) -> Self {
        Self { requesters: requesters.into(), ..self }
    }

    /// Returns the roster as this place sees it. Don't use it for another place.
    pub const fn roster(&self) -> &Roster {
        &self.roster
    }

    pub(crate) const fn requesters(&self) -> Requesters {
        self.requesters
    }

    /// Returns everyone who can approve for a policy, each with the reason, ordered by ID.
    pub fn eligible<'a>(&'a self, policy: &'a Policy) -> impl Iterator<Item = (&'a Member, EligibilityReason)> {
        eligible(policy, self.requesters, &self.roster)
    }

    pub fn eligibility(&self, policy: &Policy, approval: impl Into<Approval>) -> Eligibility {
        approval.into().eligibility(policy, self.requesters, &self.roster)
    }

    pub fn evaluate(&self, policy: &Policy, approvals: impl IntoIterator<Item = Approval>) -> PolicyVerdict {
        evaluate(policy, approvals, self.requesters, &self.roster)
    }

    pub fn feasibility(&self, policy: &Policy) -> Feasibility {
        feasibility(policy, self.requesters, &self.roster)
    }
}
