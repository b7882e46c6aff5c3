//! A release is compared with its own leg and its own part, so no approver misses a loss.

use super::{Releases, request_body, run};
use crate::organization::resource_access::{approve, body};
use chrono::TimeDelta;
use governance::wire::requests::RequestView;
use serde_json::{Value, json};
use service::requests::{self, Submission};

const LOSS: &str = "Remove PersistentVolumeClaim data, and 1 more change";
const REGIONS: [&str; 3] = ["eu", "us", "asia"];

/// Version 1 has a volume, and later ones don't.
fn manifests(workload: &str, version: u32) -> Value {
    let volume =
        if version == 1 { "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: data }\n" } else { "" };
    let text = format!(
        "apiVersion: v1
kind: Namespace
metadata: {{ name: shop }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{ name: {workload} }}
spec: {{ template: {{ spec: {{ containers: [{{ name: app, image: \"{workload}:{version}\" }}] }} }} }}
{volume}"
    );
    json!({ "mediaType": "application/yaml", "text": text })
}

fn submission(leg: Option<&str>, payload: Value) -> Submission {
    let mut submission = Submission::new(request_body("release.deploy", "production", payload));
    submission.leg = leg.map(str::to_owned);
    submission
}

impl Releases {
    async fn open_leg(&self, leg: Option<&str>, payload: Value) -> RequestView {
        self.world.clock.advance(TimeDelta::minutes(1));
        requests::open(self.system(), &self.cast.el, submission(leg, payload), None).await.unwrap().request.view
    }

    async fn deploy_leg(&self, leg: Option<&str>, payload: Value) -> RequestView {
        let request = self.open_leg(leg, payload).await;
        self.approve_and_run(&request, "succeeded").await;
        request
    }
}

#[tokio::test]
async fn each_leg_of_a_run_names_the_loss_also_without_a_leg_and_after_a_rejection() {
    for has_legs in [true, false] {
        let scene = Releases::new().await.at_github().await;
        let system = scene.system();
        let leg = |region| has_legs.then_some(region);
        for version in [1, 2] {
            let job = scene.start_job(json!({ "run_id": version })).await;
            let mut opened = Vec::new();
            for region in REGIONS {
                opened.push(job.submit(submission(leg(region), manifests("web", version))).await.unwrap());
            }
            for (region, request) in REGIONS.into_iter().zip(&opened) {
                if version == 2 {
                    assert_eq!(scene.gist(request).await.as_deref(), Some(LOSS), "{region}, legs: {has_legs}");
                    assert_eq!(scene.context(request).await.later_runs, []);
                }
                if (version, region) == (2, "asia") {
                    let rejection = body(json!({ "verdict": "reject", "comment": "Keep the volume" }));
                    requests::review(system, &scene.cast.ana, request.id, rejection).await.unwrap();
                } else {
                    approve(system, &scene.cast.ana, request.id).await.unwrap();
                    run(system, &job.caller, request.id, "succeeded").await;
                }
            }
        }
        let job = scene.start_job(json!({ "run_id": 3 })).await;
        let again = job.submit(submission(leg("asia"), manifests("web", 2))).await.unwrap();
        let comparison = scene.context(&again).await.comparison.unwrap();
        assert_eq!((comparison.gist().as_str(), comparison.same_as.is_some()), (LOSS, !has_legs));
        assert_eq!((comparison.leg.as_deref(), comparison.is_updated), (leg("asia"), false));
    }
}

#[tokio::test]
async fn legs_without_an_id_token_name_the_loss() {
    for has_legs in [true, false] {
        let scene = Releases::new().await;
        scene.deploy_leg(None, manifests("web", 1)).await;
        for region in REGIONS {
            let request = scene.deploy_leg(has_legs.then_some(region), manifests("web", 2)).await;
            assert_eq!(scene.gist(&request).await.as_deref(), Some(LOSS), "{region}, legs: {has_legs}");
        }
    }
}

#[tokio::test]
async fn legs_of_an_older_command_with_their_own_payloads_name_the_loss() {
    for has_id_token in [true, false] {
        let scene = Releases::new().await.at_github().await;
        for (run_id, version, message) in [(1, 3, "Start"), (2, 1, "Add a volume"), (3, 2, "Tidy up")] {
            let job = scene.start_job(json!({ "run_id": run_id })).await;
            for region in REGIONS {
                let mut payload = manifests("web", version);
                payload["text"] =
                    payload["text"].as_str().unwrap().replace("\"web:", &format!("\"{region}/web:")).into();
                let mut submission = submission(None, payload);
                submission.body.reason = format!("[{region}] {message}");
                let (caller, request) = if has_id_token {
                    (&job.caller, job.submit(submission).await.unwrap())
                } else {
                    let opened = requests::open(scene.system(), &scene.cast.el, submission, None).await.unwrap();
                    (&scene.cast.el, opened.request.view)
                };
                let gist = scene.context(&request).await.comparison.map(|comparison| comparison.gist());
                assert!(version != 2 || gist.as_deref() == Some(LOSS), "{region}, ID token: {has_id_token}: {gist:?}");
                approve(scene.system(), &scene.cast.ana, request.id).await.unwrap();
                run(scene.system(), caller, request.id, "succeeded").await;
            }
        }
    }
}

#[tokio::test]
async fn a_new_leg_shows_the_whole_payload_and_says_why() {
    let scene = Releases::new().await;
    scene.deploy_leg(Some("eu"), manifests("web", 1)).await;
    let context = scene.context(&scene.open_leg(Some("us"), manifests("web", 2)).await).await;
    assert_eq!(context.comparison, None);
    assert!(context.not_compared.unwrap().ends_with("it was another leg."));
}

#[tokio::test]
async fn a_part_finds_its_base_behind_many_deployments_of_another_also_in_stored_data() {
    for (others, is_stored) in [(21, false), (2, true)] {
        let scene = Releases::new().await;
        let base = scene.deploy_leg(None, manifests("web", 1)).await;
        for version in 0..others {
            scene.deploy_leg(None, manifests("worker", 10 + version)).await;
        }
        let next = scene.open_leg(None, manifests("web", 2)).await;
        if is_stored {
            scene.world.migrate_again_since("m0070_release_outlines").await;
        }
        let comparison = scene.context(&next).await.comparison.unwrap();
        assert_eq!((comparison.base.number, comparison.gist().as_str()), (base.number, LOSS));
        assert_eq!(comparison.is_updated, is_stored);
    }
}

#[tokio::test]
async fn each_leg_of_a_newer_run_takes_its_own_earlier_request_out_of_the_badge() {
    let scene = Releases::new().await.at_github().await;
    for version in [1, 2] {
        let job = scene.start_job(json!({ "run_id": version })).await;
        for (opened, region) in (1..).zip(REGIONS) {
            job.submit(submission(Some(region), manifests("web", version))).await.unwrap();
            let count = if version == 1 { opened } else { 3 };
            assert_eq!(requests::counts(scene.system(), &scene.cast.ana).await.unwrap().waiting_for_me, count);
        }
    }
}

#[tokio::test]
async fn reasons_from_a_template_hide_no_loss() {
    for (reasons, is_compared) in [
        (["[OPS-11] Deploy", "[OPS-12] Deploy", "[OPS-13] Deploy"], true),
        (["[weekly] Deploy", "[hotfix] Deploy", "[weekly] Deploy"], false),
        (["[hotfix] Deploy", "[weekly] Deploy", "[hotfix] Fix the login"], false),
    ] {
        let scene = Releases::new().await;
        let mut context = None;
        // The second release adds the volume, and the third removes it.
        for (reason, version) in reasons.into_iter().zip([3, 1, 2]) {
            let mut submission = submission(None, manifests("web", version));
            submission.body.reason = reason.to_owned();
            let request = requests::open(scene.system(), &scene.cast.el, submission, None).await.unwrap().request.view;
            context = Some(scene.context(&request).await);
            approve(scene.system(), &scene.cast.ana, request.id).await.unwrap();
            run(scene.system(), &scene.cast.el, request.id, "succeeded").await;
        }
        let context = context.unwrap();
        assert_eq!(context.comparison.map(|comparison| comparison.gist()).as_deref(), is_compared.then_some(LOSS));
        assert_eq!(context.not_compared.is_none(), is_compared);
    }
}
