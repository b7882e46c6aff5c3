//! Issuing, authenticating, rotating, revoking and rate-limiting API tokens.

use crate::support::{error_text, field_error, world_with_cast};
use chrono::TimeDelta;
use futures::future::join_all;
use governance::wire::directory::{ProjectBody, RotateTokenBody, TokenBody, TokenIssued};
use service::directory::projects;
use service::{Caller, Error, Idempotency, System, requests, tokens};
use std::num::NonZeroU32;

fn token_body(scopes: &[&str], lifetime_days: Option<i64>) -> TokenBody {
    let scopes = scopes.iter().map(|scope| (*scope).to_owned()).collect();
    TokenBody { name: "ci".into(), scopes, expires_in_days: lifetime_days }
}

async fn issue(system: &System, owner: &Caller, scopes: &[&str]) -> TokenIssued {
    tokens::issue(system, owner, token_body(scopes, None), None).await.unwrap()
}

#[tokio::test]
async fn a_token_acts_for_the_member_who_issued_it_within_its_scopes() {
    let (world, cast) = world_with_cast().await;
    let issued = issue(&world.system, &cast.di, &["requests.read", "requests.open"]).await;
    assert!(issued.secret.starts_with("csn_") && issued.secret.len() == 42, "{}", issued.secret);
    assert!(issued.secret.starts_with(&issued.token.prefix) && issued.token.prefix.len() == 8);
    let caller = tokens::authenticate(&world.system, &issued.secret).await.unwrap();
    assert_eq!((caller.member, caller.organization, caller.name.as_str()), (cast.di.member, cast.organization, "Di"));
    let scopes: Vec<_> = caller.token.unwrap().scopes.into_iter().map(|scope| scope.key()).collect();
    assert_eq!(scopes, ["requests.open", "requests.read"]);
    assert_eq!(
        world.audit_lines(&cast.di).await.last().unwrap(),
        "Di created the API token for requests.open, requests.read [token ci]"
    );
}

#[tokio::test]
async fn token_list_never_contains_a_secret() {
    let (world, cast) = world_with_cast().await;
    let issued = issue(&world.system, &cast.di, &["audit.read"]).await;
    let list = tokens::list(&world.system, &cast.di, &Default::default()).await.unwrap().items;
    assert_eq!(list, [issued.token]);
    assert!(!serde_json::to_string(&list).unwrap().contains(&issued.secret[8..]));
}

#[tokio::test]
async fn unknown_token_is_rejected() {
    let (world, _) = world_with_cast().await;
    for secret in ["", "csn_0123456789", "no token\0at all"] {
        assert!(matches!(tokens::authenticate(&world.system, secret).await, Err(Error::Unauthenticated)));
    }
}

#[tokio::test]
async fn a_token_expires_to_the_second() {
    let (world, cast) = world_with_cast().await;
    let issued = tokens::issue(&world.system, &cast.di, token_body(&["audit.read"], Some(30)), None).await.unwrap();
    world.clock.advance(TimeDelta::days(30) - TimeDelta::seconds(1));
    tokens::authenticate(&world.system, &issued.secret).await.unwrap();
    world.clock.advance(TimeDelta::seconds(1));
    assert!(matches!(tokens::authenticate(&world.system, &issued.secret).await, Err(Error::Unauthenticated)));
}

#[tokio::test]
async fn revoked_token_is_rejected_but_stays_listed() {
    let (world, cast) = world_with_cast().await;
    let issued = issue(&world.system, &cast.di, &["audit.read"]).await;
    let id = issued.token.id.into();
    tokens::revoke(&world.system, &cast.di, id).await.unwrap();
    tokens::revoke(&world.system, &cast.di, id).await.unwrap();
    assert!(matches!(tokens::authenticate(&world.system, &issued.secret).await, Err(Error::Unauthenticated)));
    assert!(tokens::list(&world.system, &cast.di, &Default::default()).await.unwrap().items[0].revoked_at.is_some());
    let told = world.audit_lines(&cast.di).await;
    assert_eq!(told.iter().filter(|line| *line == "Di revoked the API token [token ci]").count(), 1);
}

