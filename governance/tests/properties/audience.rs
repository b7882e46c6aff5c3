//! Property tests that only the right members are notified of changes to a request.

use crate::properties::config;
use crate::properties::histories::{HistoryRun, StepResult, any_history};
use crate::properties::oracle;
use crate::properties::world::{MEMBERS, World, pick};
use governance::delivery::audience::{Audience, audience};
use governance::evaluation::possible_contributors;
use governance::ids::MemberId;
use governance::policy::Approval;
use governance::request::Outcome;
use governance::{Mode, Policy, Request, StateName};
use proptest::prelude::*;
use std::collections::BTreeSet;

type Members = BTreeSet<MemberId>;

/// Returns whether these approvals satisfy every enforced policy, according to the oracle.
fn completes_quorum(request: &Request, by: &Members, world: &World) -> bool {
    let by: Vec<MemberId> = by.iter().copied().collect();
    let mut enforced = request.matched.iter().filter(|matched| matched.mode == Mode::Enforce);
    enforced.all(|matched| oracle::satisfied(&matched.policy, &by, Some(request.requester), &world.facts.roster))
}

/// Returns whether the member's approval could be the one that completes the quorum.
fn can_be_decisive(request: &Request, member: MemberId, world: &World) -> bool {
    let approved: Members = request.approvals().map(|approval| approval.of).collect();
    let others: Vec<MemberId> = MEMBERS.into_iter().filter(|id| *id != member && !approved.contains(id)).collect();
    let without = (0u8..1 << others.len()).map(|mask| &pick(mask, &others) | &approved);
    let mut without = without.filter(|set| !completes_quorum(request, set, world));
    !approved.contains(&member)
        && without.any(|set| completes_quorum(request, &(&set | &Members::from([member])), world))
}

fn audience_and_actors(before: Option<&Request>, outcome: &Outcome, world: &World) -> (Audience, Members) {
    let acting: Members = outcome.events().iter().filter_map(|event| event.actor.member_id()).collect();
    let participants = MEMBERS.into_iter().collect();
    (audience(before, outcome, &acting, &participants, &world.facts.roster), acting)
}

fn check_audience(before: Option<&Request>, outcome: &Outcome, world: &World) -> Result<(), TestCaseError> {
    let (heard, acting) = audience_and_actors(before, outcome, world);
    let active = |id: &MemberId| world.facts.roster.active(*id).is_some();
    for news in &heard.news {
        prop_assert!(news.to.iter().all(|id| active(id) && !acting.contains(id)), "{:?}", news);
    }
    let after = &outcome.request;
    if let Some(waiting) = &heard.waiting {
        for member in &waiting.on {
            prop_assert!(active(member) && can_be_decisive(after, *member, world), "{} in {:?}", member, waiting);
        }
        let pending = after.state.name() == StateName::Pending;
        for member in MEMBERS.into_iter().filter(|id| pending && active(id) && can_be_decisive(after, *id, world)) {
            prop_assert!(waiting.on.contains(&member), "{} is not in {:?}", member, waiting);
        }
        let allowed = after.enforced().any(|matched| matched.policy.template.requester_can_approve);
        prop_assert!(allowed || !waiting.on.contains(&after.requester));
        prop_assert!(waiting.on.is_empty() || after.state.name() == StateName::Pending);
    }
    check_needed_members(after, world)?;
    // Every state change updates the list of members that the request waits for.
    let state_changed = before.is_some_and(|before| before.state.name() != after.state.name());
    prop_assert!(!state_changed || heard.waiting.is_some());
    Ok(())
}

/// Checks that `Request::needs_member`, which uses caches and shortcuts, agrees with `possible_contributors`.
fn check_needed_members(request: &Request, world: &World) -> Result<(), TestCaseError> {
    let (roster, approved): (_, BTreeSet<Approval>) = (&world.facts.roster, request.approvals().collect());
    let policies: Vec<&Policy> = request.enforced().map(|matched| &matched.policy).collect();
    for member in MEMBERS {
        let requester = Some(request.requester).filter(|id| *id == member || approved.contains(&(*id).into()));
        let takes_part = possible_contributors(&policies, &approved, requester, roster).contains(&member);
        let pending = request.state.name() == StateName::Pending;
        prop_assert_eq!(request.needs_member(member, roster), pending && takes_part, "{} in {:?}", member, request);
    }
    Ok(())
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn decisive_approvers_are_notified_and_no_one_of_their_own_action(
        (world, steps) in any_history(),
    ) {
        if let Some((mut run, outcome)) = HistoryRun::open(world) {
            check_audience(None, &outcome, &run.world)?;
            for step in steps {
                let before = run.request.clone();
                if let StepResult::Applied(outcome, _) = run.apply(step) {
                    check_audience(Some(&before), &outcome, &run.world)?;
                }
            }
        }
    }
}
