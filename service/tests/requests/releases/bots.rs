//! Jobs that a bot starts, as after Renovate's merge. At GitHub, Cy is `octocat` and Bo is `hubot`.

use super::Releases;
use super::jobs::release;
use crate::organization::resource_access::{approvals, approve, body};
use governance::wire::requests::RequestView;
use serde_json::{Value, json};
use service::{Error, service_accounts};

const BOT: &str = "renovate[bot]";

pub(super) async fn list_bot(scene: &Releases) {
    let account = scene.start_job(json!({})).await.caller.member;
    let trust = body(json!({ "host": "github", "branch": "", "repository": "acme/shop", "bots": [BOT] }));
    service_accounts::trust(scene.system(), &scene.cast.di, account, trust, None).await.unwrap();
}

async fn submit(scene: &Releases, claims: Value, author: &str) -> Result<RequestView, Error> {
    let mut submission = release("1.0");
    submission.commit_author = Some(author.to_owned());
    scene.start_job(claims).await.submit(submission).await
}

fn refusal(result: Result<RequestView, Error>) -> String {
    format!("{:?}", result.unwrap_err())
}

#[tokio::test]
async fn listed_bots_job_is_requested_by_the_commits_author_or_else_by_the_account() {
    let scene = Releases::new().await.at_github().await;
    let by_bot = || json!({ "actor": BOT });
    assert!(refusal(submit(&scene, by_bot(), "github:hubot").await).contains("#pipeline-bots"));
    list_bot(&scene).await;

    let request = submit(&scene, by_bot(), "github:hubot,someone@example.org").await.unwrap();
    assert_eq!(request.requester.name, "Bo");
    assert!(approve(scene.system(), &scene.cast.bo, request.id).await.is_err());

    let request = submit(&scene, by_bot(), "github:renovate[bot]").await.unwrap();
    assert_eq!(request.requester.name, "Deployments");
    assert_eq!(request.state.into_str(), "pending");
    approve(scene.system(), &scene.cast.bo, request.id).await.unwrap();
}

#[tokio::test]
async fn list_admits_no_other_starter_and_no_other_job_can_name_an_author() {
    let scene = Releases::new().await.at_github().await;
    list_bot(&scene).await;
    for actor in ["dependabot[bot]", "renovate", "newcomer"] {
        assert!(refusal(submit(&scene, json!({ "actor": actor }), "github:hubot").await).contains("unknown-trigger"));
    }
    assert_eq!(submit(&scene, json!({ "actor": "octocat" }), "github:hubot").await.unwrap().requester.name, "Cy");
}

#[tokio::test]
async fn member_who_reruns_a_bots_job_cannot_approve_it_and_a_stranger_is_refused() {
    let scene = Releases::new().await.at_github().await;
    list_bot(&scene).await;
    let rerun_by = |name: &str| json!({ "actor": BOT, "run_attempt": "2", "rerun_by": name });
    let request = submit(&scene, rerun_by("github:hubot"), BOT).await.unwrap();
    assert!(approve(scene.system(), &scene.cast.bo, request.id).await.is_err());
    assert!(refusal(submit(&scene, rerun_by("github:newcomer"), BOT).await).contains("unknown-trigger"));
}

#[tokio::test]
async fn policy_that_wants_proof_refuses_a_listed_bot() {
    let mut policy = approvals(1);
    policy["conditions"] = json!({ "unknownTrigger": "block-unproved" });
    let scene = Releases::with_policy(policy).await.at_github().await;
    list_bot(&scene).await;
    for author in ["github:hubot", BOT] {
        assert!(refusal(submit(&scene, json!({ "actor": BOT }), author).await).contains("proves who started the job"));
    }
}

#[tokio::test]
async fn listed_bots_change_in_the_merge_queue_counts_as_that_bots() {
    let scene = Releases::new().await.at_github().await;
    list_bot(&scene).await;
    let merge = async |author: &str| {
        let mut submission = release("1.0");
        submission.body.triggered_by = Some(format!("github:{author}"));
        scene.start_job(json!({ "actor": "github-merge-queue[bot]" })).await.submit(submission).await
    };
    assert!(refusal(merge(BOT).await).contains("Let the merge queue name the requester"));
    let account = scene.start_job(json!({})).await.caller.member;
    let trust = body(json!({ "host": "github", "branch": "", "repository": "acme/shop", "allowMergeQueue": true }));
    service_accounts::trust(scene.system(), &scene.cast.di, account, trust, None).await.unwrap();

    assert_eq!(merge(BOT).await.unwrap().requester.name, "Deployments");
    for author in ["dependabot[bot]", "newcomer"] {
        assert!(refusal(merge(author).await).contains("unknown-trigger"));
    }
}