#[tokio::test]
async fn tokens_of_a_deactivated_member_are_rejected() {
    let (world, cast) = world_with_cast().await;
    let admin = world.join(&cast.di, "gil@example.com", &["admin"]).await;
    let issued = issue(&world.system, &admin, &["audit.read"]).await;
    world.deactivate(&cast.di, admin.member).await;
    assert!(matches!(tokens::authenticate(&world.system, &issued.secret).await, Err(Error::Unauthenticated)));
}

#[tokio::test]
async fn last_use_is_recorded_at_most_once_a_minute() {
    let (world, cast) = world_with_cast().await;
    let issued = issue(&world.system, &cast.di, &["audit.read"]).await;
    let use_it = async || {
        tokens::authenticate(&world.system, &issued.secret).await.unwrap();
        tokens::list(&world.system, &cast.di, &Default::default()).await.unwrap().items[0].last_used_at
    };
    let first = use_it().await;
    assert_eq!(first, Some(world.system.now()));
    world.clock.advance(TimeDelta::seconds(59));
    assert_eq!(use_it().await, first);
    world.clock.advance(TimeDelta::seconds(1));
    assert_eq!(use_it().await, Some(world.system.now()));
}

#[tokio::test]
async fn token_cannot_issue_a_token_with_more_scopes() {
    let (world, cast) = world_with_cast().await;
    let token = world.token(&cast.di, &["tokens.manage", "audit.read"]).await;
    let more = tokens::issue(&world.system, &token, token_body(&["audit.read", "requests.open"], None), None).await;
    assert_eq!(error_text(more), "a token can't issue a token with more scopes than its own");
    issue(&world.system, &token, &["audit.read"]).await;
}

#[tokio::test]
async fn managing_tokens_needs_the_permission_and_the_scope() {
    let (world, cast) = world_with_cast().await;
    let refused = tokens::issue(&world.system, &cast.bo, token_body(&["audit.read"], None), None).await;
    assert_eq!(error_text(refused), "you need the permission tokens.manage for that");
    assert!(tokens::list(&world.system, &cast.bo, &Default::default()).await.is_err());
    let token = world.token(&cast.di, &["audit.read"]).await;
    assert_eq!(
        error_text(tokens::list(&world.system, &token, &Default::default()).await),
        "this token needs the scope tokens.manage"
    );
}

#[tokio::test]
async fn invalid_token_body_is_rejected_with_field_errors() {
    let (world, cast) = world_with_cast().await;
    let issue = async |body| tokens::issue(&world.system, &cast.di, body, None).await;
    assert_eq!(field_error(issue(token_body(&[], None)).await, "scopes"), "needs at least one scope");
    assert_eq!(field_error(issue(token_body(&["all"], None)).await, "scopes"), "`all` isn't a scope");
    assert_eq!(
        field_error(issue(token_body(&["audit.read"], Some(0))).await, "expiresInDays"),
        "must be 1 to 3650 days"
    );
    assert_eq!(field_error(issue(TokenBody::default()).await, "name"), "is required");
}

#[tokio::test]
async fn another_organizations_token_is_not_found() {
    let (world, cast) = world_with_cast().await;
    let zoe = world.other_owner().await;
    let issued = issue(&world.system, &cast.di, &["audit.read"]).await;
    assert_eq!(error_text(tokens::revoke(&world.system, &zoe, issued.token.id.into()).await), "token not found");
    assert_eq!(tokens::list(&world.system, &zoe, &Default::default()).await.unwrap().items, []);
    tokens::authenticate(&world.system, &issued.secret).await.unwrap();
}

