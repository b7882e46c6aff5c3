//! Tests of the simulator, which predicts the outcome of a request and its reviews.

use crate::rules::fixtures::simulation_view;
use crate::rules::fixtures::{
    bind, change_member, custom_policy, deactivate, freeze, only_approvers, org_facts, policy_needing, timestamp,
};
use governance::authoring::simulation::{Simulation, simulate};
use governance::policy::approvers::EligibilityReason;
use governance::request::Verdict;
use governance::samples::{
    ANA, API, BO, CY, DI, EL, PRODUCTION, SRE, STAGING, TO_PRODUCTION, facts, noon, policy, request_input,
};
use governance::wire::requests::TargetBody;
use governance::wire::simulations::{SimulatedReview, SimulationBody};
use governance::{Action, Facts, Gate, Mode, Permission, Place, Scope, StateName};

fn simulate_reviews(facts: &Facts, reviews: &[(governance::ids::MemberId, Verdict)]) -> Simulation {
    simulate(&request_input(), reviews, facts, noon())
}

fn state_and_summary(simulation: &Simulation, facts: &Facts) -> (Option<StateName>, String) {
    (simulation.state(), simulation.summary(facts))
}

#[test]
fn simulation_explains_why_each_policy_applies_or_not() {
    let mut facts = facts();
    let other = policy(9, "Another", Scope::Environment, policy_needing(1).template.quorum);
    bind(&mut facts, 9, &other, Place::Environment(STAGING), Mode::Enforce);
    let simulation = simulate_reviews(&facts, &[]);
    let summaries: Vec<_> = simulation.policies.iter().map(|tried| tried.why.description.as_str()).collect();
    assert_eq!(summaries, ["Another doesn't apply", "Production Deploy Gate applies"]);
    assert!(simulation.policies[0].standing.is_none());
    assert_eq!(simulation.policies[0].why.because[0].description, "doesn't apply to this target");
    let standing = simulation.policies[1].standing.as_ref().unwrap();
    let eligible: Vec<_> = standing.eligible.iter().map(|(member, _)| *member).collect();
    assert_eq!(eligible, [ANA, BO, CY, DI], "the requester is not among them");
    assert_eq!(standing.eligible[0].1, EligibilityReason::Team(SRE));
    assert_eq!(
        state_and_summary(&simulation, &facts),
        (Some(StateName::Pending), "approval required by Production Deploy Gate".into())
    );
}

#[test]
fn simulated_reviews_follow_the_real_rules_and_list_remaining_approvers() {
    let facts = facts();
    let simulation =
        simulate_reviews(&facts, &[(BO, Verdict::Approve), (BO, Verdict::Approve), (EL, Verdict::Approve)]);
    let codes: Vec<_> =
        simulation.played.reviews.iter().map(|result| result.as_ref().err().map(|refusal| refusal.code())).collect();
    assert_eq!(codes, [None, Some("already-reviewed"), Some("not-eligible")]);
    assert_eq!(simulation.finish.as_ref().unwrap().members, [ANA]);
    let done = simulate_reviews(&facts, &[(BO, Verdict::Approve), (ANA, Verdict::Approve)]);
    assert_eq!(
        state_and_summary(&done, &facts),
        (Some(StateName::Approved), "approved: its policy is satisfied".into())
    );
    assert_eq!(done.finish, None);
    let rejected = simulate_reviews(&facts, &[(CY, Verdict::Reject), (ANA, Verdict::Approve)]);
    assert_eq!(state_and_summary(&rejected, &facts), (Some(StateName::Rejected), "rejected by Cy".into()));
    assert_eq!(rejected.played.reviews[1].as_ref().unwrap_err().code(), "closed");
}

#[test]
fn blocked_simulation_gives_the_violations_and_no_remaining_approvers() {
    let mut facts = org_facts([custom_policy(1, |policy| policy.template.conditions.require_reason = true)]);
    freeze(&mut facts, PRODUCTION, "incident");
    let input = governance::request::RequestInput { reason: " ".into(), ..request_input() };
    let simulation = simulate(&input, &[], &facts, noon());
    assert_eq!(simulation.played.decision.gate, Gate::Blocked);
    assert_eq!(simulation.state(), None);
    let summary = simulation.summary(&facts);
    assert!(summary.starts_with("blocked: Gate requires a reason; production is frozen"), "{summary}");
    assert_eq!(simulation.finish, None);
}

#[test]
fn missing_permission_is_reported_and_the_simulation_still_runs() {
    let mut facts = facts();
    deactivate(&mut facts, EL);
    let simulation = simulate_reviews(&facts, &[]);
    assert_eq!(simulation.lacks, Some(Permission::RequestsOpen));
    assert_eq!(simulation.state(), Some(StateName::Pending));
    change_member(&mut facts, EL, |member| member.active = true);
    assert_eq!(simulate_reviews(&facts, &[]).lacks, None);
    let input = governance::request::RequestInput { action: Action::EnvironmentFreeze, ..request_input() };
    assert_eq!(simulate(&input, &[], &facts, noon()).lacks, Some(Permission::ResourcesManage));
}

