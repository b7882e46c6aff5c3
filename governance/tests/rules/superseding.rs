//! Tests of superseding a request with a newer one that has the same action and target.

use crate::rules::fixtures::{
    approvals, approve, approved_by, event_kinds, grant, open_request, org_facts, policy_needing, state,
};
use chrono::TimeDelta;
use governance::event::{Actor, EventDetail, EventKind};
use governance::ids::{ClaimId, RequestId};
use governance::organization::action::Definition;
use governance::payloads::payload;
use governance::policy::Quorum;
use governance::request::ReviewInput;
use governance::request::{RequestInput, State, Verdict};
use governance::samples::{ANA, API, BO, CY, DI, EL, EU_1, PRODUCTION, STAGING, noon, request_input};
use governance::wire::requests::{RequestView, Viewer};
use governance::{Action, Facts, Permission, Refusal, Request, Superseding, Target, Violation};
use std::collections::BTreeSet;
use uuid::Uuid;

const NEWER_REQUEST_ID: RequestId = RequestId(Uuid::from_u128(302));
const CLAIM: ClaimId = ClaimId(Uuid::from_u128(81));

/// Returns Bo's request #45, which has the same action and target as El's.
fn newer_request(facts: &Facts) -> Request {
    Request::open(RequestInput { id: NEWER_REQUEST_ID, number: 45, requester: BO, ..request_input() }, facts, noon())
        .unwrap()
        .request
}

/// Returns El's request, marked as superseded by #45.
fn superseded_request(facts: &Facts) -> Request {
    Request { superseded_by: Some((NEWER_REQUEST_ID, 45)), ..open_request(facts) }
}

/// Reviews the request as Ana, who acknowledges the newer request with the number `newer`.
fn review_acknowledging(
    request: Request,
    facts: &Facts,
    verdict: Verdict,
    newer: Option<u64>,
) -> Result<Request, Refusal> {
    request.review(ReviewInput::new(ANA, verdict).despite_newer(newer), facts, noon()).map(|outcome| outcome.request)
}

fn superseding_key(action: Action, target: Target) -> Option<String> {
    Request { target, ..with_action(action, open_request(&org_facts([policy_needing(1)]))) }.supersede_key()
}

fn with_action(action: Action, request: Request) -> Request {
    Request { action, definition: Definition::for_built_in(action).unwrap().clone().into(), ..request }
}

#[test]
fn releases_promotions_and_rollbacks_of_one_target_share_a_superseding_key() {
    let to = |environment| Target { project: Some(API), environment: Some(environment), cluster: None };
    let deploy = superseding_key(Action::ReleaseDeploy, to(PRODUCTION));
    for action in [Action::ReleaseDeploy, Action::PromotionExecute, Action::RollbackExecute] {
        assert_eq!(deploy, superseding_key(action, to(PRODUCTION)));
    }
    let others = [
        superseding_key(Action::EnvironmentFreeze, to(PRODUCTION)),
        superseding_key(Action::ReleaseDeploy, to(STAGING)),
        superseding_key(Action::ReleaseDeploy, Target { cluster: Some(EU_1), ..to(PRODUCTION) }),
        superseding_key(Action::ReleaseDeploy, Target { environment: None, ..to(PRODUCTION) }),
    ];
    for other in others {
        assert!(other.is_some() && other != deploy, "{other:?}");
    }
}

#[test]
fn actions_identified_only_by_their_payload_have_no_superseding_key() {
    let left_out: BTreeSet<&str> = Action::BUILT_IN
        .iter()
        .filter(|action| superseding_key(**action, Target::ORGANIZATION).is_none())
        .map(Action::key)
        .collect();
    let expected = [
        "break_glass.initiate",
        "cluster.restart",
        "cluster.rollback",
        "cluster.scale",
        "command.execute",
        "environment.policy_update",
        "manifest.apply",
        "resource.delete",
        "token.issue",
    ];
    assert_eq!(left_out, BTreeSet::from(expected));
}

