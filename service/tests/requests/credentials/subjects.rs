//! The content of a token, and where it shows.

use super::Scene;
use crate::organization::resource_access::{approve, body};
use crate::support::changes::Approved;
use governance::delivery::credentials::TokenClaims;
use governance::reporting::report::ReportFormat;
use governance::{Action, Digest, Mode};
use serde_json::json;
use service::directory::environments;
use service::page::PageRequest;
use service::policies::ChangeReason;
use service::{Error, audit, bindings, credentials, policies, requests};

#[tokio::test]
async fn token_names_the_review_the_target_the_account_and_the_run() {
    let scene = Scene::new().await;
    let (job, id) = scene.approved().await;
    let claimed = scene.claim(&job, id).await.unwrap();
    let (now, cast) = (scene.system().now().timestamp(), &scene.cast);
    let claims = scene.verify(&claimed.credentials[0]);
    let expected = json!({
        "iss": format!("https://keys.example/issuers/{}", cast.organization),
        "sub": format!("approved:{}:{}:release.deploy", cast.production, scene.account),
        "aud": "vault", "jti": format!("{}-0", claimed.claim_id), "iat": now - 60, "nbf": now - 60, "exp": now + 3600,
        "review": "approved", "approvals": "1", "action": "release.deploy", "target": "api / production",
        "request_id": id, "request_number": scene.view(id).await.number.to_string(), "digest": Digest::compute(""),
        "starter_verified": "true", "repository": "acme/shop", "ref": "refs/heads/main", "sha": "abc123", "run_id": "1",
    });
    assert_eq!(claims, expected);
    let absent = Vec::from_iter(TokenClaims::NAMES.iter().filter(|name| claims.get(name).is_none()));
    assert_eq!(absent, [&"member"]);
    assert_eq!(claims.as_object().unwrap().len() + 1, TokenClaims::NAMES.len());
}

#[tokio::test]
async fn only_someone_elses_counted_approval_makes_a_token_approved() {
    let lenient = |count| json!({ "quorum": { "minApprovals": count }, "requesterCanApprove": true });
    let cool_off = json!({ "quorum": { "minApprovals": 0 }, "waitMinutes": 5 });
    for (policy, approvers, review, approvals) in [
        (lenient(1), &["cy"][..], "unreviewed", "0"),
        (lenient(2), &["cy", "ana"], "approved", "1"),
        (lenient(2), &["bo", "ana"], "approved", "2"),
        (cool_off, &[], "unreviewed", "0"),
    ] {
        let scene = Scene::with_policy(policy).await;
        let job = scene.job(json!({})).await;
        let id = scene.open(&job, "production").await;
        for (name, caller) in [("cy", &scene.cast.cy), ("bo", &scene.cast.bo), ("ana", &scene.cast.ana)] {
            if approvers.contains(&name) {
                approve(scene.system(), caller, id).await.unwrap();
            }
        }
        scene.pass(5);
        let claims = scene.token(&job, id).await;
        assert_eq!([&claims["review"], &claims["approvals"]], [review, approvals], "{approvers:?}");
    }
}

#[tokio::test]
async fn no_policy_and_test_mode_are_unreviewed_and_the_trust_warns_of_them() {
    let scene = Scene::new().await;
    let (system, di) = (scene.system(), &scene.cast.di);
    let trust = async || credentials::trust(system, di, scene.account, None, None).await.unwrap();
    let gaps = async || Vec::from_iter(trust().await.gaps.iter().map(|(action, _)| *action));
    assert_eq!(gaps().await, [Action::PromotionExecute, Action::RollbackExecute]);

    let policy = policies::list(system, di, false, &PageRequest::first()).await.unwrap().items[0].id;
    let binding = policies::show(system, di, policy).await.unwrap().bindings[0].id;
    bindings::set_mode(system, di, binding, Mode::Observe, "").approved(system, di).await.unwrap();
    assert_eq!(gaps().await.len(), 3);
    let job = scene.job(json!({})).await;
    for environment in ["staging", "production"] {
        let subject = scene.token(&job, scene.open(&job, environment).await).await["sub"].clone();
        assert!(subject.as_str().unwrap().starts_with("unreviewed:"), "{subject}");
        assert!(trust().await.subjects.iter().all(|trusted| subject != *trusted));
    }
}

