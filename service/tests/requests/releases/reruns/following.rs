//! A round ends with its job, and not by the clock.

use super::super::run;
use super::Scene;
use chrono::TimeDelta;
use governance::CodeHost;
use governance::delivery::pipelines::{HostJob, JobStatus};
use service::reruns::HostError;

#[tokio::test]
async fn people_hear_once_and_at_once_of_a_rerun_that_ends_without_a_claim() {
    for host in CodeHost::ALL {
        for (status, is_answer_lost) in
            [(JobStatus::Failed, false), (JobStatus::Stopped, false), (JobStatus::Failed, true)]
        {
            let scene = Scene::new(host).await;
            let request = scene.approved_after_timeout().await;
            scene.fake.state().post_error = is_answer_lost.then(|| (HostError::unavailable("timed out"), true));
            scene.run_for(2).await;
            scene.fake.state().jobs.push(HostJob::new(9, "clean up".into(), 2, JobStatus::Unfinished));
            scene.fake.state().end(101, status);
            scene.after(30).await;
            let sentence = scene.newest_notification(&scene.releases.cast.cy).await;
            assert!(sentence.contains("Read its log") && !sentence.contains("Re-run the job"), "{sentence}");
            assert!(scene.job_view(&request).await.url.unwrap().ends_with("/101"));

            scene.run_for(10).await;
            assert_eq!(scene.log().await.matches("Read its log").count(), 1);
            assert_eq!(scene.posts(), [1]);
        }
    }
}

#[tokio::test]
async fn rerun_that_only_waited_points_to_the_manual_job() {
    let scene = Scene::new(CodeHost::GitLab).await;
    scene.approved_after_timeout().await;
    scene.fake.state().jobs.push(HostJob::new(9, "deploy by hand".into(), 1, JobStatus::Stopped));
    scene.run_for(1).await;
    scene.fake.state().end(101, JobStatus::Succeeded);
    scene.run_for(1).await;
    let sentence = scene.newest_notification(&scene.releases.cast.cy).await;
    assert!(sentence.contains("such as a manual one, start that job") && !sentence.contains("new run"), "{sentence}");
}

#[tokio::test]
async fn slow_job_is_read_ever_less_often_until_it_claims() {
    for host in CodeHost::ALL {
        let scene = Scene::new(host).await;
        let request = scene.approved_after_timeout().await;
        let reads_in = async |minutes| {
            scene.fake.state().reads = 0;
            scene.run_for(minutes).await;
            scene.fake.state().reads
        };
        assert_eq!(reads_in(5).await, 5);
        scene.run_for(55).await;
        assert_eq!(reads_in(20).await, 4);
        assert_eq!(scene.job_view(&request).await.rerun_failure, None);
        run(scene.system(), &scene.job(101, scene.by_robot(2)).await.caller, request.id, "running").await;
        assert_eq!(reads_in(10).await, 0);
    }
}

#[tokio::test]
async fn request_says_why_it_waits_and_its_job_is_rerun_however_long_that_takes() {
    for host in CodeHost::ALL {
        for (error, reason) in [(None, "still busy"), (Some(HostError::unavailable("503")), "unavailable (503)")] {
            let scene = Scene::new(host).await;
            let request = scene.open(1).await;
            scene.approve(&request).await;
            scene.fake.state().error = error;
            scene.run_for(40).await;
            assert!(scene.job_view(&request).await.rerun_delay.unwrap().contains(reason));

            scene.fake.state().error = None;
            scene.fake.state().end(1, JobStatus::Failed);
            scene.run_for(5).await;
            assert_eq!(scene.posts(), [1]);
            assert_eq!(scene.job_view(&request).await.rerun_delay, None);
        }
    }
}

#[tokio::test]
async fn rate_limit_pauses_the_calls_for_every_job_for_an_hour_at_most() {
    for (asked, paused) in [(10, 10), (5_000, 60)] {
        let scene = Scene::new(CodeHost::GitLab).await;
        scene.approved_after_timeout().await;
        let mut limit = HostError::unavailable("429");
        limit.retry_after = Some(TimeDelta::minutes(asked));
        scene.fake.state().error = Some(limit);
        scene.after(15).await;
        scene.fake.state().error = None;

        scene.open_unchecked(2).await;
        scene.run_for(paused - 2).await;
        assert_eq!(scene.fake.state().reads, 1);
        scene.run_for(1).await;
        assert_eq!(scene.posts(), [1]);
    }
}

#[tokio::test]
async fn job_that_is_not_listed_yet_is_awaited_unless_its_attempt_has_ended() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.approved_after_timeout().await;
    scene.after(15).await;
    scene.fake.state().jobs.pop();
    scene.run_for(2).await;
    assert_eq!(scene.job_view(&request).await.rerun_failure, None);
    scene.fake.state().jobs.push(HostJob::new(9, "build".into(), 2, JobStatus::Succeeded));
    scene.run_for(1).await;
    assert!(scene.job_view(&request).await.rerun_failure.is_some());
    assert_eq!(scene.posts(), [1]);
}
