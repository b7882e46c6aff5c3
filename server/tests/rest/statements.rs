//! Limits on the number of SQL statements per call, a cost that doesn't depend on the machine.

use crate::api::{Who, api, id};
use crate::examples::light;

#[tokio::test]
async fn calls_ask_the_database_little() {
    let api = api().await;
    let (di, el) = (api.person("di").await, api.person("el").await);
    api.bound(&di, light("Light")).await;
    let request = id(&api.deploy(&el).await);
    let reader = api.token(&api.cast.di, &["requests.read"]).await;
    let store = &api.world.system.store;
    let cost = async |path: &str| {
        // The first call warms the caches.
        api.get(&reader, path).await;
        let before = store.statements();
        api.get(&reader, path).await.expect(200);
        store.statements() - before
    };
    let one = cost(&format!("/requests/{request}")).await;
    assert!((1..=4).contains(&one), "reading a request takes {one} statements");
    let list = cost("/requests?status=pending").await;
    assert!((1..=9).contains(&list), "listing what is pending takes {list} statements");

    let Who::Person(cookie) = &di else { panic!("Di is a person") };
    let before = store.statements();
    api.server.get("/approvals").add_header("cookie", cookie).await.assert_text_contains("Fix checkout");
    let first = store.statements();
    api.server.get("/approvals").add_header("cookie", cookie).await.assert_status_ok();
    let inbox = store.statements() - first;
    assert!((1..=15).contains(&inbox), "the inbox takes {inbox} statements, and {} at first", first - before);
}

#[tokio::test]
async fn the_inbox_asks_the_database_little_right_after_a_change() {
    let api = api().await;
    let (di, el, ana) = (api.person("di").await, api.person("el").await, api.person("ana").await);
    api.bound(&di, light("Light")).await;
    let store = &api.world.system.store;
    // Covers the first request under a policy, and an admin, whose inbox also loads alerts.
    for (name, who) in [("Ana", &ana), ("Di", &di), ("Ana again", &ana)] {
        let Who::Person(cookie) = who else { panic!("{name} is a person") };
        api.server.get("/approvals").add_header("cookie", cookie).await.assert_status_ok();
        api.deploy(&el).await;
        let before = store.statements();
        api.server.get("/approvals").add_header("cookie", cookie).await.assert_text_contains("Fix checkout");
        let inbox = store.statements() - before;
        assert!((1..=15).contains(&inbox), "the inbox of {name} takes {inbox} statements");
    }
}
