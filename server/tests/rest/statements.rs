//! Limits on the number of SQL statements per call, a cost that doesn't depend on the machine.

use serde_json::{Value, json};

use crate::rest::api::{TestAuth, api, id};
use crate::rest::examples::{deployment, simple_policy};

#[tokio::test]
async fn common_reads_run_few_sql_statements() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let request = id(&api.deploy(&el).await);
    let reader = api.token(&api.cast.di, &["requests.read"]).await;
    let store = &api.world.system.store;
    let cost = async |path: &str| {
        // The first call warms the caches.
        api.get(&reader, path).await;
        let before = store.statement_count();
        api.get(&reader, path).await.expect(200);
        store.statement_count() - before
    };
    let one = cost(&format!("/requests/{request}")).await;
    assert!((1..=3).contains(&one), "reading a request takes {one} statements");
    let list = cost("/requests?status=pending").await;
    assert!((1..=9).contains(&list), "listing what is pending takes {list} statements");

    let TestAuth::Person(cookie) = &di else { panic!("Di is a person") };
    let before = store.statement_count();
    api.server.get("/approvals").add_header("cookie", cookie).await.assert_text_contains("Fix checkout");
    let first = store.statement_count();
    api.server.get("/approvals").add_header("cookie", cookie).await.assert_status_ok();
    let inbox = store.statement_count() - first;
    assert!((1..=15).contains(&inbox), "the inbox takes {inbox} statements, and {} at first", first - before);
}

#[tokio::test]
async fn release_with_a_base_and_a_run_in_staging_is_read_in_four_statements() {
    let api = api().await;
    let di = api.person("di").await;
    let pipeline = api.pipeline().await;
    let open = async |environment: &str, image: &str| {
        let mut body = deployment();
        body["target"]["environment"] = environment.into();
        body["payload"] = json!({ "mediaType": "application/yaml", "text": format!("image: {image}") });
        api.post(&pipeline, "/requests", body).await.expect(201)
    };
    for (environment, image) in [("production", "api:1"), ("staging", "api:2")] {
        let request = open(environment, image).await;
        let path = format!("/requests/{}", id(&request));
        let digest = json!({ "payloadDigest": request["payload"]["digest"] });
        let claimed = api.post(&pipeline, &format!("{path}/claim"), digest).await.expect(200);
        let success = json!({ "claimId": claimed["claimId"], "status": "succeeded" });
        api.post(&pipeline, &format!("{path}/result"), success).await.expect(200);
    }
    api.bind_policy(&di, simple_policy("Light")).await;
    let path = format!("/requests/{}", id(&open("production", "api:2").await));
    let reader = api.token(&api.cast.di, &["requests.read"]).await;
    let store = &api.world.system.store;
    let check = async |state: &str| {
        // The first call warms the caches.
        api.get(&reader, &path).await;
        let before = store.statement_count();
        let read = api.get(&reader, &path).await.expect(200);
        let count = store.statement_count() - before;
        assert_eq!(read["state"], state);
        assert_eq!(read["runsElsewhere"][0]["environment"], "staging");
        assert!(read["comparison"].is_object(), "{read}");
        assert!((1..=4).contains(&count), "reading a request that is {state} takes {count} statements");
    };
    check("pending").await;
    api.post(&di, &format!("{path}/reviews"), json!({ "verdict": "approve" })).await.expect(201);
    check("approved").await;
}

#[tokio::test]
async fn inbox_runs_few_sql_statements_right_after_a_change() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    api.bind_policy(&di, simple_policy("Light")).await;
    let store = &api.world.system.store;
    // Ana's first round measures the first request under a policy. Di is an admin, whose inbox also loads alerts.
    for (name, who) in [("Ana", &ana), ("Di", &di), ("Ana again", &ana)] {
        let TestAuth::Person(cookie) = who else { panic!("{name} is a person") };
        api.server.get("/approvals").add_header("cookie", cookie).await.assert_status_ok();
        api.deploy(&el).await;
        let before = store.statement_count();
        api.server.get("/approvals").add_header("cookie", cookie).await.assert_text_contains("Fix checkout");
        let inbox = store.statement_count() - before;
        assert!((1..=15).contains(&inbox), "the inbox of {name} takes {inbox} statements");
    }
}

