//! The starter of the jobs that follow a re-run.

use super::super::jobs::release;
use super::Scene;
use crate::organization::resource_access::{approve, body};
use governance::CodeHost;
use governance::delivery::pipelines::{HostJob, JobStatus};
use governance::wire::requests::RequestView;
use serde_json::{Value, json};
use service::Error;
use service::reruns::HostError;

async fn open_next(scene: &Scene, claims: Value) -> Result<RequestView, Error> {
    scene.job(7, claims).await.submit(release("2.0")).await
}

async fn assert_unknown(scene: &Scene, claims: Value) {
    let error = format!("{:?}", open_next(scene, claims).await.unwrap_err());
    assert!(error.contains("unknown-trigger") && error.contains("Re-run it yourself"), "{error}");
}

#[tokio::test]
async fn tokens_account_stands_for_the_starter_only_where_countersign_started_it() {
    for host in CodeHost::ALL {
        let scene = Scene::new(host).await;
        scene.approved_after_timeout().await;
        assert_unknown(&scene, scene.by_robot(2)).await;
        scene.after(15).await;

        let next = open_next(&scene, scene.by_robot(2)).await.unwrap();
        assert_eq!(next.requester.name, "Cy");
        assert!(approve(scene.system(), &scene.releases.cast.cy, next.id).await.is_err());

        let mut in_other_run = scene.by_robot(2);
        in_other_run["run_id"] = json!(2);
        in_other_run["pipeline_id"] = json!(2);
        assert_unknown(&scene, in_other_run).await;
    }
}

#[tokio::test]
async fn other_attempts_and_other_people_count_as_before_at_github() {
    let scene = Scene::new(CodeHost::GitHub).await;
    scene.approved_after_timeout().await;
    scene.after(15).await;
    assert_unknown(&scene, scene.by_robot(3)).await;
    let by_bo = open_next(&scene, json!({ "run_attempt": "2", "rerun_by": "github:hubot" })).await.unwrap();
    assert_eq!(scene.releases.context(&by_bo).await.co_requester.unwrap().name, "Bo");
}

#[tokio::test]
async fn colleague_who_rolls_back_cannot_approve_the_step_after_a_rerun() {
    for host in CodeHost::ALL {
        let scene = Scene::new(host).await;
        let cast = &scene.releases.cast;
        let deployed = scene.job(1, json!({})).await.submit(release("1.0")).await.unwrap();
        scene.releases.ship(&deployed).await;
        let mut again = release("1.0");
        again.body.resubmission_of = Some(deployed.id);
        let by_bo = match host {
            CodeHost::GitHub => json!({ "run_attempt": "2", "rerun_by": "github:hubot" }),
            CodeHost::GitLab => json!({ "user_email": "bo@example.com" }),
        };
        let rollback = scene.job(2, by_bo).await.submit(again).await.unwrap();
        time_out_in_second_attempt(&scene);
        scene.approve(&rollback).await;
        scene.after(15).await;
        assert_eq!(scene.posts(), [2]);

        let next = open_next(&scene, scene.by_robot(3)).await.unwrap();
        for member in [&cast.bo, &cast.cy] {
            assert!(approve(scene.system(), member, next.id).await.is_err(), "{host:?}");
        }
        scene.approve(&next).await;
    }
}

#[tokio::test]
async fn unknown_colleague_stays_unknown_after_a_rerun() {
    for actor in ["octocat", "renovate[bot]"] {
        let scene = Scene::new(CodeHost::GitHub).await;
        super::super::bots::list_bot(&scene.releases).await;
        let mut unprotected = release("1.0");
        unprotected.body.target.environment = Some("staging".into());
        let by_stranger =
            scene.job(2, json!({ "actor": actor, "run_attempt": "2", "rerun_by": "github:newcomer" })).await;
        let request = by_stranger.submit_with_key(unprotected.clone(), Some("2")).await.unwrap();
        time_out_in_second_attempt(&scene);
        scene.after(15).await;
        assert_eq!(scene.posts(), [2]);

        let mut by_robot = scene.by_robot(3);
        by_robot["actor"] = json!(actor);
        let rerun = scene.job(102, by_robot.clone()).await;
        assert_eq!(rerun.submit_with_key(unprotected, Some("2")).await.unwrap().id, request.id);
        assert_unknown(&scene, by_robot).await;
    }
}

