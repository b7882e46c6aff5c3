//! Changes of schedules, which are versioned and guarded like those of policies.

use super::{approve, deploy, january, policy, protect, weekend_freeze};
use crate::support::changes::assert_cancelled;
use crate::support::{error_text, world_with_cast};
use governance::authoring::policy_file::PolicyFile;
use governance::timing::options::OptionsBody;
use governance::wire::policies::ChangeOutcome;
use governance::wire::schedules::SaveScheduleBody;
use serde_json::{Value, json};
use service::page::PageRequest;
use service::policies::files::{self, ApplyOptions};
use service::{Error, schedules};

fn bound_to(environment: &str, schedule: Value) -> SaveScheduleBody {
    serde_json::from_value(json!({ "schedule": schedule, "bindings": [{ "environment": environment }] })).unwrap()
}

#[tokio::test]
async fn change_of_a_schedule_waits_for_approval_and_makes_a_version() {
    let (world, cast) = world_with_cast().await;
    let guard = policy("Guard", json!({ "actions": ["environment.policy_update"] }));
    protect(&world, &cast, &[guard], &[weekend_freeze()]).await;
    let (system, moved) = (&world.system, bound_to("api/staging", weekend_freeze()));
    let id = schedules::list(system, &cast.el).await.unwrap()[0].id;
    assert!(matches!(schedules::save(system, &cast.el, Some(id), &moved).await, Err(Error::Forbidden(_))));
    let ChangeOutcome::Pending { request, .. } =
        schedules::save(system, &cast.di, Some(id), &moved).await.unwrap().change
    else {
        panic!("leaving production needs its approval");
    };
    assert_eq!(schedules::show(system, &cast.el, id).await.unwrap().version, 1);
    approve(&world, &cast.ana, request).await;
    let versions = schedules::versions(system, &cast.el, id, &PageRequest::first()).await.unwrap().items;
    assert_eq!((versions.len(), versions[0].changes.len()), (2, 2), "{versions:?}");
    let outdated = SaveScheduleBody { base_version: Some(1), ..bound_to("api/production", weekend_freeze()) };
    assert!(matches!(schedules::save(system, &cast.di, Some(id), &outdated).await, Err(Error::Conflict(_))));
}

#[tokio::test]
async fn only_a_file_with_schedules_prunes_them() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[], &[weekend_freeze()]).await;
    for (schedules, left) in [(None, 1), (Some(Vec::new()), 0)] {
        let (file, options) = (
            PolicyFile { schedules, ..PolicyFile::default() },
            ApplyOptions { prune: true, ..ApplyOptions::default() },
        );
        files::apply(&world.system, &cast.di, &file, &options, None).await.unwrap();
        let listed = schedules::list(&world.system, &cast.di).await.unwrap();
        assert_eq!(listed.iter().filter(|schedule| schedule.bindings.len() == 1).count(), left);
    }
}

#[tokio::test]
async fn schedule_that_a_policy_names_stays() {
    let (world, cast) = world_with_cast().await;
    let during = policy("Weekends", json!({ "conditions": { "during": "Weekend freeze" } }));
    protect(&world, &cast, &[during], &[weekend_freeze()]).await;
    let id = schedules::list(&world.system, &cast.di).await.unwrap()[0].id;
    let refusal = error_text(schedules::archive(&world.system, &cast.di, id, "").await);
    assert!(refusal.contains("the policy Weekends applies during this schedule"), "{refusal}");
}

#[tokio::test]
async fn replay_counts_the_requests_that_were_opened_in_closed_time() {
    let (world, cast) = world_with_cast().await;
    for time in ["09T17:59", "09T18:00", "12T08:00"] {
        world.clock.set(january(time));
        deploy(&world, &cast.el, OptionsBody::default()).await;
    }
    for (environment, expected) in [("api/production", (3, 1)), ("api/staging", (0, 0))] {
        let replay =
            schedules::replay(&world.system, &cast.di, &bound_to(environment, weekend_freeze())).await.unwrap();
        assert_eq!((replay.covered, replay.refused), expected);
    }
}

#[tokio::test]
async fn approved_policy_is_not_bound_if_its_schedule_was_edited_meanwhile() {
    let (world, cast) = world_with_cast().await;
    protect(&world, &cast, &[policy("Guard", json!({ "actions": ["environment.policy_update"] }))], &[]).await;
    let system = &world.system;
    let mut body = SaveScheduleBody { bindings: Vec::new(), ..bound_to("", weekend_freeze()) };
    let id = schedules::save(system, &cast.di, None, &body).await.unwrap().id;
    let during = policy("Weekends", json!({ "conditions": { "during": "Weekend freeze" } }));
    let bindings = [json!({ "policy": "Weekends", "environment": "api/production" })];
    let mut file = files::export(system, &cast.di).await.unwrap();
    file.policies.push(serde_json::from_value(during).unwrap());
    file.bindings.extend(bindings.map(|binding| serde_json::from_value(binding).unwrap()));
    let ChangeOutcome::Pending { request, .. } =
        files::apply(system, &cast.di, &file, &ApplyOptions::default(), None).await.unwrap()
    else {
        panic!("production is guarded");
    };
    world.clock.set(january("07T13:00"));
    body.schedule.windows[0].repeat = None;
    schedules::save(system, &cast.di, Some(id), &body).await.unwrap();
    assert_cancelled(&world.system, &cast.di, request, "Weekend freeze has changed").await;
}
