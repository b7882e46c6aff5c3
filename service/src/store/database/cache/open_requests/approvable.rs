//! Determines which open requests a member can approve, and which need that member's approval.

use super::{CachedRequest, OpenRequests, PolicyVersionKey, with_open_requests};
use crate::Error;
use crate::store::Tx;
use governance::evaluation::ApprovalNeedCheck;
use governance::ids::{MemberId, OrganizationId};
use governance::policy::approvers::ApprovalReach;
use governance::policy::{Approval, Policy};
use governance::{Roster, StateName, Timestamp};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use uuid::Uuid;

impl OpenRequests {
    /// Returns the ids of the requests that need a member's approval. The inbox lists exactly these, and badges count
    /// those that aren't replaced.
    pub(crate) fn needing_approval_by(&self, member: MemberId, roster: &Roster, now: Timestamp) -> Vec<Uuid> {
        let approvable = LazyCell::new(|| self.approvable_policies(member, roster));
        let approvals: Vec<Approval> = Approval::available_to(member, roster).collect();
        let needs = |request: &CachedRequest| {
            let policies: Vec<&Policy> = self.pending_policies_for(request).collect();
            let roster = &roster.within(&request.scope);
            let approved = request.reviews.iter().copied().collect();
            let mut available =
                approvals.iter().filter(|approval| approval.is_available(request.reviews.iter().copied()));
            available.any(|approval| {
                ApprovalNeedCheck::new(*approval, roster).is_needed_by(
                    &policies,
                    &approved,
                    request.barred_requesters(),
                )
            })
        };
        // Many requests have the same policies and the same approvals so far, so compute each combination once.
        let mut memo = BTreeMap::new();
        let mut ids = Vec::new();
        let mut answers = self.needs_approval.get(member, roster);
        let mut had_cache_miss = false;
        for request in self.iter().filter(|request| request.awaits_decision(now) && !request.awaits_break_glass) {
            if answers.get(request.slot).is_none_or(Option::is_none) {
                // The requester only affects the answer if they are part of an approval, so leave others out of the
                // key.
                let involved =
                    |id: MemberId| approvals.iter().chain(&request.reviews).any(|one| [one.of, one.by].contains(&id));
                let requesters = roster.counted_requesters(request.barred_requesters());
                let scope = Some(&request.scope).filter(|scope| roster.is_restricted(scope));
                let memo_key = (&*request.pending_policies, &*request.reviews, requesters.filter(involved), scope);
                let answer =
                    approvable.can_approve(request, now) && *memo.entry(memo_key).or_insert_with(|| needs(request));
                let copy = Arc::make_mut(&mut answers);
                copy.resize(self.slot_count, None);
                copy[request.slot] = Some(answer);
                had_cache_miss = true;
            }
            if answers[request.slot] == Some(true) {
                ids.push(request.id);
            }
        }
        if had_cache_miss {
            self.needs_approval.put(member, roster, answers);
        }
        ids
    }

    /// Returns the sorted ids of the requests that a member can approve, also where targets are restricted.
    pub(crate) fn approvable_by(&self, member: MemberId, roster: &Roster, now: Timestamp) -> Vec<Uuid> {
        let mut by_scope = BTreeMap::new();
        let mut ids = Vec::new();
        for request in self.iter() {
            let scope = Some(&request.scope).filter(|scope| roster.is_restricted(scope));
            let approvable = by_scope
                .entry(scope)
                .or_insert_with(|| self.approvable_policies(member, &roster.within(&request.scope)));
            ids.extend(approvable.can_approve(request, now).then_some(request.id));
        }
        ids.sort_unstable();
        ids
    }

    /// Returns the policies under which a member can approve. A restricted target can allow fewer.
    pub(crate) fn approvable_policies(&self, member: MemberId, roster: &Roster) -> ApprovablePolicies {
        let reach = |approval: Approval| {
            let (mut others, mut own) = (BTreeSet::new(), BTreeSet::new());
            for (key, policy) in &self.policies {
                let reach = ApprovalReach::new(policy, approval, roster);
                others.extend(reach.others.then_some(*key));
                own.extend(reach.own.then_some(*key));
            }
            (others, own)
        };
        let delegated = roster.acts_for(member).map(|of| {
            let (others, own) = reach(Approval { of, by: member });
            DelegatedPolicies { delegator: of, for_others_requests: others, for_own_requests: own }
        });
        let (others, own) = reach(member.into());
        ApprovablePolicies {
            member,
            for_others_requests: others,
            for_own_requests: own,
            delegated: delegated.collect(),
            duplicates: roster.duplicates().collect(),
        }
    }
}

/// The policy versions under which one member can approve pending requests, as evaluated by `governance`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApprovablePolicies {
    pub member: MemberId,
    /// The policies under which the member can approve other people's requests.
    pub for_others_requests: BTreeSet<PolicyVersionKey>,
    /// The policies under which the member can approve their own requests.
    pub for_own_requests: BTreeSet<PolicyVersionKey>,
    /// The policies under which the member can approve as a delegate, per delegator.
    pub delegated: Vec<DelegatedPolicies>,
    /// Maps each duplicate member to the member who is the same person. A duplicate's requests count as that member's
    /// own.
    pub duplicates: BTreeMap<MemberId, MemberId>,
}

/// The policy versions under which a delegate can approve pending requests on behalf of one member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DelegatedPolicies {
    pub delegator: MemberId,
    /// The policies for requests that neither the delegate nor the delegator opened.
    pub for_others_requests: BTreeSet<PolicyVersionKey>,
    /// The policies for requests that the delegate or the delegator opened.
    pub for_own_requests: BTreeSet<PolicyVersionKey>,
}

impl ApprovablePolicies {
    /// Evaluates the pending policies of all of the organization's requests for one member.
    pub async fn for_member(
        tx: &Tx,
        organization: OrganizationId,
        member: MemberId,
        roster: &Roster,
    ) -> Result<Self, Error> {
        with_open_requests(tx, organization, |requests| requests.approvable_policies(member, roster)).await
    }

    /// Whether the member can approve a request now: it's pending, one of its policies allows the member, and the
    /// member hasn't reviewed it. To approve as a delegate, there must also be no review in the delegator's name.
    pub(crate) fn can_approve(&self, request: &CachedRequest, now: Timestamp) -> bool {
        let has_policy_in =
            |reach: &BTreeSet<PolicyVersionKey>| request.pending_policies.iter().any(|key| reach.contains(key));
        let counted_as = |id: MemberId| self.duplicates.get(&id).copied().unwrap_or(id);
        let can_give = |approval: Approval, own: &BTreeSet<PolicyVersionKey>, others: &BTreeSet<PolicyVersionKey>| {
            let is_own =
                request.barred_requesters().iter().any(|id| [approval.of, approval.by].contains(&counted_as(id)));
            has_policy_in(if is_own { own } else { others }) && approval.is_available(request.reviews.iter().copied())
        };
        let delegated = |delegation: &DelegatedPolicies| {
            can_give(
                Approval { of: delegation.delegator, by: self.member },
                &delegation.for_own_requests,
                &delegation.for_others_requests,
            )
        };
        request.is_in_state(StateName::Pending, now)
            && request.reviews.iter().all(|review| review.by != self.member)
            && (can_give(self.member.into(), &self.for_own_requests, &self.for_others_requests)
                || self.delegated.iter().any(delegated))
    }
}
