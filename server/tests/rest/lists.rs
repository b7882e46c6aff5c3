//! Lists: seek pagination and filters.

use crate::world::changes::Approved;
use serde_json::{Value, json};

use crate::rest::api::{Api, TestAuth, api, id};
use crate::rest::command::{countersign, listen};
use crate::rest::examples::{deployment, production_policy, simple_policy};

/// Fetches every page of a list, and returns `field` of each item, grouped by page.
async fn pages(api: &Api, auth: &TestAuth, path: &str, field: &str) -> Vec<Vec<Value>> {
    let mut pages = Vec::new();
    let mut next = String::new();
    loop {
        let page = api.get(auth, &format!("{path}{next}")).await.expect(200);
        pages.push(page["items"].as_array().unwrap().iter().map(|item| item[field].clone()).collect());
        match page["next"].as_str() {
            Some(cursor) => next = format!("&after={cursor}"),
            None => return pages,
        }
    }
}

#[tokio::test]
async fn pagination_is_stable_when_new_requests_arrive() {
    let api = api().await;
    let el = api.person("el").await;
    for _ in 0..5 {
        api.deploy(&el).await;
    }
    assert_eq!(
        pages(&api, &el, "/requests?limit=2", "number").await,
        [vec![json!(5), json!(4)], vec![json!(3), json!(2)], vec![json!(1)]]
    );
    let first = api.get(&el, "/requests?limit=2").await.expect(200);
    api.deploy(&el).await;
    let after = first["next"].as_str().unwrap();
    let second = api.get(&el, &format!("/requests?limit=2&after={after}")).await.expect(200);
    assert_eq!(second["items"][0]["number"], 3);
}

#[tokio::test]
async fn every_list_is_paginated() {
    let api = api().await;
    let di = api.person("di").await;
    for name in ["One", "Two", "Three"] {
        api.bind_policy(&di, simple_policy(name)).await;
    }
    for path in ["/approval-policies", "/policy-bindings", "/members", "/teams", "/org-roles", "/environments"] {
        let all = pages(&api, &di, &format!("{path}?limit=200"), "id").await.concat();
        let by_two = pages(&api, &di, &format!("{path}?limit=2"), "id").await;
        assert!(all.len() >= 2, "{path}");
        assert!(by_two.iter().all(|page| page.len() <= 2), "{path}");
        assert_eq!(by_two.concat(), all, "{path}");
    }
    let events = pages(&api, &di, "/audit-events?limit=7", "sequence").await.concat();
    let count = events.len() as u64;
    assert_eq!(events, (1..=count).rev().map(|sequence| json!(sequence)).collect::<Vec<_>>());
}

#[tokio::test]
async fn policy_versions_are_listed_newest_first() {
    let api = api().await;
    let di = api.person("di").await;
    let policy = api.bind_policy(&di, simple_policy("One")).await;
    let versions = format!("/approval-policies/{policy}/versions");
    for count in [2, 3] {
        let mut body = simple_policy("One");
        body["quorum"]["minApprovals"] = json!(count);
        api.post(&di, &versions, json!({ "baseVersion": count - 1, "policy": body }))
            .approved(&api.world.system, &api.cast.di)
            .await
            .expect(202);
    }
    assert_eq!(
        pages(&api, &di, &format!("{versions}?limit=2"), "version").await,
        [vec![json!(3), json!(2)], vec![json!(1)]]
    );
    let stale = api.post(&di, &versions, json!({ "baseVersion": 1, "policy": simple_policy("One") })).await.expect(409);
    assert!(stale["detail"].as_str().unwrap().starts_with("someone else saved version 3"), "{stale}");
}