#[tokio::test]
async fn trust_lists_the_subjects_that_claims_return() {
    let scene = Scene::new().await;
    let (system, cast) = (scene.system(), &scene.cast);
    let (job, id) = scene.approved().await;
    let trust = credentials::trust(system, &cast.di, scene.account, Some("unknown"), None).await.unwrap();
    assert_eq!(scene.token(&job, id).await["sub"], trust.subjects[0]);
    assert_eq!((trust.subjects.len(), trust.role_name.as_str()), (6, "deployments-api-production"));

    // The environment isn't a target of this action.
    let action = Some("cluster.restart");
    let trust = credentials::trust(system, &cast.di, scene.account, action, Some(cast.staging.0)).await.unwrap();
    let id = scene.open_with(&job, json!({ "action": action, "target": { "cluster": "eu-1" } })).await.unwrap();
    let subject = scene.token(&job, id).await["sub"].as_str().unwrap().to_owned();
    assert_eq!(subject, format!("unreviewed:{}:{}:cluster.restart", cast.eu_1, scene.account));
    assert!(trust.targets.iter().any(|target| target.id == cast.eu_1.0));

    let as_member = credentials::trust(system, &cast.el, scene.account, None, None).await;
    assert!(matches!(as_member, Err(Error::Forbidden(_))));
    let stranger = scene.world.other_owner().await;
    assert!(matches!(credentials::trust(system, &stranger, scene.account, None, None).await, Err(Error::NotFound(_))));
}

#[tokio::test]
async fn targets_with_similar_names_get_different_roles() {
    let scene = Scene::new().await;
    let (world, di) = (&scene.world, &scene.cast.di);
    let first = world.create_environment(di, "api", "eu-prod", None).await;
    world.create_project(di, "api-eu").await;
    let second = world.create_environment(di, "api-eu", "prod", None).await;
    let role =
        async |id| credentials::trust(scene.system(), di, scene.account, None, Some(id)).await.unwrap().role_name;
    assert_eq!(role(first.0).await, "deployments-api-eu-prod");
    assert!(role(second.0).await.starts_with("deployments-api-eu-prod-"));
}

#[tokio::test]
async fn subject_survives_a_rename_and_not_a_new_environment_of_that_name() {
    let scene = Scene::new().await;
    let (system, cast) = (scene.system(), &scene.cast);
    let job = scene.job(json!({})).await;
    let subject = async |name| scene.token(&job, scene.open(&job, name).await).await["sub"].clone();
    let before = subject("staging").await;
    let renamed = body(json!({ "project": "", "name": "preview", "aliases": [] }));
    environments::update(system, &cast.di, cast.staging, renamed, &ChangeReason::default()).await.unwrap();
    assert_eq!(subject("preview").await, before);

    environments::delete(system, &cast.di, cast.staging, "").await.unwrap();
    scene.world.create_environment(&cast.di, "api", "preview", None).await;
    assert_ne!(subject("preview").await, before);
}

#[tokio::test]
async fn request_log_and_report_name_the_audiences_and_hold_no_token() {
    let scene = Scene::new().await;
    let (system, di) = (scene.system(), &scene.cast.di);
    let (job, id) = scene.approved().await;
    let claimed = scene.claim_for(&job, id, json!(["vault", "sts.amazonaws.com"])).await.unwrap();
    let credential = &claimed.credentials[0];

    let issued = requests::show_with_context(system, di, id).await.unwrap().context.credentials.unwrap();
    assert_eq!((&issued.subject, issued.expires_at), (&credential.subject, credential.expires_at));
    assert_eq!(issued.kid, system.issuer().unwrap().kid());
    let line = "Deployments started running the request. Countersign issued 2 tokens for vault, sts.amazonaws.com [";
    assert!(scene.world.audit_lines(di).await.last().unwrap().starts_with(line));

    let report = audit::report(system, di, Default::default()).await.unwrap().report;
    assert!(report.scope().contains(&("Tokens issued for", "sts.amazonaws.com (1), vault (1)".to_owned())));
    let row = report.rows().find(|row| row.id == id).unwrap();
    assert_eq!((row.token_audiences, row.token_subject), (issued.audiences, Some(issued.subject)));
    for format in ReportFormat::ALL {
        let mut file = Vec::new();
        report.write(*format, &mut file).unwrap();
        assert!(String::from_utf8(file).unwrap().contains("sts.amazonaws.com"), "{format:?}");
    }

    let log = String::from_utf8(crate::audit::evidence::export(system, di, Default::default()).await).unwrap();
    let signature = credential.token.rsplit('.').next().unwrap();
    assert!(log.contains(&credential.subject) && !log.contains(signature));
    assert!(!format!("{claimed:?}").contains(signature));
}
