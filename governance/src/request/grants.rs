//! Checks an open request against the access of its projects and clusters (docs/reference/rules.md, section 20).

use super::Request;
use crate::evaluation::ApproverPool;
use crate::facts::Facts;
use crate::gate::{MissingGrant, Origin, access_scope};
use crate::ids::{MemberId, TemplateId};
use crate::organization::grants::AccessScope;
use crate::organization::people::{Permission, Roster};
use crate::policy::{Approval, PolicyMatch};
use crate::refusal::Violation;

impl Request {
    pub fn access_scope(&self) -> AccessScope {
        access_scope(&self.definition, &self.targets(), self.cluster)
    }

    /// Returns the people who can approve this request.
    pub fn approver_pool(&self, roster: &Roster) -> ApproverPool {
        let scope = if roster.has_restrictions() { self.access_scope() } else { AccessScope::default() };
        ApproverPool::for_scope(&scope, roster).requested_by(self.barred_requesters(roster))
    }

    /// Returns the roster of [`Self::approver_pool`].
    pub fn narrow(&self, roster: &Roster) -> Roster {
        self.approver_pool(roster).roster().clone()
    }

    /// Whether the opener needs a grant in a restricted target.
    pub fn needs_grant(&self) -> bool {
        self.origin().needs_grant(self.action)
    }

    pub(super) fn origin(&self) -> Origin {
        if self.admission.is_none() || self.is_access() { Origin::Caller } else { Origin::ClusterGate }
    }

    /// Returns the restricted resources that the request has no right to reach now.
    fn missing_grants(&self, facts: &Facts) -> impl DoubleEndedIterator<Item = MissingGrant> {
        let of_opener = MissingGrant::find(self.origin(), &self.opener(), self.action, &self.targets(), facts);
        self.added_restriction(facts).into_iter().chain(of_opener)
    }

    /// Names a restricted resource that the request reaches now, but didn't at its opening, as when its environment has
    /// moved to another cluster. Its approvers and readers were chosen without that resource's grants.
    fn added_restriction(&self, Facts { roster, resources, .. }: &Facts) -> Option<MissingGrant> {
        if !roster.has_restrictions() {
            return None;
        }
        let definition = resources.actions().definition_or_placeholder(self.action);
        let then = self.access_scope();
        let now = access_scope(&definition, &self.targets(), resources.cluster_of(&self.target));
        let (added, ..) =
            now.restricted(roster.all_access()).find(|(one, ..)| then.resources().all(|had| had != *one))?;
        Some(MissingGrant::added_later(added, resources))
    }

    pub(super) fn access_violation(&self, facts: &Facts) -> Option<Violation> {
        self.missing_grants(facts).next().map(MissingGrant::lost)
    }

    /// Returns the restrictions that a break-glass session records as skipped.
    pub(super) fn skipped_access(&self, facts: &Facts) -> Vec<Violation> {
        let mut all = Vec::from_iter(self.missing_grants(facts).rev().map(MissingGrant::skipped));
        all.dedup();
        all
    }

    /// Warns that a claim would be refused for lack of access, even after the approval.
    pub fn lost_access_warning(&self, facts: &Facts) -> Option<String> {
        self.missing_grants(facts).next().map(MissingGrant::warning)
    }

    /// Whether the request was approved under a policy in a way that also counts in `scope`. A policy that names no
    /// approvers needs other people in each restricted target.
    pub fn has_policy_within(&self, policy: TemplateId, scope: &AccessScope, roster: &Roster) -> bool {
        let Some(PolicyMatch { policy, .. }) = self.enforced().find(|had| had.policy.id == policy) else {
            return false;
        };
        let pool = || ApproverPool::for_scope(scope, roster).requested_by(self.barred_requesters(roster));
        self.session.is_some()
            || policy.template.approvers.is_some()
            || roster.insiders_of(scope).0.is_subset(&roster.insiders_of(&self.access_scope()).0)
            || pool().evaluate(policy, self.approvals()).satisfied
    }

    /// Whether a member or service account can see the payload's secrets.
    pub fn can_reveal_secrets(&self, member: MemberId, roster: &Roster) -> bool {
        let is_approver = |matched: &PolicyMatch| {
            let pool = self.approver_pool(roster);
            Approval::available_to(member, pool.roster())
                .any(|approval| pool.eligibility(&matched.policy, approval).is_eligible())
        };
        self.is_requested_by(member)
            || roster.has_permission(member, Permission::RequestsManage)
            || self.enforced().any(is_approver)
    }
}
