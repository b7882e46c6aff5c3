//! What a restricted project or cluster means for a request that is open (docs/rules.md, section 20).

use super::Request;
use crate::action::Executor;
use crate::evaluation::evaluate;
use crate::facts::Facts;
use crate::gate::{MissingGrant, access_scope};
use crate::grants::AccessScope;
use crate::ids::{MemberId, TemplateId};
use crate::people::{Permission, Roster};
use crate::policy::{Approval, PolicyMatch};

impl Request {
    pub fn access_scope(&self) -> AccessScope {
        access_scope(&self.definition, &self.targets(), self.cluster)
    }

    /// Returns the roster with which this request's policies must be evaluated ([`Roster::within`]). The request's own
    /// methods call it themselves.
    pub fn narrow(&self, roster: &Roster) -> Roster {
        if roster.has_restrictions() { roster.within(&self.access_scope()) } else { roster.clone() }
    }

    /// Whether the opener needs a grant. What a cluster's gate opened or Countersign runs needs none.
    pub fn needs_grant(&self) -> bool {
        (self.admission.is_none() || self.is_access()) && self.action.executor() != Executor::Countersign
    }

    /// Returns where the opener can't request now.
    pub(crate) fn missing_grant(&self, facts: &Facts) -> Option<MissingGrant> {
        let opener = self.opener().member_id().filter(|_| self.needs_grant())?;
        MissingGrant::find(opener, self.action, &self.targets(), facts)
    }

    /// Warns that the request couldn't run after its approval, because its opener has lost access.
    pub fn lost_access_warning(&self, facts: &Facts) -> Option<String> {
        self.missing_grant(facts).map(MissingGrant::warning)
    }

    /// Whether the request was approved under a policy in a way that also counts in `scope`. A policy that names no
    /// approvers needs other people in each restricted target.
    pub fn has_policy_within(&self, policy: TemplateId, scope: &AccessScope, roster: &Roster) -> bool {
        let Some(PolicyMatch { policy, .. }) = self.enforced().find(|had| had.policy.id == policy) else {
            return false;
        };
        self.session.is_some()
            || policy.template.approvers.is_some()
            || roster.insiders_of(scope).0.is_subset(&roster.insiders_of(&self.access_scope()).0)
            || evaluate(policy, self.approvals(), self.requesters(), &roster.within(scope)).satisfied
    }

    /// Whether a member or service account can see the payload's secrets.
    pub fn can_reveal_secrets(&self, member: MemberId, roster: &Roster) -> bool {
        let is_approver = |matched: &PolicyMatch| {
            let roster = &self.narrow(roster);
            Approval::available_to(member, roster)
                .any(|approval| approval.eligibility(&matched.policy, self.requesters(), roster).is_eligible())
        };
        !roster.is_restricted(&self.access_scope())
            || self.is_requested_by(member)
            || roster.has_permission(member, Permission::RequestsManage)
            || self.enforced().any(is_approver)
    }
}
