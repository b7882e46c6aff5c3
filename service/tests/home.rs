//! The setup checklist and the list of failed or expired requests on the home page.

use crate::break_glass::break_glass_fixture;
use crate::support::world;
use governance::StateName;
use governance::samples::noon;
use governance::wire::requests::{ResultBody, ResultStatus};
use service::home::{self, SetupProgress};
use service::requests;

#[tokio::test]
async fn setup_steps_are_shown_until_members_approve_a_request() {
    let empty = world().await;
    let (_, owner) = empty.set_up().await;
    let nothing = SetupProgress { has_target: false, is_protected: false, has_approvers: false };
    assert_eq!(home::setup_progress(&empty.system, &owner).await.unwrap(), Some(nothing));

    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let all = SetupProgress { has_target: true, is_protected: true, has_approvers: true };
    assert_eq!(home::setup_progress(system, &cast.di).await.unwrap(), Some(all));
    assert_eq!(home::setup_progress(system, &cast.el).await.unwrap(), None, "El can do none of it");
    let request = scene.deploy(&cast.el).await;
    scene.approve(&cast.ana, request.id).await;
    assert_eq!(home::setup_progress(system, &cast.di).await.unwrap(), Some(all), "it waits for another one");
    assert_eq!(scene.approve(&cast.cy, request.id).await.state, StateName::Approved);
    assert_eq!(home::setup_progress(system, &cast.di).await.unwrap(), None);
}

#[tokio::test]
async fn recently_failed_or_expired_requests_are_listed_newest_first() {
    let scene = break_glass_fixture().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let expired = scene.deploy(&cast.el).await;
    let failed = scene.deploy(&cast.bo).await;
    scene.approve(&cast.ana, failed.id).await;
    scene.approve(&cast.cy, failed.id).await;
    let claim = scene.claim(&cast.bo, failed.id).await.unwrap();
    let result = ResultBody { claim_id: claim.claim_id, status: ResultStatus::Failed, detail: "exit 1".into() };
    requests::report(system, &cast.bo, failed.id, result).await.unwrap();
    scene.advance_minutes(60 * 24 * 30);
    scene.upkeep().await;

    let troubles = async |since| {
        let found = home::recent_failures(system, &cast.di, since).await.unwrap();
        found.into_iter().map(|request| request.id).collect::<Vec<_>>()
    };
    assert_eq!(troubles(noon()).await, [expired.id, failed.id]);
    assert_eq!(troubles(system.now()).await, [expired.id]);
}
