//! Revoking a member's access while their calls are waiting for the organization's lock.

use crate::support::{World, world_with_cast};
use governance::organization::action::ActionBody;
use governance::wire::directory::{MemberBody, ProjectBody, TeamBody, TokenBody};
use governance::wire::privacy::Retention;
use serde_json::json;
use service::directory::projects;
use service::store::organization::organizations;
use service::{Error, actions, directory, policies, retention, tokens, webhooks};
use std::time::Duration;

/// Waits until `count` writers are queued behind a lock.
async fn wait_for_writers(world: &World, mut count: usize) {
    let store = &world.system.store;
    if store.sqlite_connections().is_none() {
        // Only an organization's first four writers get a connection.
        world.database.wait_for_sessions(count.min(4), "wait_event_type = 'Lock'").await;
        count = count.saturating_sub(4);
    }
    let queued = async {
        while store.queued_writers() < count {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), queued).await.expect("too few writers are queued");
}

#[tokio::test]
async fn call_queued_behind_a_revocation_is_refused() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let admin = &world.join(&cast.di, "max@example.com", &["admin"]).await;
    let inactive = || MemberBody { active: Some(false), ..MemberBody::default() };
    let policy = serde_json::from_value(json!({ "name": "Late", "scope": "organization" })).unwrap();
    let hook = serde_json::from_value(json!({ "name": "Late", "url": "https://hooks.example.com/", "events": ["*"] }));
    let token = TokenBody { name: "late".into(), scopes: vec!["requests.read".into()], expires_in_days: None };
    let team = TeamBody { name: "late".into(), members: Vec::new() };
    let project = ProjectBody { slug: "late".into(), name: "Late".into(), aliases: None };
    let action = ActionBody { key: "late.action".into(), ..ActionBody::default() };

    // Both databases grant the lock in the order in which it was requested.
    let holder = system.store.write().await.unwrap();
    organizations::lock(&holder, cast.organization).await.unwrap();
    let release = async {
        wait_for_writers(&world, 9).await;
        holder.commit().await.unwrap();
    };
    let calls = async {
        wait_for_writers(&world, 1).await;
        tokio::join!(
            async { directory::teams::create(system, admin, team, None).await.err() },
            async {
                directory::projects::create(system, admin, &projects::NewProject::new(project, Vec::new()), None)
                    .await
                    .err()
            },
            async { directory::members::update(system, admin, cast.el.member, inactive(), None).await.err() },
            async { webhooks::create(system, admin, hook.unwrap(), None).await.err() },
            async { retention::change(system, admin, Retention { payload_months: 1 }).await.err() },
            async { policies::create(system, admin, &policy, None).await.err() },
            async { tokens::issue(system, admin, token, None).await.err() },
            async { actions::create(system, admin, &action).await.err() },
        )
    };
    let revocation = directory::members::update(system, &cast.di, admin.member, inactive(), None);
    let ((), revoked, errors) = tokio::join!(release, Box::pin(revocation), Box::pin(calls));
    revoked.unwrap();
    for (index, error) in <[_; 8]>::from(errors).into_iter().enumerate() {
        assert!(matches!(error, Some(Error::Unauthenticated | Error::Forbidden(_))), "call {index}: {error:?}");
    }
    assert!(world.audit_lines(&cast.di).await.last().unwrap().starts_with("Di deactivated"));
}

#[tokio::test]
async fn write_transaction_cannot_check_permissions_without_the_lock() {
    let (world, cast) = world_with_cast().await;
    let store = &world.system.store;
    assert!(store.write().await.unwrap().permissions(&cast.di).await.is_err());
    assert!(store.write_as(&cast.di).await.unwrap().permissions(&cast.di).await.is_ok());
}

#[tokio::test(flavor = "multi_thread")]
async fn revocations_succeed_while_others_save_policies() {
    let (world, cast) = world_with_cast().await;
    let (system, di) = (&world.system, &cast.di);
    let save = async |client: u8| {
        for number in 0..20 {
            let body = json!({ "name": format!("Policy {client}-{number}"), "scope": "organization" });
            policies::create(system, di, &serde_json::from_value(body).unwrap(), None).await.unwrap();
        }
    };
    let revoke = async {
        for _ in 0..20 {
            let body = TokenBody { name: "ci".into(), scopes: vec!["requests.read".into()], expires_in_days: None };
            let token = tokens::issue(system, di, body, None).await.unwrap().token;
            tokens::revoke(system, di, token.id.into()).await.unwrap();
        }
    };
    tokio::join!(Box::pin(save(1)), Box::pin(save(2)), Box::pin(save(3)), Box::pin(revoke));
}