#[test]
fn cancelled_rejected_or_expired_newer_request_supersedes_nothing() {
    let facts = org_facts([policy_needing(1)]);
    let (older, newer) = (open_request(&facts), newer_request(&facts));
    assert!(newer.supersedes(&older, noon()));
    assert!(!older.supersedes(&newer, noon()), "not the other way round");
    assert!(!older.supersedes(&older, noon()), "nor itself");
    let elsewhere =
        Request { target: Target { project: Some(API), environment: Some(STAGING), cluster: None }, ..newer.clone() };
    assert!(!elsewhere.supersedes(&older, noon()));

    let approved = newer.clone().review(ReviewInput::new(ANA, Verdict::Approve), &facts, noon()).unwrap().request;
    let executing = approved.clone().claim(&facts, Actor::member(BO), CLAIM, payload::digest(None), noon());
    for stands in [approved.clone(), executing.unwrap().outcome.request] {
        assert!(stands.supersedes(&older, noon()), "{:?}", stands.state);
    }
    let cancelled = newer.clone().cancel(&facts, Actor::member(BO), "", noon()).unwrap().request;
    let rejected = newer.clone().review(ReviewInput::new(ANA, Verdict::Reject), &facts, noon()).unwrap().request;
    for gone in [cancelled, rejected] {
        assert!(!gone.supersedes(&older, noon()), "{:?}", gone.state);
    }
    let lapsed = noon() + TimeDelta::hours(24);
    assert!(!approved.supersedes(&older, lapsed), "its deadline counts, recorded or not");
    for decided in [approved_by(&facts, &[ANA]), older.cancel(&facts, Actor::member(EL), "", noon()).unwrap().request] {
        assert!(!newer.supersedes(&decided, noon()), "only pending ones are superseded: {:?}", decided.state);
    }
}

#[test]
fn older_request_is_marked_or_cancelled_depending_on_the_setting() {
    let mut facts = org_facts([policy_needing(1)]);
    let newer = newer_request(&facts);
    let marked = open_request(&facts).supersede_by(&newer, &facts, noon()).unwrap();
    assert_eq!(event_kinds(&marked), [EventKind::RequestSuperseded]);
    assert_eq!(marked.request, superseded_request(&facts), "it keeps waiting");
    let event = &marked.events()[0];
    assert!(!event.prominent());
    assert_eq!(event.actor, Actor::member(BO));
    assert_eq!(event.detail.sentence(), "opened #45, which supersedes this request");

    facts.settings.superseding = Superseding::Cancel;
    let cancelled = open_request(&facts).supersede_by(&newer, &facts, noon()).unwrap();
    assert_eq!(event_kinds(&cancelled), [EventKind::RequestSuperseded, EventKind::RequestCancelled]);
    assert_eq!(cancelled.request.state, State::Cancelled { at: noon(), by: BO });
    assert_eq!(cancelled.events()[1].detail, EventDetail::RequestCancelled { comment: "Superseded by #45".into() });

    assert_eq!(newer.supersede_by(&open_request(&facts), &facts, noon()), None, "an older one takes nobody's place");
}

#[test]
fn approving_a_superseded_request_requires_the_newest_request_number() {
    let facts = org_facts([policy_needing(1)]);
    let refusal = Refusal::Superseded { by: 45, id: NEWER_REQUEST_ID };
    let approves = |newer| review_acknowledging(superseded_request(&facts), &facts, Verdict::Approve, newer);
    assert_eq!(approves(None), Err(refusal.clone()));
    assert_eq!(approves(Some(43)), Err(refusal.clone()), "of one that is newer no more");
    assert_eq!(state(&approves(Some(45)).unwrap()), governance::StateName::Approved);
    assert_eq!(refusal.to_string(), "superseded by #45. To approve this one anyway, confirm it");
    assert!(
        review_acknowledging(open_request(&facts), &facts, Verdict::Approve, Some(45)).is_ok(),
        "nothing is asked where nothing is newer"
    );
}

#[test]
fn rejecting_a_superseded_request_does_not_need_the_newer_request_number() {
    let facts = org_facts([policy_needing(1)]);
    let rejected = review_acknowledging(superseded_request(&facts), &facts, Verdict::Reject, None).unwrap();
    assert_eq!(rejected.state, State::Rejected { at: noon(), by: ANA });
}

#[test]
fn other_refusals_come_before_the_superseded_refusal() {
    let facts = org_facts([policy_needing(2)]);
    let review =
        |request: Request, by, now| request.review(ReviewInput::new(by, Verdict::Approve), &facts, now).map(|_| ());
    let cancelled = superseded_request(&facts).cancel(&facts, Actor::member(EL), "", noon()).unwrap().request;
    assert_eq!(review(cancelled, ANA, noon()), Err(Refusal::RequestNotFound));
    assert_eq!(review(superseded_request(&facts), EL, noon()), Err(Refusal::NotEligible));
    let once = approve(open_request(&facts), &facts, ANA).unwrap().request;
    assert_eq!(
        review(Request { superseded_by: Some((NEWER_REQUEST_ID, 45)), ..once }, ANA, noon()),
        Err(Refusal::AlreadyReviewed)
    );
    let late = noon() + TimeDelta::days(7);
    assert_eq!(review(superseded_request(&facts), ANA, late), Err(Refusal::Closed(governance::StateName::Expired)));
}