#[tokio::test]
async fn token_revoked_after_authentication_is_refused() {
    let (world, cast) = world_with_cast().await;
    let issued = issue(&world.system, &cast.di, &["requests.open", "requests.read", "directory.manage"]).await;
    // Authenticate before the revocation, like an HTTP request that is in flight.
    let caller = tokens::authenticate(&world.system, &issued.secret).await.unwrap();
    tokens::revoke(&world.system, &cast.di, issued.token.id.into()).await.unwrap();
    let body = ProjectBody { slug: "web".into(), name: "Web".into(), aliases: None };
    let refused = projects::create(&world.system, &caller, &projects::NewProject::new(body, Vec::new()), None).await;
    assert!(matches!(refused, Err(Error::Unauthenticated)), "{refused:?}");
    let refused = requests::list(&world.system, &caller, &Default::default(), &Default::default()).await;
    assert!(matches!(refused, Err(Error::Unauthenticated)), "{refused:?}");
}

#[tokio::test]
async fn token_cannot_issue_a_token_that_outlives_it() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let issued = tokens::issue(system, &cast.di, token_body(&["tokens.manage"], Some(30)), None).await.unwrap();
    let token = tokens::authenticate(system, &issued.secret).await.unwrap();
    let says = "a token can't issue a token that expires later than itself";
    for longer in [None, Some(31)] {
        assert_eq!(error_text(tokens::issue(system, &token, token_body(&["tokens.manage"], longer), None).await), says);
    }
    tokens::issue(system, &token, token_body(&["tokens.manage"], Some(30)), None).await.unwrap();
    world.clock.advance(TimeDelta::days(1));
    assert_eq!(error_text(tokens::issue(system, &token, token_body(&["tokens.manage"], Some(30)), None).await), says);
    tokens::issue(system, &token, token_body(&["tokens.manage"], Some(29)), None).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn idempotency_key_issues_one_token_and_shows_its_secret_once() {
    let (world, cast) = world_with_cast().await;
    let body = token_body(&["audit.read"], None);
    let key = Idempotency::new("set-up", "tokens", &body).unwrap();
    let all = (0..6).map(|_| tokens::issue(&world.system, &cast.di, body.clone(), Some(&key)));
    let (issued, refused): (Vec<_>, Vec<_>) = join_all(all).await.into_iter().partition(Result::is_ok);
    assert_eq!((issued.len(), refused.len()), (1, 5), "{refused:?}");
    let id = issued[0].as_ref().unwrap().token.id.to_string();
    for refused in refused {
        assert!(matches!(&refused, Err(Error::Conflict(says)) if says.contains(&id)), "{refused:?}");
    }
    assert_eq!(tokens::list(&world.system, &cast.di, &Default::default()).await.unwrap().items.len(), 1);
}

fn rotation_body(keep_previous_hours: u32) -> RotateTokenBody {
    RotateTokenBody { keep_previous_hours: Some(keep_previous_hours), expires_in_days: None }
}

#[tokio::test]
async fn rotated_token_accepts_both_secrets_during_the_grace_period() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let first = issue(system, &cast.di, &["audit.read"]).await;
    let id = first.token.id.into();
    let second = tokens::rotate(system, &cast.di, id, rotation_body(24), None).await.unwrap();
    assert_ne!(first.secret, second.secret);
    assert!(second.secret.starts_with(&second.token.prefix));
    assert_eq!(second.token.previous_until, Some(system.now() + TimeDelta::hours(24)));
    for secret in [&first.secret, &second.secret] {
        let caller = tokens::authenticate(system, secret).await.unwrap();
        assert_eq!(caller.token.unwrap().id, id);
    }
    let shown = async || tokens::list(system, &cast.di, &Default::default()).await.unwrap().items[0].previous_until;
    assert_eq!(shown().await, second.token.previous_until);
    world.clock.advance(TimeDelta::hours(24));
    assert_eq!(shown().await, None, "it is over");
    assert!(matches!(tokens::authenticate(system, &first.secret).await, Err(Error::Unauthenticated)));
    tokens::authenticate(system, &second.secret).await.unwrap();
    let told = world.audit_lines(&cast.di).await;
    let says = "Di rotated the API token's secret, and the previous one works for another 1 day [token ci]";
    assert!(told.iter().any(|line| line == says), "{told:?}");
}

