//! Limits on the number of SQL statements per call, a cost that doesn't depend on the machine.

use crate::rest::api::{TestAuth, api, id};
use crate::rest::examples::simple_policy;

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
    // Three of these load the context: the warnings, the artifact's runs elsewhere, and an earlier rejection.
    let one = cost(&format!("/requests/{request}")).await;
    assert!((1..=7).contains(&one), "reading a request takes {one} statements");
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