#[test]
fn observed_policy_does_not_require_approval() {
    let mut facts = org_facts([]);
    bind(
        &mut facts,
        1,
        &custom_policy(1, |policy| policy.template.approvers = only_approvers(&[BO])),
        Place::Organization,
        Mode::Observe,
    );
    let simulation = simulate_reviews(&facts, &[]);
    assert_eq!(simulation.state(), Some(StateName::Approved));
    assert_eq!(simulation.summary(&facts), "no approval needed: no enforced policy applies");
    let standing = simulation.policies[0].standing.as_ref().unwrap();
    assert_eq!((standing.mode, standing.eligible.as_slice()), (Mode::Observe, &[(BO, EligibilityReason::Named)][..]));
    assert!(!standing.verdict.satisfied);
}

fn simulation_body() -> SimulationBody {
    SimulationBody {
        actor: Some("El".into()),
        action: "release.deploy".into(),
        target: TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None },
        reviews: vec![SimulatedReview { by: "bo@example.com".into(), verdict: Verdict::Approve }],
        ..SimulationBody::default()
    }
}

#[test]
fn members_resolve_by_name_or_email_and_actor_and_time_have_defaults() {
    let facts = facts();
    let scenario = simulation_body().check(&facts, DI, noon()).unwrap();
    assert_eq!((scenario.input.requester, scenario.input.target, scenario.at), (EL, TO_PRODUCTION, noon()));
    assert_eq!(scenario.reviews, [(BO, Verdict::Approve)]);
    let scenario = SimulationBody { actor: None, ..simulation_body() }.check(&facts, DI, noon()).unwrap();
    assert_eq!(scenario.input.requester, DI);
    let view = simulation_view(&simulation_body().check(&facts, DI, noon()).unwrap(), &facts);
    assert_eq!(view.finish.unwrap().description, "Ana");
    assert_eq!(view.policies[0].standing.as_ref().unwrap().eligible[0].ground, "member of SRE");
    assert_eq!(view.target.name, "api / production");
}

#[test]
fn missing_approval_names_the_member_who_can_give_it() {
    let facts = org_facts([custom_policy(1, |policy| policy.template.approvers = only_approvers(&[CY]))]);
    let view = simulation_view(&simulation_body().check(&facts, DI, noon()).unwrap(), &facts);
    assert_eq!(view.policies[0].standing.as_ref().unwrap().missing, ["1 approval from Cy"]);
}

#[test]
fn all_validation_errors_are_reported_at_once() {
    let wrong = SimulationBody {
        actor: Some("Zoe".into()),
        action: "release.deplyo".into(),
        target: TargetBody { project: Some("shop".into()), ..TargetBody::default() },
        reviews: vec![SimulatedReview { by: "Yan".into(), verdict: Verdict::Reject }],
        ..SimulationBody::default()
    };
    let errors = wrong.check(&facts(), DI, noon()).unwrap_err();
    let fields: Vec<_> = errors.0.iter().map(|error| error.field.as_str()).collect();
    assert_eq!(fields, ["actor", "reviews[0].by", "action", "target.project"]);
    let unfit = SimulationBody {
        target: TargetBody { project: Some(API.to_string()), ..TargetBody::default() },
        ..simulation_body()
    };
    assert_eq!(unfit.check(&facts(), DI, noon()).unwrap_err().0[0].field, "target.environment");
}

#[test]
fn more_than_100_reviews_are_refused_before_members_are_looked_up() {
    let reviews = |count: usize| vec![SimulatedReview { by: "Zoe".into(), verdict: Verdict::Approve }; count];
    let errors = |count: usize| {
        let body = SimulationBody { reviews: reviews(count), ..simulation_body() };
        body.check(&facts(), DI, noon()).unwrap_err().0
    };
    assert_eq!(errors(100).len(), 100, "each of them is nobody here");
    let [error] = &errors(101)[..] else { panic!("expected one error") };
    assert_eq!((error.field.as_str(), error.message.as_str()), ("reviews", "must be at most 100"));
}

#[test]
fn simulation_time_must_be_in_the_years_1970_to_9999() {
    let checked =
        |at: governance::Timestamp| SimulationBody { at: Some(at), ..simulation_body() }.check(&facts(), DI, noon());
    for wrong in [governance::Timestamp::MAX_UTC, governance::Timestamp::MIN_UTC, timestamp("1969-12-31T23:59:59Z")] {
        assert_eq!(checked(wrong).unwrap_err().message_for("at"), Some("must be in the years 1970 to 9999"), "{wrong}");
    }
    for right in [timestamp("1970-01-01T00:00:00Z"), timestamp("9999-12-31T23:59:59Z")] {
        let view = simulation_view(&checked(right).unwrap(), &facts());
        assert_eq!((view.at, view.state), (right, Some(StateName::Pending)));
    }
}

#[test]
fn an_unknown_field_of_a_body_is_refused() {
    let read = |text| serde_json::from_str::<SimulationBody>(text);
    assert!(
        read(r#"{"action": "release.deploy", "actor": "Ana", "reviews": [{"by": "Bo", "verdict": "approve"}]}"#)
            .is_ok()
    );
    assert!(read(r#"{"action": "release.deploy", "requester": "Ana"}"#).is_err());
    assert!(read(r#"{"action": "release.deploy", "reviews": [{"by": "Bo", "verdict": "approve", "at": 1}]}"#).is_err());
}
