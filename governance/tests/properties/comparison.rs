//! A version that compares as the same or as stronger lets nothing run that the old one held, also beside another
//! policy.

use chrono::TimeDelta;
use governance::authoring::analysis::compare;
use governance::event::Actor;
use governance::ids::MemberId;
use governance::payloads::danger::Assessment;
use governance::policy::{Approvers, Quorum, TicketRule};
use governance::request::RequestInput;
use governance::request::ReviewInput;
use governance::request::{ChatContext, Verdict};
use governance::samples::{ANA, BO, CY, DI, PLATFORM, SRE, facts_with, noon, policy, request_input};
use governance::timing::options::RequestOptions;
use governance::{Confirmation, Factor, Place, Policy, Request, Scope, StateName};
use proptest::prelude::*;
use proptest::sample::select;

/// Each of a policy's settings, as a choice among three values.
type Settings = [u8; 7];

const APPROVERS: [MemberId; 4] = [ANA, BO, CY, DI];

fn build(number: u128, [approvals, approvers, step_up, chat, cool_off, ticket, stage]: Settings) -> Policy {
    let quorum = Quorum { min_approvals: u32::from(approvals == 2), ..Quorum::default() };
    let mut policy = policy(number, &format!("Policy {number}"), Scope::Organization, quorum);
    let template = &mut policy.template;
    let team = |team| Approvers { teams: [team].into(), ..Approvers::default() };
    template.approvers = [None, Some(team(SRE)), Some(team(PLATFORM))][usize::from(approvers)].clone();
    (template.require_step_up, template.allow_chat_approval) = (step_up == 2, chat > 0);
    template.wait_minutes = (cool_off > 0).then_some(u32::from(cool_off) * 5);
    // A policy without approvals can be saved only if it requires something else.
    let needs_ticket = ticket == 2 || (approvals < 2 && cool_off == 0);
    template.conditions.require_ticket = needs_ticket.then(|| TicketRule { prefixes: vec!["OPS-".into()], link: None });
    template.stage = (stage > 0).then_some(stage.into());
    policy
}

#[derive(Clone, Copy, Debug)]
enum Channel {
    Page,
    PageWithPasskey,
    Slack,
}

#[derive(Clone, Debug)]
struct Attempt {
    has_ticket: bool,
    approvals: Vec<(MemberId, Channel)>,
    /// A member who tries to cancel the request right after its approval.
    objector: Option<MemberId>,
    minutes_until_claim: i64,
}

fn attempt() -> impl Strategy<Value = Attempt> {
    let approval = (select(&APPROVERS[..]), select(&[Channel::Page, Channel::PageWithPasskey, Channel::Slack][..]));
    (
        any::<bool>(),
        prop::collection::vec(approval, 0..3),
        prop::option::of(select(&APPROVERS[..3])),
        select(&[0, 5, 10][..]),
    )
        .prop_map(|(has_ticket, approvals, objector, minutes_until_claim)| Attempt {
            has_ticket,
            approvals,
            objector,
            minutes_until_claim,
        })
}

fn runs(policies: [&Policy; 2], attempt: &Attempt) -> bool {
    let (facts, now) = (facts_with(policies.map(|policy| (policy.clone(), Place::Organization))), noon());
    let options =
        RequestOptions { tickets: Vec::from_iter(attempt.has_ticket.then(|| "OPS-1".into())), ..Default::default() };
    let Ok(opened) = Request::open(
        RequestInput { options, assessment: Some(Assessment::NO_PAYLOAD), ..request_input() },
        &facts,
        now,
    ) else {
        return false;
    };
    let context = ChatContext {
        requires_second_factor: false,
        shows_all_dangers: true,
        has_bound_command: false,
        has_objections: false,
    };
    let mut request = opened.request;
    // The second round is for approvers whose stage wasn't open yet.
    for (by, channel) in attempt.approvals.iter().chain(&attempt.approvals) {
        let passkey =
            matches!(channel, Channel::PageWithPasskey).then_some(Confirmation { by: Factor::Passkey, at: now });
        let reviewed = match channel {
            Channel::Slack => request.clone().review_in_chat(&facts, *by, Verdict::Approve, "", context, now).ok(),
            _ => request
                .clone()
                .review(ReviewInput::new(*by, Verdict::Approve).with_confirmation(passkey), &facts, now)
                .ok(),
        };
        request = reviewed.map_or(request, |outcome| outcome.request);
    }
    let is_stopped =
        attempt.objector.is_some_and(|by| request.clone().cancel(&facts, Actor::member(by), "", now).is_ok());
    let claimed_at = now + TimeDelta::minutes(attempt.minutes_until_claim);
    request.state_at(claimed_at) == StateName::Approved
        && !is_stopped
        && request.claim_violations(&facts, claimed_at).is_empty()
}

proptest! {
    #![proptest_config(super::config())]

    #[test]
    fn same_or_stronger_version_lets_nothing_more_run(
        settings in prop::array::uniform7(0..3_u8),
        edits in prop::collection::vec((0..7_usize, 0..3_u8), 1..3),
        beside in prop::array::uniform6(0..3_u8),
        attempts in prop::collection::vec(attempt(), 40),
    ) {
        let mut edited = settings;
        for (setting, value) in edits {
            edited[setting] = value;
        }
        let [a, b, c, d, e, f] = beside;
        let (old, new, other) = (build(1, settings), build(1, edited), build(2, [2, a, b, c, d, e, f]));
        let comparison = compare(&old.template, &new.template, &[Place::Organization], &facts_with([]), noon());
        for mut attempt in attempts.into_iter().filter(|_| !comparison.change().can_weaken()) {
            // Naming fewer approvers for a quorum is stronger, although fewer can then reject or stop a request.
            attempt.objector = attempt.objector.filter(|_| old.template.quorum.asks_for_nothing());
            prop_assert!(runs([&old, &other], &attempt) || !runs([&new, &other], &attempt), "{attempt:?}");
        }
    }
}

#[test]
fn policy_without_approvals_is_weaker_without_its_step_up_or_those_who_can_stop_it() {
    let old = build(1, [0, 1, 2, 0, 1, 0, 0]).template;
    let without_step_up = build(1, [0, 1, 0, 0, 2, 0, 0]).template;
    let without_approvers = governance::Template { approvers: Some(Approvers::default()), ..old.clone() };
    for new in [without_step_up, without_approvers] {
        assert!(compare(&old, &new, &[Place::Organization], &facts_with([]), noon()).change().can_weaken(), "{new:?}");
    }
}

#[test]
fn policy_without_approvals_leaves_slack_to_the_others() {
    let (ticket, gate) = (build(1, [0; 7]), build(2, [2, 1, 0, 1, 0, 0, 0]));
    let attempt =
        Attempt { has_ticket: true, approvals: vec![(ANA, Channel::Slack)], objector: None, minutes_until_claim: 0 };
    assert!(runs([&ticket, &gate], &attempt));
}
