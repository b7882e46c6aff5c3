//! Determines which requests need a particular member's approval.

use super::contributors::{can_contribute, can_contribute_alone};
use super::open_stage;
use crate::ids::MemberId;
use crate::organization::people::{Permission, Requesters, Roster};
use crate::policy::{Approval, Approvers, Policy, Quorum};
use crate::support::memo::{ApprovalNeedKey, MemberProfile};
use std::collections::BTreeSet;

/// Checks whether requests need one member's approval, given directly or by a delegate. An approval is needed if it can
/// contribute to satisfying all of a request's policies (see [`can_contribute`]). Being eligible isn't enough.
/// Policies whose stage isn't open yet are left out.
///
/// The approval alone usually decides the check. Otherwise the result is cached per roster, because thousands of
/// requests often share the same policies and equivalent approvers. Requests with a delegated approval aren't cached.
///
/// The ban on self-approval is only considered if the requester is this member, their delegate, or one of the approvers
/// so far. The check ignores whether enough approvers remain without the requester.
#[derive(Debug)]
pub struct ApprovalNeedCheck<'a> {
    approval: Approval,
    roster: &'a Roster,
}

impl<'a> ApprovalNeedCheck<'a> {
    pub fn new(approval: impl Into<Approval>, roster: &'a Roster) -> Self {
        Self { approval: approval.into(), roster }
    }

    /// Whether a request by `requester` still needs the approval, given the `approved` ones. Pass stored policies only:
    /// the cache is keyed by policy version, and a draft can differ from its version.
    pub fn is_needed_by(
        &self,
        policies: &[&Policy],
        approved: &BTreeSet<Approval>,
        requester: impl Into<Requesters>,
    ) -> bool {
        let requester: Requesters = requester.into();
        let stage = open_stage(policies, approved.iter().copied(), requester, self.roster);
        let asked: Vec<&Policy> = policies.iter().copied().filter(|policy| policy.is_asked_in(stage)).collect();
        let policies = asked.as_slice();

        let matters = |id: MemberId| approved.iter().chain([&self.approval]).any(|one| [one.of, one.by].contains(&id));
        let requester = self.roster.counted_requesters(requester).filter(matters);
        if let Some(answer) = can_contribute_alone(policies, approved, self.approval, requester, self.roster) {
            return answer;
        }

        let compute = || can_contribute(policies, approved, self.approval, requester, self.roster);
        if approved.iter().any(|approval| approval.is_delegated()) {
            return compute();
        }

        // Members with the same profile get the same answer, so they share an entry of the cache.
        let peer = |id: MemberId| self.profile(id, policies, requester);
        let Some(member) = peer(self.approval.of) else { return false };
        let delegate = if self.approval.is_delegated() { peer(self.approval.by) } else { None };
        // Ignore approvals by inactive or duplicate members.
        let mut by: Vec<MemberProfile> = approved.iter().filter_map(|approval| peer(approval.of)).collect();
        by.sort_unstable();

        let mut versions: Vec<_> = policies.iter().map(|policy| (policy.id, policy.version)).collect();
        versions.sort_unstable();
        let cache_key = ApprovalNeedKey { policies: versions, approved: by, member, delegate };
        self.roster.caches().approval_needs.get_or_compute(cache_key, compute)
    }

    /// Returns what the policies can tell about a member, or `None` for one whose approval never counts.
    fn profile(&self, id: MemberId, policies: &[&Policy], requester: Requesters) -> Option<MemberProfile> {
        if self.roster.duplicate_of(id).is_some() {
            return None;
        }
        let member = self.roster.active(id)?;

        let any_team = policies.iter().any(|policy| policy.template.quorum.min_distinct_teams > 0);
        let teams = member.teams.iter().filter(|team| {
            any_team
                || is_named_by_policies(
                    policies,
                    *team,
                    |quorum| &quorum.required_team_ids,
                    |approvers| &approvers.teams,
                )
        });
        let roles = member.roles.iter().filter(|role| {
            is_named_by_policies(policies, *role, |quorum| &quorum.required_org_roles, |approvers| &approvers.org_roles)
        });
        let is_named =
            is_named_by_policies(policies, &id, |quorum| &quorum.required_user_ids, |approvers| &approvers.users);

        Some(MemberProfile {
            teams: teams.copied().collect(),
            roles: roles.copied().collect(),
            can_review: self.roster.has_permission(id, Permission::RequestsReview) && self.roster.is_insider(member),
            named_id: is_named.then_some(id),
            is_requester: requester.contains(id),
        })
    }
}

/// Whether any of these policies names a member, team or role, either as required or as an approver.
fn is_named_by_policies<T: Ord>(
    policies: &[&Policy],
    id: &T,
    required: fn(&Quorum) -> &BTreeSet<T>,
    approvers: fn(&Approvers) -> &BTreeSet<T>,
) -> bool {
    policies.iter().map(|policy| &policy.template).any(|template| {
        let is_approver = template.approvers.as_ref().is_some_and(|named| approvers(named).contains(id));
        is_approver || required(&template.quorum).contains(id)
    })
}
