//! A re-run is promised only once the token has read the run.

use super::Scene;
use governance::CodeHost;
use governance::delivery::pipelines::JobStatus;
use service::outbox::{Outbox, Reruns};
use service::reruns::HostError;

#[tokio::test]
async fn run_is_read_once_after_the_opening_and_that_starts_nothing() {
    for host in CodeHost::ALL {
        for error in [None, Some(HostError::refused("404 Not Found"))] {
            let scene = Scene::new(host).await;
            let request = scene.open_unchecked(1).await;
            let job = scene.job_view(&request).await;
            assert!(job.rerun_unchecked && !job.automatic_rerun);
            assert_eq!(scene.fake.state().reads, 0);

            scene.fake.state().end(1, JobStatus::Failed);
            scene.fake.state().error.clone_from(&error);
            scene.run_for(10).await;
            let job = scene.job_view(&request).await;
            assert_eq!(job.automatic_rerun, error.is_none());
            assert!(!job.rerun_unchecked && job.rerun_failure.is_none());
            assert_eq!(scene.fake.state().reads, 1);
            assert!(scene.posts().is_empty());
        }
    }
}

#[tokio::test]
async fn new_token_and_an_upgrade_check_again_until_the_host_answers() {
    for is_upgrade in [false, true] {
        let scene = Scene::new(CodeHost::GitHub).await;
        let request = scene.open(1).await;
        match is_upgrade {
            true => scene.releases.world.migrate_again_since("m0078_followed_jobs").await,
            false => scene.save_token("another").await.unwrap(),
        }
        scene.fake.state().error = Some(HostError::unavailable("502"));
        scene.run_for(1).await;
        assert!(!scene.job_view(&request).await.automatic_rerun);
        scene.fake.state().error = None;
        scene.run_for(5).await;
        assert!(scene.job_view(&request).await.automatic_rerun);
    }
}

#[tokio::test]
async fn approval_during_the_check_still_reruns_the_job() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let request = scene.open_unchecked(1).await;
    scene.fake.state().end(1, JobStatus::Failed);
    let check = Reruns.lease_due(scene.system(), &[]).await.unwrap().remove(0);
    scene.approve(&request).await;
    Reruns.settle(scene.system(), &check, &check.attempt(scene.system()).await).await.unwrap();
    scene.after(15).await;
    assert_eq!(scene.posts(), [1]);
}

#[tokio::test]
async fn people_hear_soon_of_a_host_that_has_never_answered() {
    let scene = Scene::new(CodeHost::GitLab).await;
    scene.fake.state().error = Some(HostError::unavailable("timed out"));
    scene.approved_after_timeout().await;
    scene.after(15).await;
    assert_eq!(scene.newest_notification(&scene.releases.cast.cy).await, "Your request is approved");
    scene.after(30).await;
    assert!(scene.newest_notification(&scene.releases.cast.cy).await.contains("(timed out). Re-run the job"));
}
