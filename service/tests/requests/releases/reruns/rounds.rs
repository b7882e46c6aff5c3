//! When a job is re-run, and how often.

use super::super::jobs::release;
use super::super::run;
use super::Scene;
use crate::support::mails::lease_mails;
use chrono::TimeDelta;
use governance::CodeHost;
use governance::delivery::pipelines::JobStatus;
use governance::ids::EnvironmentId;
use serde_json::json;
use service::outbox::{Outbox, Reruns};
use service::reruns::HostError;
use service::{requests, restores};

async fn production(scene: &Scene) -> EnvironmentId {
    let environments = service::directory::environments::list(scene.system(), &scene.releases.cast.di).await.unwrap();
    environments.iter().find(|one| one.name == "production").unwrap().id.into()
}

async fn set_frozen(scene: &Scene, is_frozen: bool) {
    let system = scene.system();
    let owner = &scene.releases.cast.di;
    let environment = production(scene).await;
    if is_frozen {
        requests::gated::freeze(system, owner, environment, "Weekend").await.unwrap();
    } else {
        requests::gated::unfreeze(system, owner, environment, "Monday").await.unwrap();
    }
    scene.after(1).await;
}

#[tokio::test]
async fn failed_job_is_rerun_once_and_no_one_is_asked_to_do_that() {
    for host in CodeHost::ALL {
        let mut scene = Scene::new(host).await;
        scene.releases.world.system = scene.system().clone().with_mail("Countersign <countersign@example.com>");
        let request = scene.approved_after_timeout().await;
        scene.after(14).await;
        assert_eq!(scene.fake.state().reads, 0, "a waiting job goes first");
        for _ in 0..4 {
            scene.after(30).await;
        }
        assert_eq!(scene.posts(), [1]);
        assert!(scene.job_view(&request).await.rerun_started);
        assert!(scene.log().await.contains(&format!("Countersign asked {} to re-run the job", host.title())));
        let overview = requests::overview(scene.system(), &scene.releases.cast.cy, request.id).await.unwrap();
        assert!(!overview.is_job_missing);
        assert!(overview.detail.timeline.last().unwrap().text.as_ref().unwrap().ends_with("/1"));
        let mails = lease_mails(scene.system()).await.unwrap();
        assert!(!mails.is_empty() && mails.iter().all(|mail| !mail.letter.text.contains("Re-run")));

        let again = scene.job(101, scene.by_robot(2)).await;
        assert_eq!(again.submit_with_key(release("1.0"), Some("1")).await.unwrap().id, request.id);
        run(scene.system(), &again.caller, request.id, "succeeded").await;
        scene.releases.world.clock.advance(TimeDelta::hours(1));
        assert!(Reruns.due(scene.system(), &[]).await.unwrap().is_empty());
    }
}

#[tokio::test]
async fn nothing_is_read_without_a_token_or_without_the_jobs_id() {
    let scene = Scene::without_token(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    scene.after(15).await;
    assert!(scene.newest_notification(&scene.releases.cast.cy).await.contains("Re-run the job"));

    scene.save_token("robot").await.unwrap();
    let without_id = scene.releases.start_job(json!({})).await.submit(release("1.1")).await.unwrap();
    scene.approve(&without_id).await;
    scene.after(60).await;
    assert_eq!(scene.fake.state().reads, 0);
    for request in [request, without_id] {
        assert!(!scene.job_view(&request).await.automatic_rerun);
    }
}

#[tokio::test]
async fn job_that_ends_just_after_the_approval_is_rerun_and_a_persons_rerun_is_left_alone() {
    for host in CodeHost::ALL {
        let scene = Scene::new(host).await;
        scene.approve(&scene.open(1).await).await;
        scene.after(15).await;
        scene.fake.state().end(1, JobStatus::Failed);
        scene.fake.state().start_again(1);
        scene.after(30).await;
        assert!(scene.posts().is_empty());
        scene.fake.state().end(101, JobStatus::Failed);
        scene.after(30).await;
        assert_eq!(scene.posts(), [101]);
    }
}

#[tokio::test]
async fn lost_answer_is_followed_by_a_read_and_by_a_post_only_if_nothing_started() {
    for host in CodeHost::ALL {
        for (has_started, posts) in [(true, &[1][..]), (false, &[1, 1])] {
            let scene = Scene::new(host).await;
            scene.approved_after_timeout().await;
            scene.fake.state().post_error = Some((HostError::unavailable("timed out"), has_started));
            for _ in 0..4 {
                scene.after(30).await;
            }
            assert_eq!(scene.posts(), posts);
        }
    }
}

#[tokio::test]
async fn crash_before_or_after_the_post_leads_to_one_post() {
    for has_posted in [false, true] {
        let scene = Scene::new(CodeHost::GitLab).await;
        scene.approved_after_timeout().await;
        scene.releases.world.clock.advance(TimeDelta::seconds(15));
        let leased = Reruns.lease_due(scene.system(), &[]).await.unwrap().remove(0);
        assert!(Reruns.lease_due(scene.system(), &[]).await.unwrap().is_empty());
        if has_posted {
            leased.attempt(scene.system()).await;
        }
        scene.after(600).await;
        leased.attempt(scene.system()).await;
        assert_eq!(scene.posts(), [1]);
    }
}

#[tokio::test]
async fn request_that_is_cancelled_after_the_lease_starts_nothing() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    scene.releases.world.clock.advance(TimeDelta::seconds(15));
    let leased = Reruns.lease_due(scene.system(), &[]).await.unwrap().remove(0);
    requests::cancel(scene.system(), &scene.releases.cast.cy, request.id, "Not today").await.unwrap();
    Reruns.settle(scene.system(), &leased, &leased.attempt(scene.system()).await).await.unwrap();
    scene.after(60).await;
    assert!(scene.posts().is_empty());
}