#[tokio::test]
async fn last_use_of_the_previous_secret_is_tracked_after_rotation() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let first = issue(system, &cast.di, &["audit.read"]).await;
    tokens::authenticate(system, &first.secret).await.unwrap();
    let id = first.token.id.into();
    let second = tokens::rotate(system, &cast.di, id, rotation_body(24), None).await.unwrap();
    assert_eq!(second.token.previous_used_at, None);
    let shown = async || tokens::list(system, &cast.di, &Default::default()).await.unwrap().items.remove(0);
    tokens::authenticate(system, &second.secret).await.unwrap();
    assert_eq!(shown().await.previous_used_at, None, "the new one was used");
    tokens::authenticate(system, &first.secret).await.unwrap();
    let used = system.now();
    assert_eq!(shown().await.previous_used_at, Some(used), "although the token's use was noted just before");
    world.clock.advance(TimeDelta::minutes(5));
    tokens::authenticate(system, &second.secret).await.unwrap();
    let token = shown().await;
    assert_eq!((token.previous_used_at, token.last_used_at), (Some(used), Some(system.now())));
    let third = tokens::rotate(system, &cast.di, id, rotation_body(24), None).await.unwrap();
    assert_eq!(third.token.previous_used_at, None, "another one is the previous secret now");
}

#[tokio::test]
async fn second_rotation_invalidates_the_first_secret_immediately() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let first = issue(system, &cast.di, &["audit.read"]).await;
    let id = first.token.id.into();
    let second = tokens::rotate(system, &cast.di, id, rotation_body(168), None).await.unwrap();
    let third = tokens::rotate(system, &cast.di, id, rotation_body(0), None).await.unwrap();
    for ended in [first.secret, second.secret] {
        assert!(matches!(tokens::authenticate(system, &ended).await, Err(Error::Unauthenticated)));
    }
    assert_eq!(third.token.previous_until, None);
    tokens::authenticate(system, &third.secret).await.unwrap();
    tokens::revoke(system, &cast.di, id).await.unwrap();
    assert!(matches!(tokens::authenticate(system, &third.secret).await, Err(Error::Unauthenticated)));
    let refused = tokens::rotate(system, &cast.di, id, rotation_body(0), None).await;
    assert_eq!(error_text(refused), "this token is revoked or expired. Issue another one");
}

#[tokio::test]
async fn revoking_a_rotated_token_invalidates_both_secrets() {
    let (world, cast) = world_with_cast().await;
    let first = issue(&world.system, &cast.di, &["audit.read"]).await;
    let id = first.token.id.into();
    let second = tokens::rotate(&world.system, &cast.di, id, rotation_body(24), None).await.unwrap();
    tokens::revoke(&world.system, &cast.di, id).await.unwrap();
    for secret in [first.secret, second.secret] {
        assert!(matches!(tokens::authenticate(&world.system, &secret).await, Err(Error::Unauthenticated)));
    }
    assert_eq!(tokens::list(&world.system, &cast.di, &Default::default()).await.unwrap().items[0].previous_until, None);
}

#[tokio::test]
async fn only_the_tokens_owner_can_rotate_it() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let zoe = world.other_owner().await;
    let issued = issue(system, &cast.di, &["audit.read"]).await;
    let id = issued.token.id.into();
    assert_eq!(error_text(tokens::rotate(system, &zoe, id, rotation_body(0), None).await), "token not found");
    let refused = tokens::rotate(system, &cast.bo, id, rotation_body(0), None).await;
    assert_eq!(error_text(refused), "you need the permission tokens.manage for that");
    let admin = world.join(&cast.di, "admin@example.com", &["admin"]).await;
    let refused = tokens::rotate(system, &admin, id, rotation_body(0), None).await;
    assert_eq!(error_text(refused), "only the token's owner can rotate it. You can revoke it");
    tokens::authenticate(system, &issued.secret).await.unwrap();
}

