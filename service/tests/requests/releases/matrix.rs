//! The requests of one run deploy side by side.

use super::jobs::release;
use super::{Releases, run};
use crate::organization::resource_access::approve;
use chrono::TimeDelta;
use serde_json::json;
use service::requests;

#[tokio::test]
async fn every_region_runs_in_any_order_also_after_a_wait() {
    for is_planned in [false, true] {
        let scene = Releases::new().await.at_github().await;
        let (system, job, mut ids) = (scene.system(), scene.start_job(json!({})).await, Vec::new());
        for region in ["eu", "us", "asia"] {
            let mut submission = release(region);
            submission.body.not_before = is_planned.then(|| (system.now() + TimeDelta::minutes(10)).to_rfc3339());
            ids.push(job.submit(submission).await.unwrap().id);
        }
        for id in &ids {
            let shown = requests::show_with_context(system, &scene.cast.ana, *id).await.unwrap();
            assert_eq!((&shown.superseded_by, shown.context.same_run.len()), (&None, 2));
            approve(system, &scene.cast.ana, *id).await.unwrap();
        }
        scene.world.clock.advance(TimeDelta::minutes(11));
        requests::upkeep::run(system).await.unwrap();
        for index in [1, 2, 0] {
            run(system, &job.caller, ids[index], "succeeded").await;
        }
    }
}

#[tokio::test]
async fn another_run_or_another_action_still_replaces_each_region() {
    for (run_id, action) in [(2, "release.deploy"), (1, "rollback.execute")] {
        let scene = Releases::new().await.at_github().await;
        let job = scene.start_job(json!({})).await;
        let regions = [job.submit(release("eu")).await.unwrap(), job.submit(release("us")).await.unwrap()];
        let mut newer = release("next");
        newer.body.action = action.to_owned();
        let newer = scene.start_job(json!({ "run_id": run_id })).await.submit(newer).await.unwrap();
        for region in regions {
            let shown = requests::show(scene.system(), &scene.cast.ana, region.id).await.unwrap();
            assert_eq!(shown.superseded_by.unwrap().number, newer.number);
        }
    }
}