#[tokio::test]
async fn each_end_of_a_freeze_reruns_the_job_but_only_three_times() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    for job in [1, 101, 201, 301] {
        set_frozen(&scene, true).await;
        scene.fake.state().end(job, JobStatus::Failed);
        scene.after(2 * 86_400).await;
        assert!(!scene.posts().contains(&job));
        set_frozen(&scene, false).await;
        scene.after(15).await;
    }
    assert_eq!(scene.posts(), [1, 101, 201]);
    assert!(scene.job_view(&request).await.rerun_failure.unwrap().contains("3 times"));
}

#[tokio::test]
async fn restore_holds_the_rerun_until_someone_confirms_the_request() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    restores::record(scene.system()).await.unwrap();
    scene.after(15).await;
    scene.run_for(60).await;
    assert_eq!(scene.fake.state().reads, 0);
    restores::confirm(scene.system(), &scene.releases.cast.di, request.id).await.unwrap();
    scene.after(30).await;
    assert_eq!(scene.posts(), [1]);
}

#[tokio::test]
async fn legs_of_a_matrix_take_turns_at_github_however_long_one_deploys() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let legs = [scene.open(1).await, scene.open(2).await];
    for (job, request) in (1..).zip(&legs) {
        scene.fake.state().end(job, JobStatus::Failed);
        scene.approve(request).await;
        scene.after(1).await;
    }
    scene.after(15).await;
    assert_eq!(scene.posts(), [1]);
    run(scene.system(), &scene.job(101, scene.by_robot(2)).await.caller, legs[0].id, "running").await;
    scene.run_for(45).await;
    scene.fake.state().end(101, JobStatus::Succeeded);
    scene.run_for(16).await;
    assert_eq!(scene.posts(), [1, 2]);
}

#[tokio::test]
async fn job_counts_as_waiting_while_it_polls() {
    let scene = Scene::without_token(CodeHost::GitHub).await;
    let request = scene.open(1).await;
    assert!(scene.job_view(&request).await.waiting);
    let job = scene.job(1, json!({})).await;
    for (caller, is_waiting) in [(&job.caller, true), (&job.caller, true), (&scene.releases.cast.cy, false)] {
        requests::show(scene.system(), caller, request.id).await.unwrap();
        scene.after(60).await;
        assert_eq!(scene.job_view(&request).await.waiting, is_waiting);
    }
}

#[tokio::test]
async fn posts_that_start_nothing_count_once() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    for _ in 0..4 {
        scene.fake.state().post_error = Some((HostError::unavailable("502 Bad Gateway"), false));
        scene.after(30).await;
    }
    scene.after(30).await;
    assert!(scene.job_view(&request).await.rerun_started);
    assert_eq!(scene.log().await.matches("to re-run the job").count(), 1);
}

#[tokio::test]
async fn job_is_not_rerun_for_its_second_request() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let first = scene.open(1).await;
    let job = scene.job(1, json!({})).await;
    scene.approve(&first).await;
    run(scene.system(), &job.caller, first.id, "succeeded").await;
    let second = job.submit(release("2.0")).await.unwrap();
    assert!(!scene.job_view(&second).await.automatic_rerun);
    scene.fake.state().end(1, JobStatus::Failed);
    scene.approve(&second).await;
    scene.after(15).await;
    assert!(scene.posts().is_empty());
    assert!(scene.newest_notification(&scene.releases.cast.cy).await.contains("Re-run the job"));
}
