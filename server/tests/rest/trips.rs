//! Limits on the trips to PostgreSQL, which cost the same however little a statement does.

use std::sync::{Arc, Mutex};

use serde_json::{Value, json};
use tracing::field::Field;
use tracing::{Event, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::{Context, SubscriberExt};

use crate::rest::api::{TestAuth, api, id};
use crate::rest::examples::{deployment, simple_policy};

/// A debug build asks this whenever a write uses its cached facts, to check them.
const DEBUG_CHECK: &str = r#"SELECT "organizations"."facts_version" FROM"#;

/// Collects what is sent to the database, including `BEGIN`, `COMMIT` and the pool's checks.
#[derive(Clone, Default)]
struct Trips(Arc<Mutex<Vec<String>>>);

impl<S: Subscriber> Layer<S> for Trips {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        event.record(&mut |field: &Field, value: &dyn std::fmt::Debug| {
            let sql = format!("{value:?}");
            if event.metadata().target() == "sql" && field.name() == "message" && !sql.starts_with(DEBUG_CHECK) {
                self.0.lock().unwrap().push(sql);
            }
        });
    }
}

#[tokio::test]
async fn release_makes_at_most_70_trips_to_postgresql() {
    /// The server's relay adds a `NOTIFY` to each call.
    const LIMITS: [(&str, usize); 5] =
        [("open", 18), ("first review", 10), ("last review", 13), ("claim", 11), ("result", 12)];
    assert!(LIMITS.iter().map(|(_, limit)| limit + 1).sum::<usize>() <= 70);
    let api = api().await;
    if api.world.database.url.starts_with("sqlite") {
        return;
    }
    let (di, ana, bo) = (api.person("di").await, api.person("ana").await, api.person("bo").await);
    let mut policy = simple_policy("Two");
    policy["quorum"]["minApprovals"] = 2.into();
    api.bind_policy(&di, policy).await;
    let pipeline = api.pipeline().await;

    // While there is only one subscriber, a test on another thread can turn a log statement off for all threads.
    let _second = tracing::Dispatch::new(tracing_subscriber::registry());
    let trips = Trips::default();
    let _collecting = tracing::subscriber::set_default(tracing_subscriber::registry().with(trips.clone()));
    let post = async |auth: &TestAuth, path: &str, body: Value, status: u16| {
        let answer = api.post(auth, path, body).await.expect(status);
        (answer, std::mem::take(&mut *trips.0.lock().unwrap()))
    };
    let release = async |version: usize| {
        let mut body = deployment();
        body["payload"] = json!({ "mediaType": "application/yaml", "text": format!("image: api:{version}") });
        let (request, open) = post(&pipeline, "/requests", body, 201).await;
        let path = |step: &str| format!("/requests/{}/{step}", id(&request));
        let (_, first) = post(&ana, &path("reviews"), json!({ "verdict": "approve" }), 201).await;
        let (_, last) = post(&bo, &path("reviews"), json!({ "verdict": "approve" }), 201).await;
        let digest = json!({ "payloadDigest": request["payload"]["digest"] });
        let (claimed, claim) = post(&pipeline, &path("claim"), digest, 200).await;
        let success = json!({ "claimId": claimed["claimId"], "status": "succeeded" });
        let (_, result) = post(&pipeline, &path("result"), success, 200).await;
        [open, first, last, claim, result]
    };

    // The first release warms the caches, and is the base of the next. Each connection is also checked once a second, so
    // the cheapest of several calls counts.
    release(0).await;
    let mut releases = Vec::new();
    for version in 1..=8 {
        releases.push(release(version).await);
    }
    for (step, (call, limit)) in LIMITS.into_iter().enumerate() {
        let sent = releases.iter().map(|steps| &steps[step]).min_by_key(|sent| sent.len()).unwrap();
        assert!((5..=limit).contains(&sent.len()), "{call} makes {} trips: {sent:#?}", sent.len());
        for table in ["organizations", "requests"] {
            let is_update =
                |sql: &&String| sql.contains(&format!("UPDATE \"{table}\"")) && !sql.contains("SET \"wake_at\"");
            assert!(sent.iter().filter(is_update).count() <= 1, "{call} writes {table} twice: {sent:#?}");
        }
    }
}
