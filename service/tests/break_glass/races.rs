//! Races between concurrent break-glass operations.

use crate::break_glass::review::sample_review;
use crate::break_glass::{BreakGlassFixture, break_glass_fixture, expect_active, expect_pending, one_hour_session};
use futures::future::join_all;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::request::StateName;
use governance::wire::break_glass::Started;
use governance::{Gate, Refusal};
use service::{Error, break_glass};
use std::time::Duration;

/// The number of times that a race is repeated.
const ROUNDS: usize = 15;

fn is_started(result: &Result<Started, Error>) -> bool {
    matches!(result, Ok(Started::Active { .. }))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn only_one_concurrent_start_succeeds() {
    let scene = break_glass_fixture().await;
    let system = &scene.world.system;
    let body = one_hour_session();
    for _ in 0..ROUNDS {
        let results = join_all((0..4).map(|_| break_glass::start(system, &scene.cast.ana, &body, None))).await;
        assert_eq!(results.iter().filter(|result| is_started(result)).count(), 1, "{results:?}");
        let mut winner = None;
        for result in results {
            match result {
                Ok(won) => winner = Some(expect_active(won)),
                Err(Error::Refused(Refusal::SessionActive(_))) => {}
                Err(other) => panic!("{other:?}"),
            }
        }
        scene.revoke(&scene.cast.ana, winner.unwrap().id).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn concurrent_approvals_of_two_starts_create_one_session() {
    let scene = break_glass_fixture().await;
    scene.require_approval_to_start().await;
    let ask = async || {
        expect_pending(
            break_glass::start(&scene.world.system, &scene.cast.ana, &one_hour_session(), None).await.unwrap(),
        )
    };
    for _ in 0..5 {
        let (first, second) = (ask().await, ask().await);
        let (one, two) = tokio::join!(scene.approve(&scene.cast.cy, first), scene.approve(&scene.cast.bo, second));
        let mut states = [one.state, two.state];
        states.sort_by_key(|state| state.into_str());
        assert_eq!(states, [StateName::Failed, StateName::Succeeded]);
        let mine = break_glass::active_sessions(&scene.world.system, &scene.cast.ana).await.unwrap().mine.unwrap();
        scene.revoke(&scene.cast.ana, mine.id).await.unwrap();
    }
}

/// Asserts that the request is executing if the claim won, or expired if the claim was refused. Returns whether the
/// claim won.
async fn assert_claimed_or_expired(scene: &BreakGlassFixture, id: RequestId, claimed: Result<(), Error>) -> bool {
    match claimed {
        Ok(()) => {
            assert_eq!(scene.request_state(id).await, StateName::Executing);
            true
        }
        Err(Error::Refused(Refusal::Violations(found))) => {
            assert_eq!(found[0].code, "break-glass-over");
            assert_eq!(scene.request_state(id).await, StateName::Expired);
            let expired = scene
                .request_event_kinds(id)
                .await
                .into_iter()
                .filter(|kind| *kind == EventKind::RequestExpired)
                .count();
            assert_eq!(expired, 1, "told once");
            false
        }
        Err(other) => panic!("{other:?}"),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn revocation_racing_with_claims_leaves_requests_claimed_or_expired() {
    let scene = break_glass_fixture().await;
    for round in 0..ROUNDS {
        let session = scene.start(&scene.cast.ana).await;
        let ids = [scene.deploy(&scene.cast.ana).await.id, scene.deploy(&scene.cast.ana).await.id];
        let revoke = scene.revoke(&scene.cast.ana, session.id);
        // Vary the delay, so that the winner differs between rounds.
        let claim = async |id| {
            tokio::time::sleep(Duration::from_millis(2 * (round as u64 % 8))).await;
            scene.claim(&scene.cast.ana, id).await.map(drop)
        };
        let (first, revoked, second) = tokio::join!(claim(ids[0]), revoke, claim(ids[1]));
        revoked.unwrap();
        for (id, claimed) in ids.into_iter().zip([first, second]) {
            assert_claimed_or_expired(&scene, id, claimed).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn revocation_racing_with_new_requests_leaves_none_approved() {
    let scene = break_glass_fixture().await;
    for _ in 0..ROUNDS {
        let session = scene.start(&scene.cast.ana).await;
        let (first, revoked, second, third) = tokio::join!(
            scene.try_to_deploy(&scene.cast.ana),
            scene.revoke(&scene.cast.ana, session.id),
            scene.try_to_deploy(&scene.cast.ana),
            scene.try_to_deploy(&scene.cast.ana),
        );
        revoked.unwrap();
        for opened in [first, second, third] {
            let opened = opened.unwrap();
            let state = scene.request_state(opened.id).await;
            match opened.gate {
                Gate::Bypassed => assert_eq!(state, StateName::Expired),
                Gate::Pending => assert_eq!(state, StateName::Pending),
                other => panic!("{other:?}"),
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn permission_loss_racing_with_new_requests_leaves_none_approved() {
    let scene = break_glass_fixture().await;
    let ana = &scene.cast.ana;
    for _ in 0..ROUNDS {
        let session = scene.start(ana).await;
        let (first, (), second, third) = tokio::join!(
            scene.try_to_deploy(ana),
            scene.set_roles(ana, &["member", "tech-lead"]),
            scene.try_to_deploy(ana),
            scene.try_to_deploy(ana),
        );
        for opened in [first, second, third] {
            let opened = opened.unwrap();
            let expected = if opened.gate == Gate::Bypassed { StateName::Expired } else { StateName::Pending };
            assert_eq!(scene.request_state(opened.id).await, expected);
        }
        assert_eq!(scene.end_event_kinds(session.id).await, [EventKind::BreakGlassRevoked]);
        scene.set_roles(ana, &["member", "tech-lead", "breaker"]).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn only_one_concurrent_revocation_succeeds() {
    let scene = break_glass_fixture().await;
    for _ in 0..ROUNDS {
        let session = scene.start(&scene.cast.ana).await;
        scene.deploy(&scene.cast.ana).await;
        let results =
            join_all([&scene.cast.ana, &scene.cast.el, &scene.cast.di].map(|by| scene.revoke(by, session.id)));
        let results = results.await;
        assert_eq!(results.iter().filter(|result| result.is_ok()).count(), 1, "{results:?}");
        for error in results.into_iter().filter_map(Result::err) {
            assert!(matches!(error, Error::Refused(Refusal::SessionOver)), "{error:?}");
        }
        assert_eq!(scene.end_event_kinds(session.id).await, [EventKind::BreakGlassRevoked]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn only_one_concurrent_review_succeeds() {
    let scene = break_glass_fixture().await;
    for _ in 0..5 {
        let session = scene.start_and_end(&scene.cast.ana).await.id;
        let body = sample_review();
        let system = &scene.world.system;
        let reviews = [&scene.cast.cy, &scene.cast.di, &scene.cast.cy];
        let results = join_all(reviews.map(|by| break_glass::review(system, by, session, &body))).await;
        assert_eq!(results.iter().filter(|result| result.is_ok()).count(), 1, "{results:?}");
        for error in results.into_iter().filter_map(Result::err) {
            assert!(matches!(error, Error::Refused(Refusal::AlreadyReviewed)), "{error:?}");
        }
        let seen = scene.show(session).await.review.unwrap();
        assert_eq!(seen.follow_ups.len(), 2, "the follow-ups of one review");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn expiry_is_recorded_once_when_workers_and_members_race() {
    let scene = break_glass_fixture().await;
    for _ in 0..5 {
        let session = scene.start(&scene.cast.ana).await;
        let id = scene.deploy(&scene.cast.ana).await.id;
        scene.world.clock.set(session.ends_at);
        let (claimed, revoked, (), ()) = tokio::join!(
            scene.claim(&scene.cast.ana, id),
            scene.revoke(&scene.cast.ana, session.id),
            scene.upkeep(),
            scene.upkeep(),
        );
        assert!(!assert_claimed_or_expired(&scene, id, claimed.map(drop)).await);
        assert!(matches!(revoked, Err(Error::Refused(Refusal::SessionOver))), "{revoked:?}");
        assert_eq!(scene.end_event_kinds(session.id).await, [EventKind::BreakGlassExpired]);
    }
}
