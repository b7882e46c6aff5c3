//! Isolation of break-glass sessions between organizations.

use crate::break_glass::review::sample_review;
use crate::break_glass::{break_glass_fixture, one_hour_session};
use crate::support::field_error;
use governance::ids::TokenId;
use governance::wire::break_glass::{RevokeBody, ScopeBody, StartBody};
use service::page::PageRequest;
use service::{Error, break_glass, requests};

#[tokio::test]
async fn no_operation_finds_another_organizations_session() {
    let scene = break_glass_fixture().await;
    let system = &scene.world.system;
    let zoe = scene.world.other_owner().await;
    let id = scene.start(&scene.cast.ana).await.id;
    let ended = scene.start_and_end(&scene.cast.bo).await.id;
    let reviewed = break_glass::review(system, &scene.cast.cy, ended, &sample_review()).await.unwrap();
    let follow_up = reviewed.review.unwrap().follow_ups[0].id;

    for id in [id, ended] {
        let show = break_glass::show(system, &zoe, id).await.map(drop);
        let story = break_glass::details(system, &zoe, id).await.map(drop);
        let revoke = break_glass::revoke(system, &zoe, id, &RevokeBody::default()).await.map(drop);
        let review = break_glass::review(system, &zoe, id, &sample_review()).await.map(drop);
        let finish = break_glass::finish_follow_up(system, &zoe, follow_up).await.map(drop);
        for (verb, result) in
            [("show", show), ("story", story), ("revoke", revoke), ("review", review), ("finish", finish)]
        {
            assert!(matches!(result, Err(Error::NotFound(_))), "{verb}: {result:?}");
        }
    }
    for filter in [
        break_glass::SessionFilter::Active,
        break_glass::SessionFilter::Over,
        break_glass::SessionFilter::Owing,
        break_glass::SessionFilter::All,
    ] {
        let page = break_glass::list(
            system,
            &zoe,
            &break_glass::BreakGlassFilter { sessions: filter, ..Default::default() },
            &PageRequest::first(),
        )
        .await
        .unwrap();
        assert!(page.items.is_empty(), "{filter:?}");
    }
    assert_eq!(break_glass::active_sessions(system, &zoe).await.unwrap().mine, None);
    let request = scene.deploy(&scene.cast.ana).await.id;
    assert!(requests::show(system, &zoe, request).await.is_err());
}

#[tokio::test]
async fn session_cannot_cover_another_organizations_projects_or_tokens() {
    let scene = break_glass_fixture().await;
    let system = &scene.world.system;
    let zoe = scene.world.other_owner().await;
    scene.world.create_project(&zoe, "payments").await;
    let foreign = scene.world.token(&zoe, &["requests.open"]).await.token.unwrap().id;
    let scope = ScopeBody { projects: vec!["payments".into()], ..ScopeBody::default() };
    let refused = break_glass::start(system, &scene.cast.ana, &StartBody { scope, ..one_hour_session() }, None).await;
    let Err(Error::Invalid(errors)) = refused else { panic!("{refused:?}") };
    assert!(errors.0.iter().all(|error| error.field.starts_with("scope")), "{errors:?}");
    let start = async |TokenId(id)| {
        break_glass::start(system, &scene.cast.ana, &StartBody { tokens: vec![id], ..one_hour_session() }, None).await
    };
    assert!(field_error(start(foreign).await, "tokens").contains("isn't one of your valid API tokens"));
}

#[tokio::test]
async fn each_organization_has_its_own_limits_and_alerts() {
    let scene = break_glass_fixture().await;
    let zoe = scene.world.other_owner().await;
    let mut limits = break_glass::limits(&scene.world.system, &zoe).await.unwrap();
    limits.longest_minutes = 45;
    break_glass::set_limits(&scene.world.system, &zoe, &limits).await.unwrap();
    let session = scene.start(&scene.cast.ana).await;
    let story = break_glass::details(&scene.world.system, &scene.cast.di, session.id).await.unwrap();
    assert!(story.told.iter().all(|told| told.member.name != "Zoe"), "{:?}", story.told);
}
