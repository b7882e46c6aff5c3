//! Simulations and replays, which report their results without writing anything.

use crate::history::History;
use crate::support::changes::Approved;
use crate::support::{SampleOrganization, World, error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use governance::StateName;
use governance::authoring::replay::{Difference, MAX_LISTED_REQUESTS};
use governance::ids::TemplateId;
use governance::policy::{Mode, Policy, PolicyMatch};
use governance::request::Verdict;
use governance::samples::production_gate_body;
use governance::wire::policies::PlaceBody;
use governance::wire::policies::{BindBody, VersionBody};
use governance::wire::replays::{DraftReplayBody, ReplayBody};
use governance::wire::requests::{OpenBody, TargetBody};
use governance::wire::simulations::{SimulatedReview, SimulationBody};
use sea_orm::{EntityTrait, PaginatorTrait};
use service::store::entities::{events, requests as rows};
use service::{Caller, Error, bindings, policies, replay, requests, simulations};

/// Creates a world in which production requires approval from two teams.
async fn world_with_policy() -> (World, SampleOrganization, TemplateId) {
    let (world, cast) = world_with_cast().await;
    let policy = policies::create(&world.system, &cast.di, &production_gate_body(), None).await.unwrap().id;
    let environment = Some("api/production".into());
    let bind = BindBody { policy: policy.to_string(), environment, ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    (world, cast, policy)
}

fn production_target() -> TargetBody {
    TargetBody { project: Some("api".into()), environment: Some("production".into()), cluster: None }
}

fn deployment_simulation(actor: &str, approvals: &[&str]) -> SimulationBody {
    let approve = |by: &&str| SimulatedReview { by: (*by).to_owned(), verdict: Verdict::Approve };
    SimulationBody {
        actor: Some(actor.into()),
        action: "release.deploy".into(),
        target: production_target(),
        reviews: approvals.iter().map(approve).collect(),
        ..SimulationBody::default()
    }
}

async fn open_deployment(world: &World, caller: &Caller) -> governance::wire::requests::RequestView {
    let body = OpenBody { action: "release.deploy".into(), target: production_target(), ..OpenBody::default() };
    requests::open(&world.system, caller, requests::Submission::new(body), None).await.unwrap().request.view
}

async fn request_and_event_counts(world: &World) -> (u64, u64) {
    let tx = world.system.store.read().await.unwrap();
    (rows::Entity::find().count(&*tx).await.unwrap(), events::Entity::find().count(&*tx).await.unwrap())
}

#[tokio::test]
async fn simulation_predicts_the_outcome_and_writes_nothing() {
    let (world, cast, _) = world_with_policy().await;
    let before = request_and_event_counts(&world).await;
    let told = |approvals: &'static [&str]| {
        simulations::simulate(&world.system, &cast.el, deployment_simulation("El", approvals), None)
    };
    let waits = told(&["Bo"]).await.unwrap();
    assert_eq!((waits.state, waits.finish.unwrap().description.as_str()), (Some(StateName::Pending), "Ana"));
    assert_eq!(told(&["Bo", "Ana"]).await.unwrap().state, Some(StateName::Approved));
    assert_eq!(request_and_event_counts(&world).await, before);
}

#[tokio::test]
async fn existing_request_can_be_simulated() {
    let (world, cast, _) = world_with_policy().await;
    let request = open_deployment(&world, &cast.el).await;
    let body = simulations::scenario_from_request(&world.system, &cast.ana, request.id).await.unwrap();
    assert_eq!(
        (body.actor.as_deref(), &body.target),
        (Some(cast.el.member.to_string().as_str()), &production_target())
    );
    let told = simulations::simulate(&world.system, &cast.ana, body, None).await.unwrap();
    assert_eq!(told.description, "approval required by Production Deploy Gate");
}

#[tokio::test]
async fn simulations_and_replays_cannot_reference_another_organization() {
    let (world, cast, policy) = world_with_policy().await;
    let zoe = world.other_owner().await;
    let system = &world.system;
    let request = open_deployment(&world, &cast.el).await.id;
    let missing = simulations::scenario_from_request(system, &zoe, request).await;
    assert_eq!(error_text(missing), "request not found");
    let foreign = SimulationBody { actor: Some(cast.el.member.to_string()), ..deployment_simulation("El", &[]) };
    let actor = field_error(simulations::simulate(system, &zoe, foreign, None).await, "actor");
    assert!(actor.ends_with("not found"), "{actor}");
    let replayed = replay::replay_policy(system, &zoe, policy, &ReplayBody::default()).await;
    assert!(matches!(replayed, Err(Error::NotFound("policy"))), "{replayed:?}");
    let draft = DraftReplayBody {
        days: None,
        policy: production_gate_body(),
        places: Some(vec![PlaceBody { environment: Some(cast.production.to_string()), ..PlaceBody::default() }]),
    };
    // The draft's teams and roles don't exist in the other organization either.
    assert!(matches!(replay::replay_draft(system, &zoe, &draft).await, Err(Error::Invalid(_))));
}

#[tokio::test]
async fn a_replay_needs_policies_manage_and_a_number_of_days() {
    let (world, cast, policy) = world_with_policy().await;
    let refused = replay::replay_policy(&world.system, &cast.el, policy, &ReplayBody::default()).await;
    assert_eq!(error_text(refused), "you need the permission policies.manage for that");
    for days in [0, 366] {
        let body = ReplayBody { days: Some(days), ..ReplayBody::default() };
        let wrong = replay::replay_policy(&world.system, &cast.di, policy, &body).await;
        assert_eq!(field_error(wrong, "days"), "must be 1 to 365");
    }
}

#[tokio::test]
async fn replay_covers_only_the_requested_days_and_writes_nothing() {
    let (world, cast, policy) = world_with_policy().await;
    open_deployment(&world, &cast.el).await;
    world.clock.advance(TimeDelta::days(2));
    open_deployment(&world, &cast.el).await;
    let before = request_and_event_counts(&world).await;
    let over = |days| {
        let body = ReplayBody { days: Some(days), ..ReplayBody::default() };
        let (system, di) = (world.system.clone(), cast.di.clone());
        async move { replay::replay_policy(&system, &di, policy, &body).await.unwrap() }
    };
    // Binding the policy was a request too.
    assert_eq!((over(1).await.requests, over(3).await.requests), (1, 3));
    assert_eq!(over(3).await.differences, []);
    assert_eq!(request_and_event_counts(&world).await, before);
}

#[tokio::test]
async fn replay_includes_observe_mode_bindings_only_on_request() {
    let (world, cast, _) = world_with_policy().await;
    let body = governance::policy::PolicyBody { name: "Watch".into(), ..production_gate_body() };
    let watch = policies::create(&world.system, &cast.di, &body, None).await.unwrap().id;
    let environment = Some("api/production".into());
    let bind = BindBody { policy: watch.to_string(), environment, mode: Mode::Observe, ..BindBody::default() };
    bindings::bind(&world.system, &cast.di, &bind, "", None).await.unwrap();
    open_deployment(&world, &cast.el).await;
    let system = &world.system;
    let left_out = replay::replay_policy(system, &cast.di, watch, &ReplayBody::default()).await.unwrap();
    assert_eq!((left_out.observed, left_out.gated_now, left_out.differences.len()), (1, 0, 0));
    let body = ReplayBody { observed: true, ..ReplayBody::default() };
    let counted = replay::replay_policy(system, &cast.di, watch, &body).await.unwrap();
    assert_eq!((counted.observed, counted.count(Difference::GatedAlso)), (0, 1));
}

#[tokio::test]
async fn replay_deduplicates_the_resources_to_bind_and_accepts_at_most_1000() {
    let (world, cast, _) = world_with_policy().await;
    open_deployment(&world, &cast.el).await;
    let place = PlaceBody { environment: Some("api/production".into()), ..PlaceBody::default() };
    let over = async |count| {
        let body = DraftReplayBody { days: None, policy: renamed_policy(), places: Some(vec![place.clone(); count]) };
        replay::replay_draft(&world.system, &cast.di, &body).await
    };
    let told = over(1_000).await.unwrap();
    assert_eq!((told.places, told.gated_now), (vec!["api / production".to_owned()], 1));
    assert_eq!(field_error(over(1_001).await, "places"), "must be at most 1000");
}

#[tokio::test]
async fn replaying_a_draft_with_another_scope_needs_the_resources_to_bind_it_to() {
    let (world, cast, policy) = world_with_policy().await;
    open_deployment(&world, &cast.el).await;
    let body = |places| {
        let wider = governance::policy::PolicyBody { scope: "project".into(), ..production_gate_body() };
        ReplayBody { policy: Some(wider), places, ..ReplayBody::default() }
    };
    let nowhere = replay::replay_policy(&world.system, &cast.di, policy, &body(None)).await;
    assert_eq!(
        field_error(nowhere, "places"),
        "is required, because the draft has the scope project, and the policy is bound at the level environment"
    );
    let project = PlaceBody { project: Some("api".into()), ..PlaceBody::default() };
    let told = replay::replay_policy(&world.system, &cast.di, policy, &body(Some(vec![project]))).await.unwrap();
    assert_eq!((told.places, told.gated_now), (vec!["api".to_owned()], 1));
}

#[tokio::test]
async fn request_that_lost_all_policies_in_a_reevaluation_counts_as_needing_no_approval() {
    let (world, cast, policy) = world_with_policy().await;
    let request = open_deployment(&world, &cast.el).await;
    let draft = DraftReplayBody {
        days: None,
        policy: renamed_policy(),
        places: Some(vec![PlaceBody { environment: Some("api/production".into()), ..PlaceBody::default() }]),
    };
    let counts = async || {
        let told = replay::replay_draft(&world.system, &cast.di, &draft).await.unwrap();
        (told.count(Difference::NewlyGated), told.count(Difference::GatedAlso))
    };
    assert_eq!(counts().await, (0, 1));
    let mut elsewhere = production_gate_body();
    elsewhere.conditions.environments = vec!["staging".into()];
    let body = VersionBody { base_version: None, policy: elsewhere, reason: String::new(), confirm: None };
    policies::save(&world.system, &cast.di, policy, &body, None).approved(&world.system, &cast.di).await.unwrap();
    requests::reevaluate(&world.system, &cast.di, request.id).await.unwrap();
    assert_eq!(counts().await, (1, 0));
}

/// Builds a copy of the bound policy under another name.
fn renamed_policy() -> governance::policy::PolicyBody {
    governance::policy::PolicyBody { name: "Other".into(), ..production_gate_body() }
}

#[tokio::test]
async fn replay_reads_each_request_once_across_several_batches() {
    const COUNT: u32 = 5_003;
    let (world, cast, policy) = world_with_policy().await;
    let tx = world.system.store.read().await.unwrap();
    let facts = service::store::organization::facts::load(&tx, cast.organization).await.unwrap();
    drop(tx);
    let frozen: &Policy = facts.policies.policy(policy).unwrap();
    let bindings = facts.policies.bindings.clone();
    let matched = [PolicyMatch { policy: frozen.clone(), bindings, mode: Mode::Enforce, is_guard: false }];
    let target =
        governance::Target { project: Some(cast.api), environment: Some(cast.production), ..Default::default() };
    let requesters = [cast.el.member, cast.ana.member];
    let until = governance::samples::noon();
    let history = History {
        organization: cast.organization,
        requesters: &requesters,
        targets: &[target],
        matched: &matched,
        count: COUNT,
        is_pending: |_| false,
        until,
    };
    history.write(&world.system.store).await;
    let body = ReplayBody { days: Some(60), ..ReplayBody::default() };
    let told = replay::replay_policy(&world.system, &cast.di, policy, &body).await.unwrap();
    let gated = u64::from(COUNT.div_ceil(2));
    // One extra request bound the policy.
    assert_eq!((told.requests - 1, told.gated_then, told.gated_now), (COUNT.into(), gated, COUNT.into()));
    assert_eq!(told.count(Difference::NewlyGated), u64::from(COUNT) - gated);
    assert_eq!(told.differences.len(), 1);
    let listed: Vec<u64> = told.differences[0].requests.iter().map(|request| request.number).collect();
    let newest: Vec<u64> =
        (0..MAX_LISTED_REQUESTS as u64).map(|back| 1_000 + u64::from(COUNT) - 2 - 2 * back).collect();
    assert_eq!(listed, newest, "the newest first");
    let waiting = told.waiting.unwrap();
    assert_eq!((waiting.decisions, waiting.median_seconds, waiting.p90_seconds), (1_000, 3_600, 3_600));
}
