//! Property tests of the smallest set of approvers that completes a quorum, compared with brute force.

use crate::properties::config;
use crate::properties::oracle;
use crate::properties::world::{MEMBERS, any_policy, any_roster, pick};
use governance::evaluation::matching::distinct_teams;
use governance::evaluation::{ApproverSuggestion, evaluate, smallest, suggest_approvers};
use governance::ids::MemberId;
use governance::policy::Approval;
use governance::{Policy, Roster};
use proptest::prelude::*;
use std::collections::BTreeSet;

type Members = BTreeSet<MemberId>;

fn all_satisfied(policies: &[Policy], by: &Members, requester: Option<MemberId>, roster: &Roster) -> bool {
    let by: Vec<MemberId> = by.iter().copied().collect();
    policies.iter().all(|policy| oracle::satisfied(policy, &by, requester, roster))
}

/// Returns one approval per member, each in their own name.
fn own_approvals(members: &Members) -> BTreeSet<Approval> {
    members.iter().copied().map(Approval::from).collect()
}

/// Returns the size of the smallest set of candidates that completes the quorum, by trying every subset.
fn min_approvers_needed(
    policies: &[Policy],
    approved: &Members,
    candidates: &Members,
    requester: Option<MemberId>,
    roster: &Roster,
) -> Option<usize> {
    let candidates: Vec<MemberId> = candidates.difference(approved).copied().collect();
    let sets = (0u8..1 << candidates.len()).map(|mask| pick(mask, &candidates));
    let finishing = sets.filter(|set| all_satisfied(policies, &(approved | set), requester, roster));
    finishing.map(|set| set.len()).min()
}

fn subsets_of_size(count: usize, from: &[MemberId]) -> Vec<Members> {
    (0u8..1 << from.len()).map(|mask| pick(mask, from)).filter(|set| set.len() == count).collect()
}

fn any_policies() -> impl Strategy<Value = Vec<Policy>> {
    (any_policy(0), any_policy(1), any_policy(2), 1usize..=3).prop_map(|(a, b, c, count)| {
        let mut policies = vec![a, b, c];
        policies.truncate(count);
        policies
    })
}

fn any_requester() -> impl Strategy<Value = Option<MemberId>> {
    prop::option::weighted(0.8, prop::sample::select(&MEMBERS[..]))
}

/// Generates policies that are easy to satisfy: no named approver is required, and the requester can approve.
fn any_lenient_policies() -> impl Strategy<Value = Vec<Policy>> {
    any_policies().prop_map(|mut policies| {
        for policy in &mut policies {
            policy.template.quorum.required_user_ids.clear();
            policy.template.requester_can_approve = true;
        }
        policies
    })
}

/// Checks the suggestion's slots. A slot is a group of interchangeable members, of which `count` must approve.
fn check_slots(
    found: &ApproverSuggestion,
    policies: &[Policy],
    approved: &Members,
    requester: Option<MemberId>,
    roster: &Roster,
) -> Result<(), TestCaseError> {
    let proposed: Members = found.members.iter().copied().collect();
    prop_assert_eq!(found.slots.iter().map(|slot| slot.count).sum::<usize>(), proposed.len());
    for slot in &found.slots {
        let from: Members = slot.from.iter().copied().collect();
        let here: Members = from.intersection(&proposed).copied().collect();
        prop_assert_eq!(here.len(), slot.count);
        let others: Members = &(&proposed - &from) | approved;
        for set in subsets_of_size(slot.count, &slot.from) {
            let teams = distinct_teams(set.iter().filter_map(|id| roster.member(*id)).map(|member| &member.teams));
            if !slot.different_teams || teams == set.len() {
                prop_assert!(all_satisfied(policies, &(&others | &set), requester, roster), "{:?} in {:?}", set, slot);
            }
        }
        // The slot lists every member who could replace one of its proposed approvers.
        for replaced in &here {
            let mut remaining = &proposed | approved;
            remaining.remove(replaced);
            for id in roster.members().map(|member| member.id).filter(|id| !remaining.contains(id)) {
                if all_satisfied(policies, &(&remaining | &Members::from([id])), requester, roster) {
                    prop_assert!(from.contains(&id), "{} is missing in {:?}", id, slot);
                }
            }
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn smallest_set_completes_the_quorum_and_no_smaller_set_does(
        policies in any_policies(), roster in any_roster(), approved_mask in 0u8..64, candidate_mask in prop_oneof![Just(63u8), 0u8..64],
        requester in any_requester(),
    ) {
        let (approved, candidates) = (pick(approved_mask, &MEMBERS), pick(candidate_mask, &MEMBERS));
        let policy_refs: Vec<&Policy> = policies.iter().collect();
        let found = smallest(&policy_refs, &own_approvals(&approved), &candidates, requester, &roster);
        let expected = min_approvers_needed(&policies, &approved, &candidates, requester, &roster);
        prop_assert_eq!(found.as_ref().map(|found| found.members.len()), expected);
        if let Some(found) = found {
            prop_assert!(found.proven);
            prop_assert!(found.members.is_subset(&candidates) && found.members.is_disjoint(&approved));
            prop_assert!(all_satisfied(&policies, &(&approved | &found.members), requester, &roster));
        }
    }

    #[test]
    fn slots_list_exactly_the_members_who_can_complete_the_quorum(
        policies in any_lenient_policies(), roster in any_roster(), approved_mask in prop_oneof![Just(0u8), 0u8..64],
        requester in any_requester(),
    ) {
        let approved = pick(approved_mask, &MEMBERS);
        let policy_refs: Vec<&Policy> = policies.iter().collect();
        if let Some(found) = suggest_approvers(&policy_refs, &own_approvals(&approved), requester, &roster) {
            check_slots(&found, &policies, &approved, requester, &roster)?;
            prop_assert_eq!(found.describe().is_empty(), found.members.is_empty());
        }
    }

    #[test]
    fn quorum_can_be_completed_exactly_if_all_members_together_satisfy_it(
        policies in any_policies(), roster in any_roster(), requester in any_requester(),
    ) {
        let policy_refs: Vec<&Policy> = policies.iter().collect();
        let everyone = || roster.members().map(|member| member.id);
        let satisfied = policies.iter().all(|policy| evaluate(policy, everyone(), requester, &roster).satisfied);
        prop_assert_eq!(suggest_approvers(&policy_refs, &BTreeSet::new(), requester, &roster).is_some(), satisfied);
    }
}
