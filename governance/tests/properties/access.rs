//! Property tests of restricted and private projects and clusters.

use crate::properties::config;
use crate::properties::delegation::with_delegations;
use crate::properties::histories::{HistoryRun, any_history};
use crate::properties::world::{ENVIRONMENTS, MEMBERS, PLACES, TEAMS, World, any_world};
use governance::delivery::audience::audience;
use governance::organization::grants::{Resource, ResourceAccess};
use governance::policy::Approval;
use governance::policy::approvers::{eligibility, eligible};
use governance::{Place, Request, Roster};
use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::json;
use std::collections::BTreeSet;

/// Generates the access of both projects and both clusters.
pub fn any_access() -> impl Strategy<Value = Vec<ResourceAccess>> {
    let mode = prop::sample::select(&["open", "restricted", "private", "private"][..]);
    let access = (mode, vec(0usize..6, TEAMS.len())).prop_map(|(mode, kinds)| {
        let grants = TEAMS.into_iter().zip(kinds).filter_map(|(team, kind)| match kind {
            0 | 1 => Some(json!({ "to": { "team": team }, "level": "request" })),
            2 => Some(json!({ "to": { "team": team }, "level": "request", "environments": [ENVIRONMENTS[0]] })),
            3 => Some(json!({ "to": { "team": team }, "level": "read" })),
            _ => None,
        });
        serde_json::from_value(json!({ "mode": mode, "grants": Vec::from_iter(grants) })).unwrap()
    });
    vec(access, 4)
}

pub fn with_access(roster: &Roster, access: Vec<ResourceAccess>) -> Roster {
    let resources = PLACES.into_iter().filter_map(|place| match place {
        Place::Project(id) => Some(Resource::from(id)),
        Place::Cluster(id) => Some(id.into()),
        _ => None,
    });
    roster.clone().with_access(resources.zip(access))
}

/// Returns each approval that an enforced policy would accept, with that policy's position.
fn accepted_approvals(request: &Request, roster: &Roster) -> BTreeSet<(usize, Approval)> {
    let roster = &request.narrow(roster);
    let approvals = || MEMBERS.into_iter().flat_map(|member| Approval::available_to(member, roster));
    let accepted = request.enforced().enumerate().flat_map(|(position, matched)| {
        let counts =
            |approval: &Approval| approval.eligibility(&matched.policy, request.requesters(), roster).is_eligible();
        approvals().filter(counts).map(move |approval| (position, approval))
    });
    accepted.collect()
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn everyone_who_can_approve_or_is_notified_can_read(
        (mut world, steps) in any_history(), access in any_access(), delegates in vec(0usize..12, MEMBERS.len()),
    ) {
        world.facts.roster = with_delegations(&world.facts.roster, &delegates);
        let Some((mut run, opened)) = HistoryRun::open(world) else { return Ok(()) };
        let roster = with_access(&run.world.facts.roster, access.clone());
        let heard = audience(None, &opened, &BTreeSet::new(), &MEMBERS.into(), &roster);
        let notified = heard.news.into_iter().map(|news| news.to).chain(heard.waiting.map(|waiting| waiting.on));
        for member in notified.flatten() {
            prop_assert!(opened.request.is_readable_by(member, &roster), "{}", member);
        }
        for step in steps {
            run.apply(step);
            let (request, roster) = (&run.request, &with_access(&run.world.facts.roster, access.clone()));
            let approvers = accepted_approvals(request, roster).into_iter().map(|(_, approval)| approval.by);
            for member in approvers.chain(request.reviews.iter().map(|review| review.by)).chain([request.requester]) {
                prop_assert!(request.is_readable_by(member, roster), "{} in {:?}", member, request);
            }
        }
    }

    #[test]
    fn eligible_members_at_a_restricted_target_equal_checking_each_one(world in any_world(), access in any_access()) {
        let Some((run, _)) = HistoryRun::open(world) else { return Ok(()) };
        let roster = run.request.narrow(&with_access(&run.world.facts.roster, access));
        for policy in &run.world.facts.policies.policies {
            let found = Vec::from_iter(eligible(policy, None, &roster).map(|(member, _)| member.id));
            let members = roster.members().map(|member| member.id);
            let expected = members.filter(|id| eligibility(policy, *id, None, &roster).is_eligible());
            prop_assert_eq!(found, Vec::from_iter(expected));
        }
    }

    #[test]
    fn access_removes_no_policy_and_adds_no_approver(
        mut world in any_world(), access in any_access(), delegates in vec(0usize..12, MEMBERS.len()),
    ) {
        world.facts.roster = with_delegations(&world.facts.roster, &delegates);
        let mut limited: World = world.clone();
        limited.facts.roster = with_access(&world.facts.roster, access);
        let (before, after) = (HistoryRun::open(world), HistoryRun::open(limited.clone()));
        prop_assert!(before.is_some() || after.is_none(), "access lets no one request who couldn't");
        if let Some((open, _)) = before {
            let widest = accepted_approvals(&open.request, &open.world.facts.roster);
            prop_assert!(accepted_approvals(&open.request, &limited.facts.roster).is_subset(&widest));
            if let Some((limited, _)) = after {
                prop_assert_eq!(limited.request.matched, open.request.matched);
                prop_assert_eq!(limited.request.gate, open.request.gate);
            }
        }
    }
}