#[tokio::test]
async fn token_cannot_gain_scopes_or_lifetime_through_rotation() {
    let (world, cast) = world_with_cast().await;
    let system = &world.system;
    let acting = tokens::issue(system, &cast.di, token_body(&["tokens.manage"], Some(30)), None).await.unwrap();
    let token = tokens::authenticate(system, &acting.secret).await.unwrap();
    let more = issue(system, &cast.di, &["audit.read"]).await;
    let refused = tokens::rotate(system, &token, more.token.id.into(), rotation_body(0), None).await;
    assert_eq!(error_text(refused), "a token can't issue a token with more scopes than its own");
    let longer = RotateTokenBody { keep_previous_hours: None, expires_in_days: Some(31) };
    let refused = tokens::rotate(system, &token, acting.token.id.into(), longer.clone(), None).await;
    assert_eq!(error_text(refused), "a token can't issue a token that expires later than itself");
    let rotated = tokens::rotate(system, &token, acting.token.id.into(), rotation_body(1), None).await.unwrap();
    assert_eq!(rotated.token.expires_at, acting.token.expires_at);
    let longer = tokens::rotate(system, &cast.di, acting.token.id.into(), longer, None).await.unwrap();
    assert_eq!(longer.token.expires_at, Some(system.now() + TimeDelta::days(31)));
}

#[tokio::test]
async fn invalid_rotation_is_rejected_with_field_errors() {
    let (world, cast) = world_with_cast().await;
    let issued = issue(&world.system, &cast.di, &["audit.read"]).await;
    let rotate = async |body| tokens::rotate(&world.system, &cast.di, issued.token.id.into(), body, None).await;
    assert_eq!(field_error(rotate(rotation_body(169)).await, "keepPreviousHours"), "must be from 0 to 168");
    let ends = RotateTokenBody { keep_previous_hours: None, expires_in_days: Some(0) };
    assert_eq!(field_error(rotate(ends).await, "expiresInDays"), "must be 1 to 3650 days");
    tokens::authenticate(&world.system, &issued.secret).await.unwrap();
}

#[tokio::test]
async fn rotation_retried_with_its_idempotency_key_keeps_both_secrets_valid() {
    let (world, cast) = world_with_cast().await;
    let issued = issue(&world.system, &cast.di, &["audit.read"]).await;
    let id = issued.token.id.into();
    let key = Idempotency::new("nightly", "token-secrets", &id).unwrap();
    let rotate = async || tokens::rotate(&world.system, &cast.di, id, rotation_body(24), Some(&key)).await;
    let rotated = rotate().await.unwrap();
    assert!(matches!(rotate().await, Err(Error::Conflict(_))));
    for secret in [issued.secret, rotated.secret] {
        tokens::authenticate(&world.system, &secret).await.unwrap();
    }
}

#[tokio::test]
async fn rate_limit_applies_per_token_and_reports_the_retry_delay() {
    let (world, cast) = world_with_cast().await;
    let system = world.system.clone().with_token_rate(NonZeroU32::new(3).unwrap());
    let busy = issue(&system, &cast.di, &["audit.read"]).await;
    let calm = issue(&system, &cast.di, &["audit.read"]).await;
    for _ in 0..3 {
        tokens::authenticate(&system, &busy.secret).await.unwrap();
    }
    let refused = tokens::authenticate(&system, &busy.secret).await;
    assert!(matches!(refused, Err(Error::RateLimited(20))), "{refused:?}");
    tokens::authenticate(&system, &calm.secret).await.unwrap();
    world.clock.advance(TimeDelta::seconds(20));
    tokens::authenticate(&system, &busy.secret).await.unwrap();
    assert!(matches!(tokens::authenticate(&system, &busy.secret).await, Err(Error::RateLimited(20))));
}