#[tokio::test]
async fn each_write_of_a_request_and_its_page_run_few_sql_statements() {
    /// The most statements of each call. A debug build adds one whenever a write uses its cached facts, to check them.
    const LIMITS: [(&str, u64); 6] =
        [("open", 21), ("page", 30), ("first review", 15), ("last review", 22), ("claim", 16), ("result", 17)];
    let api = api().await;
    let (di, ana, bo) = (api.person("di").await, api.person("ana").await, api.person("bo").await);
    let mut policy = simple_policy("Two");
    policy["quorum"]["minApprovals"] = 2.into();
    api.bind_policy(&di, policy).await;
    let (pipeline, store) = (api.pipeline().await, &api.world.system.store);
    let TestAuth::Person(cookie) = &ana else { panic!("Ana is a person") };
    let post = async |auth: &TestAuth, path: &str, body: Value, status: u16| {
        let before = store.statement_count();
        let answer = api.post(auth, path, body).await.expect(status);
        (answer, store.statement_count() - before)
    };
    let run_request = async || {
        let (request, open) = post(&pipeline, "/requests", deployment(), 201).await;
        let path = |step: &str| format!("/requests/{}/{step}", id(&request));
        let before = store.statement_count();
        api.server.get(&format!("/approvals/{}", id(&request))).add_header("cookie", cookie).await.assert_status_ok();
        let page = store.statement_count() - before;
        let (_, first) = post(&ana, &path("reviews"), json!({ "verdict": "approve" }), 201).await;
        let (_, last) = post(&bo, &path("reviews"), json!({ "verdict": "approve" }), 201).await;
        let digest = json!({ "payloadDigest": request["payload"]["digest"] });
        let (claimed, claim) = post(&pipeline, &path("claim"), digest, 200).await;
        let success = json!({ "claimId": claimed["claimId"], "status": "succeeded" });
        let (_, result) = post(&pipeline, &path("result"), success, 200).await;
        [open, page, first, last, claim, result]
    };
    // The first request warms the caches, and is the last deployment of the second.
    run_request().await;
    let counts = run_request().await;
    for ((call, limit), count) in LIMITS.into_iter().zip(counts) {
        assert!((1..=limit).contains(&count), "{call} takes {count} statements. All: {counts:?}");
    }
}

#[tokio::test]
async fn a_narrowed_doubt_costs_at_most_two_more_statements() {
    let api = api().await;
    let di = api.person("di").await;
    api.bind_policy(&di, simple_policy("Light")).await;
    let pipeline = api.pipeline().await;
    let store = &api.world.system.store;
    let open_and_read = async |script: &str| {
        let mut body = deployment();
        body["payload"] = json!({ "mediaType": "application/sql", "text": script });
        let before = store.statement_count();
        let opened = api.post(&pipeline, "/requests", body).await.expect(201);
        let read = api.get(&di, &format!("/requests/{}", id(&opened))).await.expect(200);
        (read, store.statement_count() - before)
    };
    // The first request warms the caches.
    open_and_read("ALTER TABLE t ADD COLUMN a integer;").await;
    let (_, plain) = open_and_read("ALTER TABLE t ADD COLUMN b integer;").await;
    let (read, narrowed) = open_and_read("ALTER TABLE t ALTER COLUMN a TYPE integer;").await;
    assert_eq!(read["possibleDangers"], json!(["destroy"]));
    assert!(narrowed <= plain + 2, "{narrowed} statements against {plain}");
}

#[tokio::test]
async fn first_page_of_the_log_is_small_and_has_its_titles_without_a_statement_for_each() {
    let api = api().await;
    let di = api.person("di").await;
    let pipeline = api.pipeline().await;
    api.bind_policy(&di, simple_policy("Light")).await;
    let TestAuth::Person(cookie) = &di else { panic!("Di is a person") };
    let store = &api.world.system.store;
    let approver = api.person("ana").await;
    for _ in 0..31 {
        let request = api.deploy(&pipeline).await;
        let path = format!("/requests/{}", id(&request));
        api.post(&approver, &format!("{path}/reviews"), json!({ "verdict": "approve" })).await.expect(201);
        let digest = json!({ "payloadDigest": request["payload"]["digest"] });
        let claimed = api.post(&pipeline, &format!("{path}/claim"), digest).await.expect(200);
        let success = json!({ "claimId": claimed["claimId"], "status": "succeeded" });
        api.post(&pipeline, &format!("{path}/result"), success).await.expect(200);
    }
    // The first call warms the caches.
    api.server.get("/audit").add_header("cookie", cookie).await.assert_status_ok();
    let before = store.statement_count();
    let page = api.server.get("/audit").add_header("cookie", cookie).await.text();
    let statements = store.statement_count() - before;
    assert!(page.matches("Fix checkout").count() >= 25 && page.len() <= 200_000, "{} bytes", page.len());
    assert!(statements <= 15, "the log takes {statements} statements");
}
