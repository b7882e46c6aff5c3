//! The commit and run that a job's ID token proves, and the artifact's runs elsewhere.

use super::{Releases, manifests, request_body, run};
use crate::organization::resource_access::approve;
use governance::wire::requests::RequestView;
use serde_json::{Value, json};
use service::requests::{self, Submission};

const REPOSITORY: &str = "https://github.com/acme/shop";

/// Opens a release from a new job of this run. If `succeeds`, it's also approved and run.
async fn open_in_run(scene: &Releases, run_id: u32, payload: Value, succeeds: bool) -> RequestView {
    let job = scene.start_job(json!({ "sha": format!("abc{run_id}"), "run_id": run_id })).await;
    let request = job.submit(Submission::new(request_body("release.deploy", "production", payload))).await.unwrap();
    if succeeds {
        approve(scene.system(), &scene.cast.ana, request.id).await.unwrap();
        run(scene.system(), &job.caller, request.id, "succeeded").await;
    }
    request
}

#[tokio::test]
async fn request_links_to_its_commit_its_run_and_the_commits_since_the_base() {
    let scene = Releases::new().await.at_github().await;
    open_in_run(&scene, 1, manifests("1.0"), true).await;
    let next = open_in_run(&scene, 2, manifests("1.1"), false).await;
    let context = scene.context(&next).await;
    let origin = context.origin.unwrap();
    assert_eq!(origin.commit_url.clone().unwrap(), format!("{REPOSITORY}/commit/abc2"));
    assert_eq!(origin.run_url.clone().unwrap(), format!("{REPOSITORY}/actions/runs/2"));
    assert_eq!(context.comparison.unwrap().compare_url.unwrap(), format!("{REPOSITORY}/compare/abc1...abc2"));

    let log = crate::audit::evidence::export(scene.system(), &scene.cast.di, Default::default()).await;
    let log = String::from_utf8(log).unwrap();
    assert!(log.contains("abc2") && log.contains("refs/heads/main"), "{log}");
    assert_eq!(scene.context(&scene.open("1.2").await).await.origin, None, "a person has no ID token");
}

#[tokio::test]
async fn requests_of_one_run_are_not_compared_are_no_base_and_do_not_overtake_each_other() {
    let scene = Releases::new().await.at_github().await;
    open_in_run(&scene, 1, manifests("1.0"), true).await;
    let europe = open_in_run(&scene, 2, manifests("1.1-eu"), false).await;
    assert!(scene.gist(&europe).await.is_some());
    let america = open_in_run(&scene, 2, manifests("1.1-us"), true).await;
    let next = open_in_run(&scene, 3, manifests("1.2"), false).await;
    for request in [&europe, &america, &next] {
        assert_eq!(scene.gist(request).await, None, "#{}", request.number);
    }
    assert_eq!(scene.context(&europe).await.overtaken_by, None);
}

#[tokio::test]
async fn second_attempt_of_a_run_is_compared_and_becomes_the_base() {
    let scene = Releases::new().await.at_github().await;
    open_in_run(&scene, 1, manifests("1.0"), true).await;
    let attempt = open_in_run(&scene, 2, manifests("1.1-a"), false).await;
    requests::cancel(scene.system(), &scene.cast.di, attempt.id, "").await.unwrap();
    let retry = open_in_run(&scene, 2, manifests("1.1-b"), true).await;
    assert_eq!(scene.gist(&retry).await.unwrap(), "image queue:1.0 → queue:1.1-b");
    let next = open_in_run(&scene, 3, manifests("1.2"), false).await;
    assert_eq!(scene.gist(&next).await.unwrap(), "image queue:1.1-b → queue:1.2");
}

#[tokio::test]
async fn request_names_where_its_artifact_ran_without_a_policy_that_asks() {
    let scene = Releases::new().await;
    let (system, el) = (scene.system(), &scene.cast.el);
    let open = async |environment, artifact: &str| {
        let mut submission = Submission::new(request_body("release.deploy", environment, manifests("1.1")));
        submission.body.artifact = Some(artifact.to_owned());
        requests::open(system, el, submission, None).await.unwrap().request.view
    };
    let staged = open("staging", "queue:1.1").await;
    run(system, el, staged.id, "succeeded").await;
    let runs = scene.context(&open("production", "queue:1.1").await).await.runs_elsewhere;
    let runs = Vec::from_iter(runs.iter().map(|run| (run.number, run.environment.as_str(), run.state.into_str())));
    assert_eq!(runs, [(staged.number, "staging", "succeeded")]);
    assert_eq!(scene.context(&open("production", "queue:1.2").await).await.runs_elsewhere, []);
}
