//! Checks an open request against the access of its projects and clusters (docs/rules.md, section 20).

use super::Request;
use crate::action::Executor;
use crate::evaluation::evaluate;
use crate::facts::Facts;
use crate::gate::{MissingGrant, access_scope};
use crate::grants::AccessScope;
use crate::ids::{MemberId, TemplateId};
use crate::people::{Permission, Roster};
use crate::policy::{Approval, PolicyMatch};
use crate::refusal::Violation;
use crate::resources::Place;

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
    fn missing_grant(&self, facts: &Facts) -> Option<MissingGrant> {
        let opener = self.opener().member_id().filter(|_| self.needs_grant())?;
        MissingGrant::find(opener, self.action, &self.targets(), facts)
    }

    /// Names a restricted resource that the request reaches now, but didn't at its opening, as when its environment has
    /// moved to another cluster. Its approvers and readers were chosen without that resource's grants.
    fn added_restriction(&self, Facts { roster, directory, .. }: &Facts) -> Option<String> {
        if !roster.has_restrictions() {
            return None;
        }
        let definition = directory.actions().definition_or_placeholder(self.action);
        let (then, now) =
            (self.access_scope(), access_scope(&definition, &self.targets(), directory.cluster_of(&self.target)));
        let (added, ..) =
            now.restricted(roster.all_access()).find(|(one, ..)| then.resources().all(|had| had != *one))?;
        Some(Place::from(added).describe(directory))
    }

    pub(super) fn access_violation(&self, facts: &Facts) -> Option<Violation> {
        let added = self.added_restriction(facts).map(|resource| Violation::access_lost(t!(grants.added, resource)));
        added.or_else(|| self.missing_grant(facts).map(MissingGrant::lost))
    }

    /// Returns the restrictions that a break-glass session records as skipped.
    pub(super) fn skipped_access(&self, facts: &Facts) -> Vec<Violation> {
        let added = self.added_restriction(facts).map(|resource| Violation::no_access(t!(grants.skipped, resource)));
        let mut all = Vec::from_iter(self.missing_grant(facts).map(MissingGrant::skipped).into_iter().chain(added));
        all.dedup();
        all
    }

    /// Warns that a claim would be refused for lack of access, even after the approval.
    pub fn lost_access_warning(&self, facts: &Facts) -> Option<String> {
        let added = self.added_restriction(facts).map(|resource| t!(grants.added_warning, resource));
        added.or_else(|| self.missing_grant(facts).map(MissingGrant::warning))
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
            || evaluate(policy, self.approvals(), self.barred_requesters(roster), &roster.within(scope)).satisfied
    }

    /// Whether a member or service account can see the payload's secrets.
    pub fn can_reveal_secrets(&self, member: MemberId, roster: &Roster) -> bool {
        let is_approver = |matched: &PolicyMatch| {
            let roster = &self.narrow(roster);
            Approval::available_to(member, roster).any(|approval| {
                approval.eligibility(&matched.policy, self.barred_requesters(roster), roster).is_eligible()
            })
        };
        !roster.is_restricted(&self.access_scope())
            || self.is_requested_by(member)
            || roster.has_permission(member, Permission::RequestsManage)
            || self.enforced().any(is_approver)
    }
}
