//! People hear of a job that isn't re-run.

use super::Scene;
use crate::break_glass::one_hour_session;
use crate::organization::resource_access::body;
use crate::support::mails::lease_mails;
use governance::CodeHost;
use governance::delivery::pipelines::{HostJob, JobStatus};
use governance::wire::break_glass::LetThroughBody;
use serde_json::json;
use service::reruns::HostError;
use service::{bindings, break_glass, policies};

#[tokio::test]
async fn refusal_reaches_the_requester_and_the_approver_with_the_answer_and_the_link() {
    for (host, link) in [
        (CodeHost::GitHub, "https://github.com/acme/shop/actions/runs/1/job/1"),
        (CodeHost::GitLab, "https://gitlab.com/acme/shop/-/jobs/1"),
    ] {
        let mut scene = Scene::new(host).await;
        scene.releases.world.system = scene.system().clone().with_mail("Countersign <countersign@example.com>");
        scene.approved_after_timeout().await;
        scene.fake.state().post_error = Some((HostError::refused("403 No access"), false));
        scene.after(15).await;
        scene.after(60).await;
        assert_eq!(scene.posts(), [1]);
        let mails = lease_mails(scene.system()).await.unwrap();
        for address in ["cy@example.com", "ana@example.com"] {
            let text = &mails.iter().find(|mail| mail.to_address == address).unwrap().letter.text;
            let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
            for part in ["403 No access", "Re-run the job", link] {
                assert!(text.contains(part), "{part}: {text}");
            }
        }
    }
}

#[tokio::test]
async fn refusal_because_someone_was_quicker_is_no_failure() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    scene.fake.state().post_error = Some((HostError::refused("403 Already running"), true));
    scene.after(15).await;
    assert_eq!(scene.job_view(&request).await.rerun_failure, None);
}

#[tokio::test]
async fn job_that_did_not_fail_is_left_alone_and_people_hear_it_at_once() {
    let table = [
        (JobStatus::Stopped, "was cancelled", "Re-run the job"),
        (JobStatus::Succeeded, "succeeded without", "start that job"),
    ];
    for (status, reason, advice) in table {
        let scene = Scene::new(CodeHost::GitLab).await;
        scene.approved_after_timeout().await;
        scene.fake.state().end(1, status);
        scene.after(15).await;
        let sentence = scene.newest_notification(&scene.releases.cast.cy).await;
        assert!(sentence.contains(reason) && sentence.contains(advice), "{sentence}");
        assert!(scene.posts().is_empty());
    }
}

#[tokio::test]
async fn job_whose_later_attempt_shares_its_name_is_left_alone() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    scene.fake.state().jobs.extend([101, 102].map(|id| HostJob::new(id, "deploy 1".into(), 2, JobStatus::Failed)));
    scene.after(15).await;
    assert!(scene.job_view(&request).await.rerun_failure.unwrap().contains("wasn't found"));
    assert!(scene.posts().is_empty());
}

#[tokio::test]
async fn under_break_glass_the_job_is_rerun_and_its_starter_hears_at_once_that_none_waits() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let cast = &scene.releases.cast;
    let request = scene.open(1).await;
    scene.fake.state().end(1, JobStatus::Failed);
    let session = one_hour_session();
    break_glass::let_through(
        scene.system(),
        &cast.di,
        request.id,
        LetThroughBody { allow_older: false },
        Some(&session),
    )
    .await
    .unwrap();
    scene.after(15).await;
    assert_eq!(scene.posts(), [1]);
    assert!(scene.newest_notification(&cast.cy).await.contains("Re-run the job"));
}

#[tokio::test]
async fn request_that_can_no_longer_run_starts_no_job_and_people_hear_why() {
    let scene = Scene::new(CodeHost::GitHub).await;
    scene.approved_after_timeout().await;
    let owner = &scene.releases.cast.di;
    let policy = json!({ "name": "Added later", "scope": "environment", "actions": ["release.deploy"], "quorum": { "minApprovals": 1 } });
    policies::create(scene.system(), owner, &body(policy), None).await.unwrap();
    let binding = body(json!({ "policy": "Added later", "environment": "api/production" }));
    bindings::bind(scene.system(), owner, &binding, "", None).await.unwrap();
    scene.after(15).await;
    assert_eq!(scene.fake.state().reads, 0);
    let sentence = scene.newest_notification(&scene.releases.cast.cy).await;
    assert!(sentence.contains("Added later") && !sentence.contains("Re-run"), "{sentence}");
}