#[tokio::test]
async fn list_filters_return_the_matching_items() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    let mut policy = production_policy();
    policy["scope"] = json!("project");
    policy["conditions"] = json!({ "environments": ["production"] });
    let policy = id(&api.post(&di, "/approval-policies", policy).await.expect(201));
    api.post(&di, "/policy-bindings", json!({ "policy": policy, "project": "api" })).await.expect(201);
    // Creating the binding opened a request too, because it changes the policies of production.
    let bound = api.get(&di, "/requests").await.expect(200)["items"][0].clone();
    let pending = api.deploy(&el).await;
    let mut staging = deployment();
    staging["target"]["environment"] = json!("staging");
    let allowed = api.post(&el, "/requests", staging).await.expect(201);
    let restart = json!({ "action": "cluster.restart", "target": { "cluster": "eu-1" }, "reason": "stuck" });
    let restart = api.post(&di, "/requests", restart).await.expect(201);

    let cases = [
        ("status=pending", vec![&pending]),
        ("status=decided", vec![&restart, &allowed, &bound]),
        ("status=approved&type=release", vec![&allowed]),
        ("type=cluster", vec![&restart]),
        ("canApprove=true", vec![&pending]),
        ("canApprove=false", vec![&restart, &allowed, &bound]),
        ("needsMe=true", vec![&pending]),
        ("needsMe=true&project=api", vec![&pending]),
        ("needsMe=false&status=pending", vec![]),
        ("requester=el@example.com", vec![&allowed, &pending]),
        ("requester=me", vec![]),
        ("project=api&environment=production", vec![&pending, &bound]),
        ("cluster=eu-1&type=cluster", vec![&restart]),
        (&format!("policy={policy}"), vec![&pending]),
        ("policy=Nothing", vec![]),
        ("q=stuck", vec![&restart]),
        ("stale=true", vec![]),
    ];
    for (filter, expected) in cases {
        let found = pages(&api, &ana, &format!("/requests?limit=50&{filter}"), "id").await.concat();
        assert_eq!(found, expected.iter().map(|request| request["id"].clone()).collect::<Vec<_>>(), "{filter}");
    }
    let kinds = pages(&api, &di, "/audit-events?limit=50&kind=policy.created,binding.created&actor=Di", "kind").await;
    assert_eq!(kinds.concat(), ["binding.created", "policy.created"]);
    let none = api.get(&di, "/audit-events?until=2020-01-01T00:00:00Z").await.expect(200);
    assert_eq!(none["items"], json!([]));
    let bindings = api.get(&di, &format!("/policy-bindings?resource={}", api.cast.staging)).await.expect(200);
    assert_eq!(bindings["items"], json!([]));
    let bindings = api.get(&di, &format!("/policy-bindings?policy={policy}")).await.expect(200);
    assert_eq!(bindings["items"][0]["name"], "api");
    assert_eq!(id(&bindings["items"][0]["policy"]), policy);
}

#[tokio::test]
async fn eligible_false_returns_an_approver_count_instead_of_names() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    api.deploy(&el).await;
    let mut expected = api.get(&di, "/requests?status=pending").await.expect(200);
    assert_eq!(api.get(&di, "/requests?status=pending&eligible=true").await.expect(200), expected);

    let policy = &mut expected["items"][0]["policies"][0];
    let count = policy["eligible"].as_array().unwrap().len();
    assert!(count > 0 && policy.get("eligibleCount").is_none(), "{policy}");
    policy["eligible"] = json!([]);
    policy["eligibleCount"] = json!(count);
    assert_eq!(api.get(&di, "/requests?status=pending&eligible=false").await.expect(200), expected);
}

#[tokio::test]
async fn command_and_page_point_out_an_unknown_name_and_rest_matches_nothing() {
    let api = api().await;
    let (token, advice) = (api.token(&api.cast.di, &["requests.read"]).await, "Did you mean production?");
    assert_eq!(api.get(&token, "/requests?environment=prodution").await.expect(200)["items"], json!([]));
    let (TestAuth::Token(token), TestAuth::Person(cookie)) = (token, api.person("ana").await) else { panic!() };
    let url = listen(&api).await;
    for (name, is_unknown) in [("prodution", true), ("production", false)] {
        let done =
            countersign(&url, &token, &["request", "export", "--environment", name, "--date", "ran"]).await.unwrap();
        assert_eq!((done.status, done.err.contains(advice)), (0, is_unknown), "{}", done.err);
        let page = api.server.get(&format!("/approvals?view=decided&environment={name}")).add_header("cookie", &cookie);
        assert_eq!(page.await.text().contains(advice), is_unknown);
    }
}

#[tokio::test]
async fn each_row_names_the_same_approvers_as_its_request() {
    let api = api().await;
    let di = api.person("di").await;
    let observed = api.post(&di, "/approval-policies", simple_policy("Observed")).await.expect(201);
    let binding = json!({ "policy": id(&observed), "environment": "api/production", "mode": "observe" });
    api.post(&di, "/policy-bindings", binding).await.expect(201);
    let mut only_sre = simple_policy("Only SRE");
    only_sre["approvers"] = json!({ "teams": ["SRE"] });
    api.bind_policy(&di, only_sre).await;
    api.bind_policy(&di, production_policy()).await;
    // Each member is left out of some row, so the first and the last name are, too.
    for (requester, verdict) in [("ana", "approve"), ("bo", "reject"), ("bo", ""), ("cy", "approve"), ("el", "")] {
        let mut body = deployment();
        body["reason"] = r#"Ends like a list: "eligible":["#.into();
        let opened = api.post(&api.person(requester).await, "/requests", body).await.expect(201);
        if !verdict.is_empty() {
            let review = json!({ "verdict": verdict, "comment": "Read it" });
            api.post(&di, &format!("/requests/{}/reviews", id(&opened)), review).await.expect(201);
        }
    }
    let page = api.get(&di, "/requests?limit=5").await.expect(200);
    assert!(page["items"][0]["observed"][0]["eligible"][1]["name"].is_string(), "{page}");
    for row in page["items"].as_array().unwrap() {
        let alone = api.get(&di, &format!("/requests/{}", id(row))).await.expect(200);
        for field in ["reason", "policies", "observed"] {
            assert_eq!(row[field], alone[field]);
        }
    }
}
