//! Staging first: what counts as a success and a soak there.

use super::{artifact, january, open_in, policy, protect, run};
use crate::support::{SampleOrganization, World, error_text, world_with_cast};
use governance::wire::directory::EnvironmentBody;
use governance::wire::requests::ResultStatus::{Failed, Succeeded};
use governance::wire::requests::{ClaimBody, ResultBody};
use serde_json::json;
use service::policies::ChangeReason;
use service::{Error, directory, requests, simulations};

async fn world_with_soak() -> (World, SampleOrganization) {
    let (world, cast) = world_with_cast().await;
    let rule = json!({
        "actions": ["release.deploy", "promotion.execute"],
        "quorum": { "minApprovals": 0 },
        "requireSuccessIn": { "environments": ["staging"], "soakMinutes": 60 },
    });
    protect(&world, &cast, &[policy("Staging first", rule)], &[]).await;
    (world, cast)
}

async fn run_in_staging(world: &World, cast: &SampleOrganization, runs: &[(&str, &str, &str)]) {
    for (time, action, name) in runs {
        world.clock.set(january(time));
        let request = open_in(world, &cast.el, action, "staging", artifact(name)).await.unwrap();
        run(world, &cast.el, &request, Succeeded).await.unwrap();
    }
}

/// Returns why the artifact can't run in production on the next day.
async fn obstacle(world: &World, cast: &SampleOrganization, action: &str, name: &str) -> Option<String> {
    world.clock.set(january("08T12:00"));
    let request = open_in(world, &cast.el, action, "production", artifact(name)).await.unwrap();
    requests::cancel(&world.system, &cast.el, request.id, "").await.unwrap();
    request.blocked_by.first().map(|violation| violation.message.clone())
}

const DEPLOY: &str = "release.deploy";
const ROLL_BACK: &str = "rollback.execute";

#[tokio::test]
async fn overlapping_run_of_another_artifact_interrupts_the_soak() {
    let (world, cast) = world_with_soak().await;
    let mut claims = Vec::new();
    for (time, name) in [("07T12:00", "v1"), ("07T12:01", "v2")] {
        world.clock.set(january(time));
        let request = open_in(&world, &cast.el, DEPLOY, "staging", artifact(name)).await.unwrap();
        let claim = requests::claim(
            &world.system,
            &cast.el,
            request.id,
            requests::ClaimCall::new(ClaimBody::new(request.payload.digest), None),
            None,
        );
        claims.push((request.id, claim.await.unwrap().claim_id));
    }
    for ((id, claim_id), time) in claims.into_iter().zip(["07T12:02", "07T12:03"]) {
        world.clock.set(january(time));
        let result = ResultBody { claim_id, status: Succeeded, detail: String::new() };
        requests::report(&world.system, &cast.el, id, result).await.unwrap();
    }
    assert!(obstacle(&world, &cast, DEPLOY, "v1").await.unwrap().contains("replaced"));
    assert_eq!(obstacle(&world, &cast, DEPLOY, "v2").await, None);
}

#[tokio::test]
async fn rollback_in_staging_holds_the_artifacts_that_it_undid() {
    let (world, cast) = world_with_soak().await;
    let runs = [
        ("07T12:00", DEPLOY, "v0"),
        ("07T14:00", DEPLOY, "v1"),
        ("07T16:00", DEPLOY, "v2"),
        ("07T18:00", DEPLOY, "v3"),
    ];
    run_in_staging(&world, &cast, &runs).await;
    run_in_staging(&world, &cast, &[("07T20:00", ROLL_BACK, "v1")]).await;
    for (name, is_held) in [("v0", false), ("v1", false), ("v2", true), ("v3", true)] {
        let found = obstacle(&world, &cast, DEPLOY, name).await;
        assert_eq!(
            found.as_ref().map(|text| text.contains("rolled back")),
            is_held.then_some(true),
            "{name}: {found:?}"
        );
    }
    run_in_staging(&world, &cast, &[("08T10:00", DEPLOY, "v3")]).await;
    assert_eq!(obstacle(&world, &cast, DEPLOY, "v3").await, None, "it has soaked again");
}