fn time_out_in_second_attempt(scene: &Scene) {
    scene.fake.state().jobs.push(HostJob::new(2, "deploy".into(), 2, JobStatus::Failed));
}

#[tokio::test]
async fn refused_post_vouches_for_no_job() {
    for host in CodeHost::ALL {
        let scene = Scene::new(host).await;
        scene.approved_after_timeout().await;
        scene.fake.state().post_error = Some((HostError::refused("403 No access"), false));
        scene.after(15).await;
        assert_unknown(&scene, scene.by_robot(2)).await;
    }
}

#[tokio::test]
async fn starter_stays_unknown_at_gitlab_if_two_peoples_jobs_were_rerun() {
    let scene = Scene::new(CodeHost::GitLab).await;
    scene.approved_after_timeout().await;
    scene.fake.state().jobs.push(HostJob::new(2, "manual".into(), 1, JobStatus::Failed));
    let by_bo = scene.job(2, json!({ "user_email": "bo@example.com" })).await;
    scene.approve(&by_bo.submit(release("1.0")).await.unwrap()).await;
    scene.after(15).await;
    assert_eq!(scene.posts(), [1, 2]);
    assert_unknown(&scene, scene.by_robot(2)).await;
}

#[tokio::test]
async fn retry_of_a_bots_job_continues_its_request_at_gitlab_although_only_a_newer_trust_lists_the_bot() {
    let scene = Scene::new(CodeHost::GitLab).await;
    let account = scene.job(50, json!({})).await.caller.member;
    let trust = body(json!({ "host": "gitlab", "branch": "", "repository": "acme/shop", "bots": ["renovate"] }));
    service::service_accounts::trust(scene.system(), &scene.releases.cast.di, account, trust, None).await.unwrap();
    scene.fake.state().jobs.push(HostJob::new(1, "deploy".into(), 1, JobStatus::Failed));
    let by_bot = scene.job(1, json!({ "user_login": "renovate", "user_email": "renovate@example.com" })).await;
    let request = by_bot.submit_with_key(release("1.0"), Some("1")).await.unwrap();
    scene.approve(&request).await;
    scene.after(15).await;
    let retry = scene.job(101, scene.by_robot(2)).await;
    assert_eq!(retry.submit_with_key(release("1.0"), Some("1")).await.unwrap().id, request.id);
    assert_eq!(open_next(&scene, scene.by_robot(2)).await.unwrap().requester.name, "Deployments");
}

#[tokio::test]
async fn next_child_pipeline_inherits_the_starter_only_for_one_persons_project_and_commit() {
    let scene = Scene::new(CodeHost::GitLab).await;
    let account = scene.job(50, json!({})).await.caller.member;
    let trust = body(json!({ "host": "gitlab", "branch": "", "repository": "acme/fork" }));
    service::service_accounts::trust(scene.system(), &scene.releases.cast.di, account, trust, None).await.unwrap();
    let rerun = async |id: u64, email: &str| {
        scene.fake.state().jobs.push(HostJob::new(id, id.to_string(), 1, JobStatus::Failed));
        let job = scene.job(id, json!({ "pipeline_id": id, "sha": "abc", "user_email": email })).await;
        scene.approve(&job.submit(release("1.0")).await.unwrap()).await;
        scene.after(15).await;
    };
    let child = |project: &str, commit: &str| {
        let mut claims = scene.by_robot(2);
        claims["pipeline_id"] = json!(2);
        claims["project_path"] = json!(project);
        claims["sha"] = json!(commit);
        claims
    };
    assert_unknown(&scene, child("acme/shop", "abc")).await;
    rerun(1, "cy@example.com").await;
    assert_eq!(open_next(&scene, child("acme/shop", "abc")).await.unwrap().requester.name, "Cy");
    assert_unknown(&scene, child("acme/shop", "def")).await;
    assert_unknown(&scene, child("acme/fork", "abc")).await;
    rerun(3, "bo@example.com").await;
    assert_unknown(&scene, child("acme/shop", "abc")).await;
}
