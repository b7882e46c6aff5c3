//! Tests of the repository, commit and run that an ID token proves.

use governance::CodeHost;
use governance::delivery::pipelines::{Origin, TrustedPipelineBody};
use serde_json::{Value, json};

const COMMIT: &str = "4f2a91c6d83b05e7a19c4d2f60b8e375c9a1d04e";

fn origin(host: CodeHost, issuer: Option<&str>, mut claims: Value) -> Option<Origin> {
    let (issuer, repository) = (issuer.map(str::to_owned), "acme/*".to_owned());
    let pipeline = TrustedPipelineBody {
        host,
        issuer,
        repository,
        branch: Some(String::new()),
        environment: None,
        allow_outside_events: None,
        allow_merge_queue: false,
        bots: Vec::new(),
    }
    .check()
    .unwrap();
    (claims["iss"], claims["jti"]) = (json!(pipeline.issuer), json!("1"));
    let job = serde_json::from_value(claims.clone()).unwrap();
    Origin::from_claims(&pipeline, &job, &serde_json::from_value(claims).unwrap())
}

fn at_github(issuer: Option<&str>, repository: &str, sha: &str) -> Option<Origin> {
    let claims = json!({ "repository": repository, "ref": "refs/heads/main", "sha": sha, "run_id": "77" });
    origin(CodeHost::GitHub, issuer, claims)
}

#[test]
fn github_links_lead_to_the_website_of_the_issuer() {
    for (issuer, site) in [
        (None, "https://github.com"),
        (Some("https://token.actions.githubusercontent.com/acme"), "https://github.com"),
        (Some("https://token.actions.acme.ghe.com"), "https://acme.ghe.com"),
        (Some("https://git.example.com/_services/token"), "https://git.example.com"),
    ] {
        let found = at_github(issuer, "acme/shop", COMMIT).unwrap();
        assert_eq!(found.short_commit(), Some("4f2a91c"));
        assert_eq!(found.commit_url.unwrap(), format!("{site}/acme/shop/commit/{COMMIT}"));
        assert_eq!(found.run_url.unwrap(), format!("{site}/acme/shop/actions/runs/77"));
    }
}

#[test]
fn gitlab_links_name_the_pipeline() {
    let claims =
        json!({ "project_path": "acme/web/shop", "ref": "v2", "ref_type": "tag", "sha": COMMIT, "pipeline_id": 9 });
    let found = origin(CodeHost::GitLab, Some("https://git.example.com/gitlab"), claims).unwrap();
    assert_eq!(found.git_ref.as_deref(), Some("refs/tags/v2"));
    assert_eq!(found.run_url.unwrap(), "https://git.example.com/gitlab/acme/web/shop/-/pipelines/9");
}

#[test]
fn only_different_commits_of_one_repository_are_compared() {
    let at = |repository, sha| at_github(None, repository, sha).unwrap();
    let new = at("acme/shop", "bbb");
    assert_eq!(new.compare_url(&at("acme/shop", "aaa")).unwrap(), "https://github.com/acme/shop/compare/aaa...bbb");
    assert_eq!(new.compare_url(&new), None);
    assert_eq!(new.compare_url(&at("acme/other", "aaa")), None);
}

#[test]
fn claim_that_would_bend_a_link_is_left_out() {
    assert_eq!(at_github(None, "acme/../evil", COMMIT), None);
    assert_eq!(at_github(None, "acme/shop?x=", COMMIT), None);
    assert_eq!(at_github(None, "acme/shop", "../../evil").unwrap().commit_url, None);
}
