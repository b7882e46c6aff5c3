//! The encryption of stored secrets.

use crate::cluster_gates::{GateFixture, capture, open_gate};
use crate::database::live::deploy;
use crate::support::error_text;
use governance::wire::executors::ExecutorBody;
use sea_orm::{ConnectionTrait, Statement};
use serde_json::json;
use service::accounts::sessions;
use service::outbox::{Executions, Outbox};
use service::secrets::{self, SecretKeys};
use service::store::Store;
use service::store::database::copy;
use service::{System, audit, cluster_gates, executors, webhooks};
use std::sync::Arc;

/// Starts another process whose key file has these lines. A letter stands for a key.
async fn process(gate: &GateFixture, lines: &[&str]) -> System {
    let text: Vec<String> = lines.iter().map(|line| line.repeat(if line.len() == 1 { 64 } else { 1 })).collect();
    let keys = SecretKeys::parse(&text.join("\n").into()).unwrap();
    let store = Store::connect(&gate.world.database.url).await.unwrap().with_secret_keys(keys);
    System::new(store, Arc::new(gate.world.clock.clone()), "https://countersign.example/")
}

/// Stores secrets of every kind but an authenticator app's, and returns a part of each.
async fn plant_secrets(system: &System, gate: &GateFixture) -> Vec<String> {
    let di = &gate.cast.di;
    let hook =
        json!({ "name": "Chat", "format": "slack", "url": "https://hooks.example.com/planted-chat", "events": ["*"] });
    webhooks::create(system, di, serde_json::from_value(hook).unwrap(), None).await.unwrap();
    let (project, url) = (Some("api".into()), "https://deploy.example.com/planted-executor".into());
    let executor = ExecutorBody { project, url, time_limit_minutes: 30, enabled: true, ..ExecutorBody::default() };
    executors::create(system, di, executor, None).await.unwrap();
    crate::outgoing::slack::connect(system, di, "xoxb-planted-bot", Default::default()).await.unwrap();
    deploy(system, &gate.cast.el).await;
    assert_eq!(Executions.lease_due(system, &[]).await.unwrap().len(), 1);
    let audit_key = hex::encode(audit::signing_key(system).await.unwrap().to_bytes());
    let parts = ["planted-chat", "planted-executor", "planted-bot", "xapp-1", "whsec_", "execution-callbacks/"];
    parts.into_iter().map(str::to_owned).chain([gate.url.0.clone(), audit_key]).collect()
}

/// Returns every value of every table as text, and on SQLite the bytes of its files.
async fn dump(gate: &GateFixture) -> String {
    let (tx, mut text) = (gate.system().store.read().await.unwrap(), String::new());
    for (table, columns) in copy::tables() {
        for column in columns {
            let sql = format!("SELECT CAST(\"{column}\" AS TEXT) FROM \"{table}\"");
            let rows = tx.query_all_raw(Statement::from_string(tx.get_database_backend(), sql)).await.unwrap();
            text.extend(rows.iter().filter_map(|row| row.try_get_by_index::<String>(0).ok()));
        }
    }
    if let Some(file) = gate.world.database.url.strip_prefix("sqlite://").and_then(|file| file.split('?').next()) {
        for suffix in ["", "-wal"] {
            text += &String::from_utf8_lossy(&std::fs::read(format!("{file}{suffix}")).unwrap_or_default());
        }
    }
    text
}

async fn found<'a>(gate: &GateFixture, planted: &'a [String]) -> Vec<&'a String> {
    let dump = dump(gate).await;
    planted.iter().filter(|secret| dump.contains(*secret)).collect()
}

/// Checks that the gate answers, and that the executor's retry has its URL.
async fn assert_usable(system: &System, gate: &GateFixture) {
    gate.send_to(system, &capture("apply-create.try1-denied")).await.expect_allowed();
    gate.world.clock.advance(chrono::TimeDelta::seconds(61));
    assert!(Executions.lease_due(system, &[]).await.unwrap()[0].url.ends_with("planted-executor"));
    audit::signing_key(system).await.unwrap();
}

