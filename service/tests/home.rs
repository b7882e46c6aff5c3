//! The setup checklist and the list of failed or expired requests on the home page.

use crate::break_glass::scene;
use crate::support::world;
use governance::StateName;
use governance::samples::noon;
use governance::wire::requests::{ResultBody, ResultStatus};
use service::home::{self, SetUp};
use service::requests;

#[tokio::test]
async fn the_steps_are_there_until_people_approved_a_request() {
    let empty = world().await;
    let (_, owner) = empty.set_up().await;
    let nothing = SetUp { has_target: false, is_protected: false, has_approvers: false };
    assert_eq!(home::set_up(&empty.system, &owner).await.unwrap(), Some(nothing));

    let scene = scene().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let all = SetUp { has_target: true, is_protected: true, has_approvers: true };
    assert_eq!(home::set_up(system, &cast.di).await.unwrap(), Some(all));
    assert_eq!(home::set_up(system, &cast.el).await.unwrap(), None, "El can do none of it");
    let request = scene.deploy(&cast.el).await;
    scene.approve(&cast.ana, request.id).await;
    assert_eq!(home::set_up(system, &cast.di).await.unwrap(), Some(all), "it waits for another one");
    assert_eq!(scene.approve(&cast.cy, request.id).await.state, StateName::Approved);
    assert_eq!(home::set_up(system, &cast.di).await.unwrap(), None);
}

#[tokio::test]
async fn what_failed_or_expired_since_an_instant_is_shown_the_last_first() {
    let scene = scene().await;
    let (system, cast) = (&scene.world.system, &scene.cast);
    let expired = scene.deploy(&cast.el).await;
    let failed = scene.deploy(&cast.bo).await;
    scene.approve(&cast.ana, failed.id).await;
    scene.approve(&cast.cy, failed.id).await;
    let claim = scene.claim(&cast.bo, failed.id).await.unwrap();
    let result = ResultBody { claim_id: claim.claim_id, status: ResultStatus::Failed, detail: "exit 1".into() };
    requests::report(system, &cast.bo, failed.id, result).await.unwrap();
    scene.wait(60 * 24 * 30);
    scene.upkeep().await;

    let troubles = async |since| {
        let found = home::troubles(system, &cast.di, since).await.unwrap();
        found.into_iter().map(|request| request.id).collect::<Vec<_>>()
    };
    assert_eq!(troubles(noon()).await, [expired.id, failed.id]);
    assert_eq!(troubles(system.now()).await, [expired.id]);
}
