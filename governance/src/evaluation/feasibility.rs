//! Checks whether the current members could satisfy a policy at all (docs/reference/rules.md, section 5).
//!
//! Adding approvals never makes a satisfied policy unsatisfied. So the check is exact and cheap: assume that every
//! eligible member approves, and see what's still missing. For the same reason, several policies can be satisfied
//! together if and only if each one can be.

use super::supply::ApproverSupply;
use crate::ids::MemberId;
use crate::organization::people::{Permission, Requesters, Roster};
use crate::policy::Policy;
use crate::policy::approvers::eligibility;
use crate::support::memo::OutlookQuery;
use crate::support::names::sort_key;
use std::collections::BTreeMap;

/// Whether a policy can be satisfied, with the minimal reasons if it can't.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feasibility {
    pub feasible: bool,
    /// Reasons such as "needs 1 more member of SRE". Empty if the policy is feasible.
    pub reasons: Vec<String>,
}

/// Checks feasibility for a request by `requester`, or for requests in general if it's `None`. Takes at most members ×
/// memberships steps. The result is cached per roster.
pub fn feasibility(policy: &Policy, requester: impl Into<Requesters>, roster: &Roster) -> Feasibility {
    // The requester only affects the result if they're an eligible approver.
    let requester =
        roster.counted_requesters(requester).filter(|id| eligibility(policy, id, None, roster).is_eligible());
    let compute = || ApproverSupply::new(policy, roster).reasons(requester);
    let cache_key = (policy.id, policy.version, OutlookQuery::Reasons(requester));
    let reasons = roster.caches().outlooks.get_or_compute(cache_key, policy, compute).to_vec();
    Feasibility { feasible: reasons.is_empty(), reasons }
}

/// Returns the members who can open requests but whose requests could never be approved, with the reasons.
///
/// The result is exact. Excluding a requester only matters if they're eligible. For distinct teams, it only matters if
/// they represent a team in a maximum matching, which has at most one member per team. Takes at most teams × members ×
/// memberships steps.
pub fn blocked_requesters(policy: &Policy, roster: &Roster) -> Vec<(MemberId, Vec<String>)> {
    blocked_requesters_among(&ApproverSupply::new(policy, roster), roster, |_| true)
}

/// Like [`blocked_requesters`], but only checks the requesters for whom `include` returns true.
pub(crate) fn blocked_requesters_among(
    supply: &ApproverSupply<'_>,
    roster: &Roster,
    include: impl Fn(MemberId) -> bool,
) -> Vec<(MemberId, Vec<String>)> {
    if supply.can_spare_anyone() {
        return Vec::new();
    }
    let in_general = supply.reasons(None);
    let openers =
        roster.members().map(|member| member.id).filter(|id| roster.has_permission(*id, Permission::RequestsOpen));
    let reasons = |id: MemberId| {
        let reasons = if supply.excludes_no_one(id) { in_general.clone() } else { supply.reasons(Some(id)) };
        (id, reasons)
    };
    openers.filter(|id| include(*id)).map(reasons).filter(|(_, reasons)| !reasons.is_empty()).collect()
}

/// The feasibility of a policy across all possible requesters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FeasibilityOutlook {
    /// The reasons why the policy can't be satisfied for any requester. Empty if it can be for some.
    pub infeasible: Vec<String>,
    /// Sentences that name the requesters whose requests could never be approved, although others' could. Empty if the
    /// policy is infeasible for everyone.
    pub in_vain: Vec<String>,
}

/// Checks a policy's feasibility in general, and then for each possible requester. Costs as much as
/// [`blocked_requesters`].
pub fn outlook(policy: &Policy, roster: &Roster) -> FeasibilityOutlook {
    let infeasible = feasibility(policy, None, roster).reasons;
    if !infeasible.is_empty() {
        return FeasibilityOutlook { infeasible, in_vain: Vec::new() };
    }
    let compute = || describe_blocked_requesters(&blocked_requesters(policy, roster), roster);
    let cache_key = (policy.id, policy.version, OutlookQuery::BlockedRequesters);
    FeasibilityOutlook {
        infeasible,
        in_vain: roster.caches().outlooks.get_or_compute(cache_key, policy, compute).to_vec(),
    }
}

/// Returns one sentence per group of requesters with the same reasons: "Requests from Ana or Bo can't be approved:
/// needs 1 more member of SRE".
pub(crate) fn describe_blocked_requesters(requesters: &[(MemberId, Vec<String>)], roster: &Roster) -> Vec<String> {
    let mut by_reasons: BTreeMap<&[String], Vec<&str>> = BTreeMap::new();
    for (id, reasons) in requesters {
        by_reasons.entry(reasons).or_default().push(roster.member_name(*id));
    }
    let sentence = |(reasons, mut names): (&[String], Vec<&str>)| {
        names.sort_by_cached_key(|name| sort_key(name));
        let who = match names.as_slice() {
            [one] => (*one).to_owned(),
            [one, two] => t!(evaluation.one_or_other, first = one, second = two),
            [one, two, three] => t!(evaluation.three_requesters, first = one, second = two, third = three),
            [one, two, rest @ ..] => t!(evaluation.many_requesters, first = one, second = two, count = rest.len()),
            [] => t!(evaluation.any_requester).to_owned(),
        };
        t!(evaluation.requests_infeasible, requesters = who, reasons = reasons.join("; "))
    };
    by_reasons.into_iter().map(sentence).collect()
}