#[tokio::test]
async fn existing_secrets_are_encrypted_moved_to_another_key_and_decrypted_again() {
    let gate = open_gate().await;
    let planted = plant_secrets(gate.system(), &gate).await;
    assert_eq!(found(&gate, &planted).await.len(), planted.len());
    for (lines, changes, readable) in [
        (&["a"][..], true, 0),
        (&["a", "b"], false, 0),
        (&["b", "a"], true, 0),
        (&["b"], false, 0),
        (&["none", "b"], true, planted.len()),
    ] {
        let system = process(&gate, lines).await;
        assert_eq!(secrets::apply_keys(&system).await.unwrap() > 0, changes, "{lines:?}");
        assert_usable(&system, &gate).await;
        let found = found(&gate, &planted).await;
        assert_eq!(found.len(), readable, "{lines:?}: {found:?}");
    }
}

#[tokio::test]
async fn new_secrets_are_encrypted_and_a_missing_or_wrong_key_changes_nothing() {
    let gate = open_gate().await;
    let system = process(&gate, &["a"]).await;
    secrets::apply_keys(&system).await.unwrap();
    let planted = plant_secrets(&system, &gate).await;
    assert_eq!(found(&gate, &planted).await, [] as [&String; 0]);
    let before = dump(&gate).await;
    for lines in [["none"], ["b"]] {
        assert!(error_text(secrets::apply_keys(&process(&gate, &lines).await).await).contains("can't be decrypted"));
    }
    assert!(dump(&gate).await == before);
    assert_usable(&system, &gate).await;
}

#[tokio::test]
async fn reset_after_a_lost_key_disables_what_it_cannot_read() {
    let gate = open_gate().await;
    plant_secrets(gate.system(), &gate).await;
    let old = process(&gate, &["a"]).await;
    secrets::apply_keys(&old).await.unwrap();
    assert_eq!(secrets::reset(&old).await.unwrap(), [] as [&str; 0]);

    let system = process(&gate, &["b"]).await;
    let lines = secrets::reset(&system).await.unwrap().join("\n");
    for kind in ["1 webhook", "1 executor", "1 gate", "1 Slack app", "A new key signs"] {
        assert!(lines.contains(kind), "{lines}");
    }
    assert_eq!(secrets::apply_keys(&system).await.unwrap(), 0);
    audit::signing_key(&system).await.unwrap();
    assert!(cluster_gates::authenticate(&system, &gate.url.0, None, &gate.url.1).await.is_err());
    gate.world.clock.advance(chrono::TimeDelta::seconds(61));
    deploy(&system, &gate.cast.el).await;
    assert!(Executions.lease_due(&system, &[]).await.unwrap().is_empty());
}

/// A new column needs a case in `reset_unreadable`, and one whose name suggests a secret needs the type.
#[test]
fn every_column_with_a_secret_has_the_type_for_it() {
    let encrypted = service::store::database::secrets::columns();
    let tables: std::collections::BTreeSet<_> = encrypted.iter().map(|(table, _)| *table).collect();
    let reset = [
        "audit_keys",
        "cluster_gates",
        "code_host_tokens",
        "executions",
        "executors",
        "factors",
        "slack_connections",
        "webhooks",
    ];
    assert_eq!(tables, reset.into());
    for (table, columns) in copy::tables() {
        for column in columns
            .into_iter()
            .filter(|name| ["secret", "token", "password", "url"].iter().any(|end| name.ends_with(end)))
        {
            assert!(encrypted.contains(&(table, column)), "{table}.{column}");
        }
    }
}

#[tokio::test]
async fn browser_session_is_encrypted_and_ends_without_its_key() {
    let gate = open_gate().await;
    let (system, now) = (process(&gate, &["a"]).await, gate.system().now());
    let (key, data, expires_at) = (sessions::key("id"), b"planted-seed".to_vec(), now + chrono::TimeDelta::hours(1));
    let session = sessions::Record { key, login: None, data, created_at: now, expires_at };
    sessions::create(&system, &session).await.unwrap();
    sessions::save(&system, &session).await.unwrap();
    let dump = dump(&gate).await;
    assert!(!dump.contains("planted-seed") && !dump.contains(&hex::encode("planted-seed")));
    assert_eq!(sessions::load(&system, "id").await.unwrap(), Some(session));
    assert_eq!(sessions::load(&process(&gate, &["b"]).await, "id").await.unwrap(), None);
}
