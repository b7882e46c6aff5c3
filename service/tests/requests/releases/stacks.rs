//! Requests for an own action that replaces older ones, such as the plans of several Terraform stacks.

use super::{Releases, run};
use crate::organization::resource_access::{approve, body};
use governance::wire::requests::{RequestView, RequestWithContext};
use serde_json::{Value, json};
use service::requests::{self, Submission};
use service::{actions, bindings, policies};

pub(super) async fn with_terraform() -> Releases {
    let scene = Releases::new().await.at_github().await;
    let system = scene.system();
    let admin = &scene.cast.di;
    let action = json!({ "key": "terraform.apply", "targets": ["environment", "project"] });
    actions::create(system, admin, &body(action)).await.unwrap();
    let policy = json!({ "name": "Plans", "scope": "project", "actions": ["terraform.apply"] });
    policies::create(system, admin, &body(policy), None).await.unwrap();
    bindings::bind(system, admin, &body(json!({ "policy": "Plans", "project": "api" })), "", None).await.unwrap();
    scene
}

pub(super) fn plan(target: &Value, leg: Option<&str>) -> Submission {
    let mut submission = Submission::new(body(json!({ "action": "terraform.apply", "target": target })));
    submission.leg = leg.map(str::to_owned);
    submission
}

/// Returns the plan of the stack `app` in production. `+cache` creates a resource, and `-db` destroys one.
pub(super) fn plan_to(changes: &[&str]) -> Submission {
    let mut text = "Terraform will perform the following actions:\n\n".to_owned();
    for change in changes {
        let (sign, name) = change.split_at(1);
        let verb = if sign == "+" { "created" } else { "destroyed" };
        text += &format!("  # terraform_data.{name} will be {verb}\n");
        text += &format!("  {sign} resource \"terraform_data\" \"{name}\" {{\n    }}\n\n");
    }
    let added = changes.iter().filter(|change| change.starts_with('+')).count();
    text += &format!("Plan: {added} to add, 0 to change, {} to destroy.\n", changes.len() - added);

    let mut submission = plan(&production(), Some("app"));
    submission.body.payload = Some(body(json!({ "mediaType": "text/plain", "text": text })));
    submission
}

pub(super) fn production() -> Value {
    json!({ "project": "api", "environment": "production" })
}

pub(super) async fn show(scene: &Releases, request: &RequestView) -> RequestWithContext {
    requests::show_with_context(scene.system(), &scene.cast.ana, request.id).await.unwrap()
}

#[tokio::test]
async fn only_different_verified_legs_stay_apart() {
    let table = [
        (Some("app"), Some("network"), true),
        (Some("app"), Some("app"), false),
        (Some("app"), None, false),
        (None, Some("app"), false),
    ];
    for target in [production(), json!({ "project": "api" })] {
        for (older_leg, newer_leg, is_apart) in table {
            let scene = with_terraform().await;
            let older = scene.start_job(json!({ "run_id": 1 })).await.submit(plan(&target, older_leg)).await.unwrap();
            let job = scene.start_job(json!({ "run_id": 2 })).await;
            let newer = job.submit(plan(&target, newer_leg)).await.unwrap();
            assert_eq!(show(&scene, &older).await.superseded_by.is_none(), is_apart, "{older_leg:?} {newer_leg:?}");

            approve(scene.system(), &scene.cast.ana, newer.id).await.unwrap();
            run(scene.system(), &job.caller, newer.id, "succeeded").await;
            assert_eq!(show(&scene, &older).await.context.overtaken_by.is_none(), is_apart, "{target}");
            let waiting = requests::counts(scene.system(), &scene.cast.bo).await.unwrap().waiting_for_me;
            assert_eq!(waiting, u64::from(is_apart));
        }
    }
}

#[tokio::test]
async fn another_stacks_run_outdates_no_approval() {
    for (newer_leg, can_run) in [("app", true), ("network", false)] {
        let scene = with_terraform().await;
        let older =
            scene.start_job(json!({ "run_id": 1 })).await.submit(plan(&production(), Some("network"))).await.unwrap();
        approve(scene.system(), &scene.cast.ana, older.id).await.unwrap();
        let job = scene.start_job(json!({ "run_id": 2 })).await;
        let newer = job.submit(plan(&production(), Some(newer_leg))).await.unwrap();
        approve(scene.system(), &scene.cast.ana, newer.id).await.unwrap();
        run(scene.system(), &job.caller, newer.id, "succeeded").await;
        assert_eq!(show(&scene, &older).await.blocked_by.is_empty(), can_run);
    }
}