#[tokio::test]
async fn rollback_after_a_failed_release_undoes_only_that_release() {
    for (failed_action, destination, is_held) in
        [(DEPLOY, "previous", false), (DEPLOY, "v0", true), (ROLL_BACK, "previous", true)]
    {
        let (world, cast) = world_with_soak().await;
        run_in_staging(&world, &cast, &[("07T12:00", DEPLOY, "v0"), ("07T14:00", DEPLOY, "v1")]).await;
        world.clock.set(january("07T16:00"));
        let failing = open_in(&world, &cast.el, failed_action, "staging", artifact("v2")).await.unwrap();
        run(&world, &cast.el, &failing, Failed).await.unwrap();
        run_in_staging(&world, &cast, &[("07T17:00", ROLL_BACK, destination)]).await;
        let found = obstacle(&world, &cast, DEPLOY, "v1").await;
        assert_eq!(found.is_some(), is_held, "{failed_action} and {destination}: {found:?}");
    }
}

#[tokio::test]
async fn rerun_keeps_the_soak_and_counts_for_every_release_action() {
    let (world, cast) = world_with_soak().await;
    let runs = [("07T12:00", DEPLOY, "v1"), ("07T15:00", DEPLOY, "v1"), ("07T15:10", DEPLOY, "v2")];
    run_in_staging(&world, &cast, &runs).await;
    assert_eq!(obstacle(&world, &cast, DEPLOY, "v1").await, None);
    assert_eq!(obstacle(&world, &cast, "promotion.execute", "v1").await, None);
}

async fn rename(
    world: &World,
    cast: &SampleOrganization,
    id: governance::ids::EnvironmentId,
    name: &str,
    aliases: &[&str],
) -> Result<(), Error> {
    let body: EnvironmentBody =
        serde_json::from_value(json!({ "project": "api", "name": name, "aliases": aliases })).unwrap();
    directory::environments::update(&world.system, &cast.di, id, body, &ChangeReason::default()).await.map(drop)
}

#[tokio::test]
async fn staging_is_found_by_its_alias() {
    let (world, cast) = world_with_soak().await;
    run_in_staging(&world, &cast, &[("07T12:00", DEPLOY, "v1")]).await;
    rename(&world, &cast, cast.staging, "preview", &["staging"]).await.unwrap();
    assert_eq!(obstacle(&world, &cast, DEPLOY, "v1").await, None);
}

#[tokio::test]
async fn name_that_a_guarded_policy_requires_cannot_move_to_another_environment() {
    let (world, cast) = world_with_cast().await;
    let dev = world.create_environment(&cast.di, "api", "dev", None).await;
    let first = policy("Staging first", json!({ "requireSuccessIn": { "environments": ["staging", "qa"] } }));
    let guard = policy("Changes", json!({ "actions": ["environment.policy_update"] }));
    protect(&world, &cast, &[first, guard], &[]).await;
    let refused = error_text(rename(&world, &cast, cast.staging, "old", &[]).await);
    assert!(refused.contains("Staging first requires success would mean another environment or none"), "{refused}");
    assert!(error_text(rename(&world, &cast, dev, "dev", &["qa"]).await).contains("Staging first"));
    rename(&world, &cast, cast.staging, "preview", &["staging"]).await.unwrap();
}

#[tokio::test]
async fn simulator_knows_what_ran_in_staging() {
    let (world, cast) = world_with_soak().await;
    let request = open_in(&world, &cast.el, DEPLOY, "staging", Default::default()).await.unwrap();
    run(&world, &cast.el, &request, Succeeded).await.unwrap();
    let body = json!({ "action": DEPLOY, "target": { "project": "api", "environment": "production" }, "payload": { "text": "staging" } });
    let simulated =
        simulations::simulate(&world.system, &cast.el, serde_json::from_value(body).unwrap(), None).await.unwrap();
    assert_eq!(simulated.start.unwrap().at, Some(january("07T13:00")));
}
