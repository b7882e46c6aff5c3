//! Property tests of approvals by delegates.

use crate::properties::config;
use crate::properties::histories::HistoryRun;
use crate::properties::oracle;
use crate::properties::world::{MEMBERS, any_gated_world, any_policy, any_roster};
use chrono::NaiveDate;
use governance::evaluation::evaluate;
use governance::ids::{DelegationId, MemberId};
use governance::organization::people::Delegation;
use governance::policy::Approval;
use governance::request::ReviewInput;
use governance::request::{Review, Verdict};
use governance::wire::requests::{RequestView, Viewer};
use governance::{Confirmation, Factor, Roster, StateName};
use proptest::collection::vec;
use proptest::prelude::*;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Generates at most one approval per member, in their own name or on someone else's behalf.
fn any_approvals() -> impl Strategy<Value = Vec<Approval>> {
    vec(0usize..9, MEMBERS.len()).prop_map(|names| {
        let each = MEMBERS.into_iter().zip(names);
        each.filter_map(|(by, of)| MEMBERS.get(of).map(|of| Approval { of: *of, by })).collect()
    })
}

/// Adds active delegations. `delegates[i]` is the index of member `i`'s delegate. An out-of-range index means no
/// delegate.
pub fn with_delegations(roster: &Roster, delegates: &[usize]) -> Roster {
    let each = MEMBERS.into_iter().zip(delegates);
    let delegations = each.filter_map(|(from, to)| {
        let to = *MEMBERS.get(*to).filter(|to| **to != from)?;
        let (first, last) = (NaiveDate::MIN, NaiveDate::MAX);
        Some(Delegation { id: DelegationId(Uuid::nil()), from, to, first, last, note: String::new() })
    });
    roster.clone().with_delegations(delegations)
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn delegates_never_satisfy_a_policy_that_the_delegators_could_not(
        mut policy in any_policy(0), roster in any_roster(), by in any_approvals(), allowed in any::<bool>(),
        requester in prop::option::of(0usize..6),
    ) {
        policy.template.allow_delegates = allowed;
        let requester = requester.map(|place| MEMBERS[place]);
        let verdict = evaluate(&policy, by.iter().copied(), requester, &roster);
        // The policy would also be satisfied if the represented members had approved in person.
        let names: Vec<MemberId> = by.iter().map(|approval| approval.of).collect();
        prop_assert!(!verdict.satisfied || oracle::satisfied(&policy, &names, requester, &roster));
        // No person who approved is counted twice.
        let acted: BTreeSet<MemberId> = by.iter().map(|approval| approval.by).collect();
        prop_assert!(verdict.counted.len() <= acted.len());
        let own: Vec<MemberId> = by.iter().filter(|approval| !approval.is_delegated()).map(|own| own.of).collect();
        if !allowed {
            prop_assert_eq!(verdict.satisfied, oracle::satisfied(&policy, &own, requester, &roster));
        }
    }

    #[test]
    fn requester_never_counts_through_a_delegate_or_as_one(
        mut policy in any_policy(0), roster in any_roster(), by in any_approvals(), requester in 0usize..6,
    ) {
        policy.template.allow_delegates = true;
        policy.template.requester_can_approve = false;
        let requester = MEMBERS[requester];
        let others = by.iter().copied().filter(|approval| ![approval.of, approval.by].contains(&requester));
        let without = evaluate(&policy, others, Some(requester), &roster);
        prop_assert_eq!(evaluate(&policy, by.iter().copied(), Some(requester), &roster), without);
    }

    #[test]
    fn count_only_view_agrees_with_the_full_view_on_approvers_and_absences(
        mut world in any_gated_world(), delegates in vec(0usize..9, MEMBERS.len()), allowed in any::<bool>(),
        approvals in any_approvals(), reviewed in 0usize..3,
    ) {
        for policy in &mut world.facts.policies.policies {
            policy.template.allow_delegates = allowed;
        }
        world.facts.roster = with_delegations(&world.facts.roster, &delegates);
        let Some((run, _)) = HistoryRun::open(world) else { return Ok(()) };
        let (facts, mut request, at) = (&run.world.facts, run.request, run.now);
        request.reviews.extend(approvals.into_iter().take(reviewed).map(|approval| {
            let on_behalf_of = approval.is_delegated().then_some(approval.of);
            Review { by: approval.by, on_behalf_of, verdict: Verdict::Approve, comment: String::new(), at, confirmed: None, via: None }
        }));
        let viewer = Viewer { member: MEMBERS[0], token: false };
        let named = RequestView::new(&request, None, facts, viewer, "", at);
        let counted = RequestView::with_counts(&request, None, facts, viewer, "", at);
        for (named, counted) in named.policies.iter().zip(&counted.policies) {
            prop_assert_eq!(counted.eligible_count, Some(named.eligible.len()));
            prop_assert_eq!(&counted.away, &named.away);
        }
    }

    #[test]
    fn every_awaited_member_can_approve_and_their_approval_counts(
        mut world in any_gated_world(), delegates in vec(0usize..9, MEMBERS.len()), allowed in any::<u8>(),
        first in 0usize..6,
    ) {
        for (place, policy) in world.facts.policies.policies.iter_mut().enumerate() {
            policy.template.allow_delegates = allowed & (1 << (place % 8)) != 0;
        }
        world.facts.roster = with_delegations(&world.facts.roster, &delegates);
        let Some((run, _)) = HistoryRun::open(world) else { return Ok(()) };
        let (facts, mut request) = (&run.world.facts, run.request);
        let confirmed = Some(Confirmation { by: Factor::Code, at: run.now });
        // Start with one approval, which the member gives for themselves or as a delegate.
        if let Some(name) = request.review_options(MEMBERS[first], &facts.roster).first()
            && let Ok(outcome) = request.clone().review(ReviewInput::new(*name, Verdict::Approve).with_confirmation(confirmed), facts, run.now)
        {
            request = outcome.request;
        }
        let waits = request.awaited_approvers(&facts.roster);
        prop_assert!(waits.is_empty() || request.state.name() == StateName::Pending);
        for member in MEMBERS {
            let names = request.review_options(member, &facts.roster);
            if waits.contains(&member) || request.needs_member(member, &facts.roster) {
                let before = request.verdicts(&facts.roster);
                let approve = Verdict::Approve;
                let approved = request.clone().review(ReviewInput::new(names[0], approve).with_confirmation(confirmed), facts, run.now);
                let after = approved.unwrap().request.verdicts(&facts.roster);
                let counted = before.iter().zip(&after).any(|(before, after)| before.counted.len() < after.counted.len());
                prop_assert!(counted, "{:?} in {:?}", names, request);
            }
        }
    }
}
