//! After an outage of Countersign, no re-run starts unseen.

use super::super::jobs::release;
use super::super::run;
use super::Scene;
use chrono::TimeDelta;
use governance::CodeHost;
use governance::delivery::pipelines::{HostJob, JobStatus};
use serde_json::json;

async fn assert_left_to_people(scene: &Scene) {
    scene.save_token("robot").await.unwrap();
    scene.run_for(6).await;
    assert!(scene.posts().is_empty());
    let sentence = scene.newest_notification(&scene.releases.cast.cy).await;
    assert!(sentence.contains("was down") && sentence.contains("Re-run the job"), "{sentence}");
    assert_eq!(scene.log().await.matches("was down").count(), 1);
}

#[tokio::test]
async fn first_or_later_look_starts_the_job_only_up_to_15_minutes_late() {
    for host in CodeHost::ALL {
        for (is_first, is_overdue) in [(true, false), (true, true), (false, false), (false, true)] {
            let scene = Scene::new(host).await;
            scene.approve(&scene.open(1).await).await;
            if !is_first {
                scene.after(15).await;
            }
            scene.fake.state().end(1, JobStatus::Failed);
            let pause = if is_first { 15 } else { 30 };
            scene.after(pause + 15 * 60 + i64::from(is_overdue)).await;
            match is_overdue {
                true => assert_left_to_people(&scene).await,
                false => assert_eq!(scene.posts(), [1]),
            }
        }
    }
}

#[tokio::test]
async fn planned_start_that_passes_during_an_outage_starts_nothing() {
    for host in CodeHost::ALL {
        for minutes_late in [5, 25] {
            let scene = Scene::new(host).await;
            let mut planned = release("1.0");
            planned.body.not_before = Some((scene.system().now() + TimeDelta::hours(1)).to_rfc3339());
            scene.fake.state().jobs.push(HostJob::new(1, "deploy".into(), 1, JobStatus::Failed));
            scene.approve(&scene.job(1, json!({})).await.submit(planned).await.unwrap()).await;
            scene.after(15).await;
            scene.after((60 + minutes_late) * 60).await;
            scene.after(15).await;
            match minutes_late {
                5 => assert_eq!(scene.posts(), [1]),
                _ => assert_left_to_people(&scene).await,
            }
        }
    }
}

#[tokio::test]
async fn request_that_is_still_held_after_the_outage_does_not_start_later() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let ahead = scene.releases.submit_in_run(0, release("0.9")).await;
    scene.approve(&ahead).await;
    run(scene.system(), &scene.releases.cast.di, ahead.id, "running").await;
    scene.approved_after_timeout().await;
    scene.after(15).await;
    scene.after(55 * 60).await;
    assert_left_to_people(&scene).await;
}

#[tokio::test]
async fn job_that_was_started_before_the_outage_is_still_followed() {
    let scene = Scene::new(CodeHost::GitLab).await;
    let request = scene.approved_after_timeout().await;
    scene.after(15).await;
    scene.after(25 * 60).await;
    assert_eq!(scene.job_view(&request).await.rerun_failure, None);
}
