//! The people who count as the requester of a job's request: after a re-run, and behind a merge queue.

use super::jobs::release;
use super::{Releases, run};
use crate::organization::resource_access::{approvals, approve, body};
use crate::support::mails::lease_mails;
use chrono::TimeDelta;
use governance::wire::requests::RequestView;
use serde_json::{Value, json};
use service::requests::{self, RequestQuery};
use service::{Error, service_accounts};

async fn with_unknown_trigger(setting: &str) -> Releases {
    let mut policy = approvals(1);
    policy["conditions"] = json!({ "unknownTrigger": setting });
    Releases::with_policy(policy).await.at_github().await
}

fn rerun_by(name: &str) -> Value {
    json!({ "run_attempt": "2", "rerun_by": name })
}

#[track_caller]
fn assert_refused<T>(result: Result<T, Error>, expected: &str) {
    let error = format!("{:?}", result.err().unwrap());
    assert!(error.contains(expected), "{error}");
}

async fn assert_bo_and_cy_cannot_approve(scene: &Releases, request: &RequestView) {
    let (system, cast) = (scene.system(), &scene.cast);
    for (member, can_approve) in [(&cast.bo, false), (&cast.cy, false), (&cast.ana, true)] {
        let needs_me = RequestQuery { needs_me: Some(true), ..RequestQuery::default() };
        for filter in [RequestQuery { can_approve: Some(true), ..RequestQuery::default() }, needs_me] {
            let listed = requests::list(system, member, &filter, &Default::default()).await.unwrap().items;
            assert_eq!(listed.len(), usize::from(can_approve), "{}", member.name);
        }
        assert_eq!(request.policies[0].eligible.iter().any(|one| one.id == member.member.0), can_approve);
        assert_eq!(approve(system, member, request.id).await.is_ok(), can_approve, "{}", member.name);
    }
}

#[tokio::test]
async fn colleagues_rerun_at_github_bars_both_and_the_log_names_both() {
    let scene = Releases::new().await.at_github().await;
    let request = scene.start_job(rerun_by("github:hubot")).await.submit(release("1.0")).await.unwrap();
    assert_eq!((&*request.requester.name, &*scene.context(&request).await.co_requester.unwrap().name), ("Cy", "Bo"));
    assert_bo_and_cy_cannot_approve(&scene, &request).await;
    let log = crate::audit::evidence::export(scene.system(), &scene.cast.di, Default::default()).await;
    assert!(String::from_utf8(log).unwrap().contains("coRequester"));
}

#[tokio::test]
async fn colleague_who_requests_the_same_artifact_again_bars_its_first_starter() {
    let scene = Releases::new().await.at_github().await;
    let job = scene.start_job(json!({})).await;
    let first = job.submit(release("1.0")).await.unwrap();
    approve(scene.system(), &scene.cast.bo, first.id).await.unwrap();
    run(scene.system(), &job.caller, first.id, "failed").await;
    let mut again = release("1.0");
    again.body.resubmission_of = Some(first.id);
    let again = scene.start_job(json!({ "actor": "hubot" })).await.submit(again).await.unwrap();
    assert_bo_and_cy_cannot_approve(&scene, &again).await;
}

#[tokio::test]
async fn starter_of_a_refused_attempt_cannot_approve_any_colleagues_rerun() {
    let scene = Releases::new().await.at_github().await;
    let (system, cast) = (scene.system(), &scene.cast);
    let environments = service::directory::environments::list(system, &cast.di).await.unwrap();
    let production = environments.iter().find(|one| one.name == "production").unwrap().id.into();
    let attempt = async |actor: &str, submission, key| {
        scene.start_job(json!({ "actor": actor })).await.submit_with_key(submission, Some(key)).await
    };
    requests::gated::freeze(system, &cast.di, production, "Incident").await.unwrap();
    for actor in ["octocat", "hubot"] {
        assert_refused(attempt(actor, release("1.0"), "job").await, "environment-frozen");
    }
    requests::gated::unfreeze(system, &cast.di, production, "Over").await.unwrap();
    let rerun = attempt("hubot", release("1.0"), "job").await.unwrap();
    assert_bo_and_cy_cannot_approve(&scene, &rerun).await;

    scene.world.clock.advance(TimeDelta::days(2));
    let mut again = release("1.0");
    again.body.resubmission_of = Some(rerun.id);
    let again = attempt("hubot", again, "job#2").await.unwrap();
    assert_bo_and_cy_cannot_approve(&scene, &again).await;
    let other = attempt("hubot", release("2.0"), "other job").await.unwrap();
    approve(system, &cast.cy, other.id).await.unwrap();
}

#[tokio::test]
async fn unknown_starter_or_colleague_is_refused_with_a_link_to_the_field() {
    let scene = Releases::new().await.at_github().await;
    for claims in [json!({ "actor": "newcomer" }), rerun_by("github:newcomer")] {
        assert_refused(scene.start_job(claims).await.submit(release("1.0")).await, "/account#code-hosts");
    }
    let scene = with_unknown_trigger("allow").await;
    let request = scene.start_job(rerun_by("github:newcomer")).await.submit(release("1.0")).await.unwrap();
    assert!(approve(scene.system(), &scene.cast.cy, request.id).await.is_err(), "the first starter is still barred");
}

#[tokio::test]
async fn only_the_merge_queue_names_a_requester_and_only_if_its_trust_and_the_policy_allow_it() {
    for setting in ["block", "block-unproved"] {
        let scene = with_unknown_trigger(setting).await;
        let name_bo = async |actor: &str| {
            let mut submission = release("1.0");
            submission.body.triggered_by = Some("github:hubot".into());
            scene.start_job(json!({ "actor": actor })).await.submit(submission).await
        };
        assert_refused(name_bo("github-merge-queue[bot]").await, "Let the merge queue name the requester");
        let account = scene.start_job(json!({})).await.caller.member;
        let trust = body(json!({ "host": "github", "branch": "", "repository": "acme/shop", "allowMergeQueue": true }));
        service_accounts::trust(scene.system(), &scene.cast.di, account, trust, None).await.unwrap();
        for actor in ["octocat", "dependabot[bot]"] {
            assert_refused(name_bo(actor).await, "differs from the job's ID token");
        }
        let result = name_bo("github-merge-queue[bot]").await;
        if setting == "block" {
            assert_eq!(result.unwrap().requester.name, "Bo");
        } else {
            assert_refused(result, "proves who started the job");
        }
    }
}

#[tokio::test]
async fn job_without_the_trusted_environment_learns_which_it_needs() {
    let scene = Releases::new().await.at_github().await;
    let account = scene.start_job(json!({})).await.caller.member;
    let trust = body(json!({ "host": "github", "branch": "", "repository": "acme/bank", "environment": "live" }));
    service_accounts::trust(scene.system(), &scene.cast.di, account, trust, None).await.unwrap();
    assert_refused(scene.try_job(json!({ "repository": "acme/bank" })).await, "only in the environment live");
}

#[tokio::test]
async fn mail_links_the_run_if_no_job_claims_the_approved_request() {
    let mut scene = Releases::new().await.at_github().await;
    let request = scene.start_job(json!({})).await.submit(release("1.0")).await.unwrap();
    scene.world.system = scene.world.system.with_mail("Countersign <countersign@example.com>");
    approve(scene.system(), &scene.cast.ana, request.id).await.unwrap();
    scene.world.clock.advance(TimeDelta::seconds(30));
    let text = lease_mails(scene.system()).await.unwrap().remove(0).letter.text;
    assert!(text.contains("Re-run the job") && text.contains("https://github.com/acme/shop/actions/runs/1"), "{text}");
}
