//! Rendering tests for simulations and replays.

use crate::html::html;
use app::components::replays::{ReplayReport, ReplaySummary};
use app::components::simulations::SimulationResult;
use app::moment::Moment;
use chrono::TimeDelta;
use governance::Action;
use governance::authoring::replay::Difference;
use governance::authoring::simulation::dry_run;
use governance::ids::RequestId;
use governance::policy::{Mode, Place};
use governance::request::Verdict;
use governance::samples::{CY, DI, EL, STAGING, binding, facts, noon, policy};
use governance::wire::Ref;
use governance::wire::replays::{ReplayGroup, ReplayView, ReplayedRequest, WaitingView};
use governance::wire::requests::TargetBody;
use governance::wire::simulations::{SimulatedReview, SimulationBody, SimulationView};
use governance::{Facts, Permission, Scope};
use leptos::prelude::*;
use uuid::Uuid;

fn moment() -> Moment {
    Moment { now: noon() + TimeDelta::minutes(12), zone: governance::timing::zone::Tz::Europe__Istanbul }
}

/// Simulates a deployment to production by the sample member El, with the given reviews.
fn simulate_deployment(facts: &Facts, reviews: &[(&str, Verdict)]) -> SimulationView {
    let review = |(by, verdict): &(&str, Verdict)| SimulatedReview { by: (*by).to_owned(), verdict: *verdict };
    let body = SimulationBody {
        actor: Some("El".into()),
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reviews: reviews.iter().map(review).collect(),
        ..SimulationBody::default()
    };
    let scenario = body.check(facts, DI, noon()).unwrap();
    SimulationView::from_dry_run(dry_run(&scenario.input, &scenario.reviews, facts, scenario.at), &scenario, facts)
}

fn render_simulation(simulation: SimulationView) -> String {
    html(|| view! { <SimulationResult simulation moment=moment() /> })
}

#[test]
fn result_lists_the_verdict_then_applicable_then_other_policies() {
    let mut facts = facts();
    let other = policy(7, "Staging Gate", Scope::Environment, facts.policies.policies[0].template.quorum.clone());
    facts.policies.bindings.push(binding(7, &other, Place::Environment(STAGING)));
    facts.policies.policies.push(other);
    insta::assert_snapshot!(render_simulation(simulate_deployment(
        &facts,
        &[("Bo", Verdict::Approve), ("El", Verdict::Approve)]
    )));
}

#[test]
fn result_mentions_a_missing_permission_and_policies_in_test_mode() {
    let mut facts = facts();
    facts.policies.bindings[0].mode = Mode::Observe;
    let mut simulation = simulate_deployment(&facts, &[]);
    simulation.lacks = Some(Permission::RequestsOpen);
    let html = render_simulation(simulation);
    assert!(html.contains("El can't request this"), "{html}");
    assert!(html.contains("No approval needed: no enforced policy applies."), "{html}");
    assert!(html.contains("In test mode. Otherwise, it would need 2 approvals"), "{html}");
}

fn replay() -> ReplayView {
    let request = |number: u64, lost: &[governance::ids::MemberId]| ReplayedRequest {
        id: RequestId(Uuid::from_u128(number.into())),
        number,
        action: Action::ReleaseDeploy,
        verb: "Deploy".into(),
        target: "api / production".to_owned(),
        requester: Ref::new(EL.0, "El"),
        created_at: noon(),
        gained: Vec::new(),
        lost: lost.iter().map(|id| Ref::new(id.0, facts().roster.member_name(*id))).collect(),
        quorum: false,
    };
    let group = |difference: Difference, count, requests| ReplayGroup {
        difference,
        description: difference.description().to_owned(),
        count,
        extra_approvals: None,
        requests,
    };
    ReplayView {
        in_doubt: 0,
        bypassed: 0,
        days: 30,
        since: noon() - TimeDelta::days(30),
        until: noon(),
        name: "Production Deploy Gate".to_owned(),
        version: Some(2),
        places: vec!["api / production".to_owned()],
        observed: 1,
        requests: 120,
        gone: 2,
        gated_then: 20,
        gated_now: 35,
        differences: vec![
            group(Difference::NewlyGated, 15, vec![request(42, &[])]),
            group(Difference::AsksOthers, 1, vec![request(41, &[CY, DI])]),
        ],
        waiting: Some(WaitingView {
            decisions: 20,
            median_seconds: 1_800,
            p90_seconds: 7_200,
            total_median_seconds: 27_000,
            total_p90_seconds: 108_000,
        }),
    }
}

#[test]
fn replay_shows_counts_then_requests_then_the_number_omitted() {
    insta::assert_snapshot!(html(|| view! { <ReplayReport replay=replay() moment=moment() /> }));
}

#[test]
fn replay_without_differences_says_that_nothing_would_change() {
    let replay = ReplayView { differences: Vec::new(), observed: 0, gone: 0, ..replay() };
    let html = html(|| view! { <ReplaySummary replay /> });
    assert!(html.contains("This wouldn't have changed any request."), "{html}");
    assert!(!html.contains("would have waited"), "{html}");
}
