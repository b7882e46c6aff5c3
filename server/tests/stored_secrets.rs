//! The key that encrypts stored secrets: where it comes from, and what a backup is worth without it.

use std::fs;
use std::net::TcpListener;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use reqwest::Method;
use serde_json::{Value, json};
use server::commands::{self, database};
use service::audit;

use crate::operation::run;
use crate::process::ServerProcess;
use crate::restores::count_rows;
use crate::site::database::Database;
use crate::site::{PASSWORD, config, secret};
use clap::Parser;
use server::config::Cli;

async fn open(folder: &Path) -> service::System {
    let url = database::sqlite_url(&folder.join("data/countersign.db"));
    database::open(&config(&["--database-url", &url])).await.unwrap()
}

/// Returns what signs, logs in or calls out, each with its name.
async fn create_secrets(server: &ServerProcess) -> Vec<(&'static str, String)> {
    let post = async |path, body| server.api(Method::POST, path, body).await;
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    post("/projects", json!({ "slug": "api", "name": "API" })).await;
    post("/clusters", json!({ "slug": "eu-1", "name": "EU" })).await;
    let hook = json!({ "name": "Log", "url": "https://hooks.example.com/planted-webhook", "events": ["team.*"] });
    let webhook = post("/webhooks", hook).await;
    let executor = post("/executors", json!({ "project": "api", "url": "https://example.com/planted-executor" })).await;
    let token = post("/tokens", json!({ "name": "Job", "scopes": ["requests.open"] })).await;
    let invitation = post("/invitations", json!({ "email": "bo@example.com", "orgRoles": ["member"] })).await;
    let gate = post("/clusters/eu-1/gate/connection", json!({ "gateUrl": "https://countersign.example" })).await;
    let gate = gate.to_string();
    let gate_url = gate.split("https://countersign.example/").nth(1).expect(&gate);
    let gate_key = gate_url
        .split(|sign: char| !sign.is_alphanumeric() && !"-_".contains(sign))
        .take(5)
        .max_by_key(|part| part.len());

    let audit_key = audit::signing_key(&open(server.folder.path()).await).await.unwrap();
    vec![
        ("the password", PASSWORD.to_owned()),
        ("the session", server.cookie.split_once('=').unwrap().1.to_owned()),
        ("the webhook's URL", "planted-webhook".to_owned()),
        ("the webhook's secret", text(&webhook["secret"])),
        ("the executor's URL", "planted-executor".to_owned()),
        ("the executor's secret", text(&executor["secret"])),
        ("the API token", text(&token["secret"])),
        ("the invitation", secret(&text(&invitation["url"])).to_owned()),
        ("the gate's key", gate_key.unwrap().to_owned()),
        ("the audit key", audit_key.to_bytes().map(|byte| format!("{byte:02x}")).concat()),
    ]
}

async fn find_in_backup(variables: &[(&str, &str)]) -> Vec<&'static str> {
    let server = ServerProcess::start(variables).await;
    let secrets = create_secrets(&server).await;
    let backup = server.folder.path().join("backup.db");
    run(server.folder.path(), &["backup", backup.to_str().unwrap()]).await.unwrap();
    let backup = String::from_utf8_lossy(&fs::read(backup).unwrap()).into_owned();
    assert!(backup.contains("bo@example.com"));
    secrets.into_iter().filter(|(_, secret)| backup.contains(secret)).map(|(name, _)| name).collect()
}

#[tokio::test]
async fn backup_of_a_server_without_settings_has_no_secret() {
    assert_eq!(find_in_backup(&[]).await, [""; 0]);

    // This mail server never answers, so the invitation stays in the outbox.
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("smtp://{}", silent.local_addr().unwrap());
    assert_eq!(
        find_in_backup(&[("COUNTERSIGN_SMTP_URL", &url), ("COUNTERSIGN_MAIL_FROM", "a@example.com")]).await,
        [""; 0]
    );
}

#[tokio::test]
async fn new_machine_needs_the_key_or_a_reset_that_keeps_the_data() {
    let old = crate::upgrades::first_release_folder();
    let (key, backup) = (old.path().join("data/secrets.key"), old.path().join("backup.db"));
    run(old.path(), &["migrate"]).await.unwrap();
    assert_eq!(key.metadata().unwrap().mode() & 0o777, 0o600);
    run(old.path(), &["backup", backup.to_str().unwrap()]).await.unwrap();
    let public_key = audit::installation_key(&open(old.path()).await).await.unwrap();

    for has_key in [true, false] {
        let new = tempfile::tempdir().unwrap();
        let new_key = new.path().join("data/secrets.key");
        let error = run(new.path(), &["restore", backup.to_str().unwrap()]).await.unwrap_err().to_string();
        assert!(error.contains(&format!("{} is missing", new_key.display())), "{error}");
        run(new.path(), &["migrate"]).await.unwrap_err();
        assert!(!new_key.exists(), "a new key would hide that one was left behind");

        if has_key {
            fs::copy(&key, &new_key).unwrap();
        } else {
            run(new.path(), &["admin", "reset-secrets", "--key-is-lost"]).await.unwrap();
        }
        let signing_key = audit::signing_key(&open(new.path()).await).await.unwrap();
        assert_eq!(signing_key.public() == public_key, has_key);
        for table in ["requests", "policy_versions", "events"] {
            let after = count_rows(&new.path().join("data/countersign.db"), table).await;
            let before = count_rows(&backup, table).await;
            assert!(before > 0 && (after == before || table == "events" && after > before), "{table}");
        }
    }
}

#[tokio::test]
async fn postgres_is_not_migrated_without_a_key() {
    let database = Database::empty().await;
    if !database.url.starts_with("postgres") {
        return;
    }
    let migrate = async |flags: &[&str]| {
        commands::run(Cli::parse_from(["server", "--database-url", &database.url, "migrate"].iter().chain(flags))).await
    };
    assert!(migrate(&[]).await.unwrap_err().to_string().contains("openssl rand -hex 32"));
    assert_eq!(migration::applied_count(&database.url).await.unwrap(), 0);

    let (old, new) = ("a".repeat(64), "b".repeat(64));
    migrate(&["--secrets-key", &format!("{old}\n")]).await.unwrap();
    assert!(migrate(&["--secrets-key", &new]).await.unwrap_err().to_string().contains("Add the earlier key"));
    migrate(&["--secrets-key", &format!("{new},{old}")]).await.unwrap();
    migrate(&["--secrets-key", &new]).await.unwrap();
}
