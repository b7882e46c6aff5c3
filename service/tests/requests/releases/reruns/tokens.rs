//! Saving, losing and removing the token.

use super::Scene;
use crate::support::field_error;
use governance::CodeHost;
use governance::delivery::pipelines::JobStatus;
use service::audit::{self, AuditFilter};
use service::page::PageRequest;
use service::reruns::{self, HostError};
use service::{Caller, Error, notifications};

async fn count_alerts(scene: &Scene, member: &Caller) -> usize {
    let alerts = notifications::list_alerts(scene.system(), member, false, &PageRequest::first()).await.unwrap();
    alerts.items.iter().filter(|alert| alert.event.sentence.contains("401 Bad credentials")).count()
}

#[test]
fn api_address_follows_from_the_issuer() {
    for (host, issuer, api) in [
        (CodeHost::GitHub, "https://token.actions.githubusercontent.com", "https://api.github.com"),
        (CodeHost::GitHub, "https://token.actions.githubusercontent.com/acme", "https://api.github.com"),
        (CodeHost::GitHub, "https://token.actions.acme.ghe.com", "https://api.acme.ghe.com"),
        (CodeHost::GitHub, "https://git.acme.test/_services/token", "https://git.acme.test/api/v3"),
        (CodeHost::GitLab, "https://gitlab.com", "https://gitlab.com/api/v4"),
        (CodeHost::GitLab, "https://acme.test/gitlab", "https://acme.test/gitlab/api/v4"),
    ] {
        assert_eq!(host.api_url(issuer), api);
    }
}

#[tokio::test]
async fn token_needs_an_admin_a_trusted_issuer_and_an_account_of_no_member() {
    let scene = Scene::without_token(CodeHost::GitHub).await;
    let cast = &scene.releases.cast;
    let save = async |caller, issuer| reruns::save_token(scene.system(), caller, issuer, &"robot".into()).await;
    assert!(matches!(save(&cast.el, scene.host.issuer()).await, Err(Error::Forbidden(_))));
    assert!(field_error(save(&cast.di, "https://elsewhere.test").await, "issuer").contains("trusted pipeline"));
    for (token, reason) in [("OctoCat", "of Cy"), ("ana", "of Ana"), ("two words", "without spaces"), (" ", "required")]
    {
        let message = field_error(scene.save_token(token).await, "secret");
        assert!(message.contains(reason), "{message}");
    }
    scene.fake.state().error = Some(HostError::token_refused("401 Bad credentials"));
    assert!(field_error(scene.save_token("robot").await, "secret").contains("401 Bad credentials"));
    assert!(reruns::list_tokens(scene.system(), &cast.di).await.unwrap().iter().all(|issuer| issuer.account.is_none()));
}

#[tokio::test]
async fn saving_and_removing_are_important_and_a_removed_token_is_not_used() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let owner = &scene.releases.cast.di;
    scene.approved_after_timeout().await;
    reruns::remove_token(scene.system(), owner, scene.host.issuer()).await.unwrap();
    assert!(matches!(reruns::remove_token(scene.system(), owner, scene.host.issuer()).await, Err(Error::NotFound(_))));
    scene.after(15).await;
    assert_eq!(scene.fake.state().reads, 0);
    assert!(scene.newest_notification(&scene.releases.cast.cy).await.contains("no working token"));

    let events =
        audit::list(scene.system(), owner, &AuditFilter::default(), &PageRequest::first()).await.unwrap().items;
    let changes = events.iter().filter(|event| event.sentence.ends_with("to re-run jobs at api.github.com"));
    assert_eq!(Vec::from_iter(changes.map(|event| event.prominent)), [true, true]);
}

#[tokio::test]
async fn expired_token_alerts_its_admins_once_and_is_off_until_replaced() {
    let scene = Scene::new(CodeHost::GitHub).await;
    let cast = &scene.releases.cast;
    let legs = [scene.open(1).await, scene.open(2).await];
    for request in &legs {
        scene.approve(request).await;
    }
    scene.fake.state().error = Some(HostError::token_refused("401 Bad credentials"));
    scene.after(15).await;
    assert_eq!(scene.fake.state().reads, 1);
    for request in &legs {
        assert!(scene.job_view(request).await.rerun_failure.is_some());
    }
    assert_eq!(count_alerts(&scene, &cast.di).await, 1);
    assert_eq!(count_alerts(&scene, &cast.el).await, 0);

    let next = scene.open(3).await;
    assert!(!scene.job_view(&next).await.automatic_rerun);
    scene.fake.state().error = None;
    scene.save_token("robot").await.unwrap();
    for job in 1..=3 {
        scene.fake.state().end(job, JobStatus::Failed);
    }
    scene.after(1).await;
    assert!(scene.job_view(&next).await.automatic_rerun);
    assert_eq!(scene.posts().len(), 1, "the new token tries the failed re-runs again, one leg at a time");
    for request in &legs {
        assert_eq!(scene.job_view(request).await.rerun_failure, None);
    }
}
