//! Compares the approvers of two policy versions for the same requester.

use super::AffectedRequest;
use crate::evaluation::ApproverPool;
use crate::ids::{MemberId, RequestId};
use crate::organization::people::Roster;
use crate::policy::approvers::eligibility;
use crate::policy::{Policy, Quorum};
use std::collections::{BTreeMap, BTreeSet};

/// Compares the replayed version's approvers with those of earlier versions.
///
/// The requester's identity affects only the requester's own eligibility. So each version is evaluated once for all
/// members, and then only the requester is checked for each request.
#[derive(Debug)]
pub(super) struct ApproverComparison<'a> {
    roster: &'a Roster,
    policy: &'a Policy,
    eligible: BTreeSet<MemberId>,
    /// The cached comparison with each earlier version, by version number.
    diffs: BTreeMap<u32, ApproverDiff>,
}

#[derive(Debug)]
struct ApproverDiff {
    gained: BTreeSet<MemberId>,
    lost: BTreeSet<MemberId>,
    quorum_differs: bool,
    /// The change in the number of approvals, if the quorums are otherwise the same.
    extra_approvals: Option<i64>,
}

impl<'a> ApproverComparison<'a> {
    pub(super) fn new(policy: &'a Policy, roster: &'a Roster) -> Self {
        Self { roster, policy, eligible: eligible_members(policy, roster), diffs: BTreeMap::new() }
    }

    /// Returns whether the replayed version has different approvers or a different quorum than `earlier`.
    pub(super) fn differs_from(&mut self, earlier: &Policy, requester: MemberId) -> bool {
        self.cached_diff(earlier).quorum_differs || self.has_other_approvers(earlier, requester)
    }

    /// Returns how many more approvals the replayed version needs than `earlier`, if nothing else differs.
    pub(super) fn extra_approvals(&mut self, earlier: &Policy, requester: MemberId) -> Option<i64> {
        self.cached_diff(earlier).extra_approvals.filter(|_| !self.has_other_approvers(earlier, requester))
    }

    fn has_other_approvers(&mut self, earlier: &Policy, requester: MemberId) -> bool {
        let requester_differs =
            self.can_self_approve(earlier, requester) != self.can_self_approve(self.policy, requester);
        let diff = self.cached_diff(earlier);
        requester_differs || diff.gained.iter().chain(&diff.lost).any(|member| *member != requester)
    }

    /// Lists the approvers that the request gains and loses compared with `earlier`.
    pub(super) fn compare_request(&mut self, id: RequestId, earlier: &Policy, requester: MemberId) -> AffectedRequest {
        let (before, after) =
            (self.can_self_approve(earlier, requester), self.can_self_approve(self.policy, requester));
        let diff = self.cached_diff(earlier);
        let with_requester = |members: &BTreeSet<MemberId>, included: bool| -> Vec<MemberId> {
            let mut members = members.clone();
            if included {
                members.insert(requester);
            } else {
                members.remove(&requester);
            }
            members.into_iter().collect()
        };
        AffectedRequest {
            id,
            gained: with_requester(&diff.gained, after && !before),
            lost: with_requester(&diff.lost, before && !after),
            quorum: diff.quorum_differs,
        }
    }

    fn can_self_approve(&self, policy: &Policy, requester: MemberId) -> bool {
        eligibility(policy, requester, Some(requester), self.roster).is_eligible()
    }

    fn cached_diff(&mut self, earlier: &Policy) -> &ApproverDiff {
        self.diffs.entry(earlier.version).or_insert_with(|| {
            let before = eligible_members(earlier, self.roster);
            let (old, new) = (&earlier.template.quorum, &self.policy.template.quorum);
            let is_otherwise_same = Quorum { min_approvals: new.min_approvals, ..old.clone() } == *new;
            ApproverDiff {
                extra_approvals: is_otherwise_same.then(|| i64::from(new.min_approvals) - i64::from(old.min_approvals)),
                gained: self.eligible.difference(&before).copied().collect(),
                lost: before.difference(&self.eligible).copied().collect(),
                quorum_differs: old != new,
            }
        })
    }
}

fn eligible_members(policy: &Policy, roster: &Roster) -> BTreeSet<MemberId> {
    ApproverPool::for_organization(roster).eligible(policy).map(|(member, _)| member.id).collect()
}