#[test]
fn membership_change_does_not_auto_approve_a_superseded_request() {
    let quorum = Quorum { required_team_ids: [governance::samples::SRE].into(), ..approvals(1) };
    let mut facts = org_facts([governance::samples::policy(1, "Gate", governance::Scope::Organization, quorum)]);
    let waiting = approve(open_request(&facts), &facts, CY).unwrap().request;
    crate::rules::fixtures::change_member(&mut facts, CY, |member| {
        member.teams.insert(governance::samples::SRE);
    });
    let superseded = Request { superseded_by: Some((NEWER_REQUEST_ID, 45)), ..waiting.clone() };
    assert_eq!(superseded.clone().reconsider(&facts, noon()), None);
    assert!(waiting.reconsider(&facts, noon()).is_some(), "it does where nothing is newer");
    assert!(
        review_acknowledging(superseded, &facts, Verdict::Approve, Some(45)).unwrap().state
            != open_request(&facts).state
    );
}

#[test]
fn approved_request_can_still_be_claimed() {
    let facts = org_facts([policy_needing(1)]);
    let approved = approved_by(&facts, &[ANA]);
    let decision = approved.claim(&facts, Actor::member(EL), CLAIM, payload::digest(None), noon()).unwrap();
    assert_eq!(decision.answer, Ok(CLAIM));
}

#[test]
fn claim_after_a_newer_request_ran_must_be_allowed_explicitly() {
    let facts = org_facts([policy_needing(1)]);
    let ran = |newer, request| Request { ran_since: Some((NEWER_REQUEST_ID, newer)), ..request };
    let claim = |request: Request| {
        let predicted = request.claim_violations(&facts, noon());
        let decision = request.claim(&facts, Actor::member(EL), CLAIM, payload::digest(None), noon()).unwrap();
        assert_eq!(decision.answer, if predicted.is_empty() { Ok(CLAIM) } else { Err(Refusal::Violations(predicted)) });
        decision.answer
    };
    let older = ran(45, approved_by(&facts, &[ANA]));
    let refused = Err(Refusal::Violations(vec![Violation::newer_released(45)]));
    assert_eq!(claim(older.clone()), refused);
    let by_bo = older.clone().allow_older(&facts, Actor::member(BO), noon());
    assert_eq!(by_bo, Err(Refusal::MayNot(Permission::RequestsManage)), "who cannot claim it cannot allow it");

    let allowed = older.allow_older(&facts, Actor::member(EL), noon()).unwrap().unwrap();
    assert_eq!(event_kinds(&allowed), [EventKind::OlderAllowed]);
    assert_eq!(claim(allowed.request.clone()), Ok(CLAIM));
    assert_eq!(allowed.request.clone().allow_older(&facts, Actor::member(EL), noon()), Ok(None), "once is enough");
    assert!(claim(ran(46, allowed.request)).is_err(), "until yet another one runs");
}

#[test]
fn newer_request_can_outdate_only_a_quorum_approval_of_a_replaceable_action() {
    let gated = org_facts([policy_needing(1)]);
    assert_eq!(approved_by(&gated, &[ANA]).outdatable_since(), Some(noon()));
    assert_eq!(open_request(&gated).outdatable_since(), None, "it is pending");
    assert_eq!(open_request(&org_facts([])).outdatable_since(), None, "no policy gates it");
    let command = with_action(Action::CommandExecute, approved_by(&gated, &[ANA]));
    assert_eq!(command.outdatable_since(), None, "two commands are two things");
    let rollback = with_action(Action::RollbackExecute, approved_by(&gated, &[ANA]));
    assert_eq!(rollback.supersede_key(), approved_by(&gated, &[ANA]).supersede_key(), "both change what runs");
}

#[test]
fn view_names_the_newer_request_only_while_the_older_is_pending() {
    let mut facts = org_facts([policy_needing(1)]);
    grant(&mut facts, &[DI], &[Permission::RequestsManage]);
    let viewer = Viewer { member: ANA, token: false };
    let newer_in_view = |request: &Request| RequestView::new(request, None, &facts, viewer, "", noon()).superseded_by;
    assert_eq!(newer_in_view(&superseded_request(&facts)).map(|newer| newer.number), Some(45));
    let approved = review_acknowledging(superseded_request(&facts), &facts, Verdict::Approve, Some(45)).unwrap();
    assert_eq!(newer_in_view(&approved), None);
}
