//! Operating the server: health checks, metrics, bootstrap, admin commands, backup and restore.

use std::os::unix::fs::FileExt;
use std::path::Path;

use crate::site::database::Database;
use crate::site::{PASSWORD, secret, site, site_with_database};
use clap::Parser;
use governance::audit::SigningKey;
use sea_orm::{ConnectionTrait, DatabaseBackend, Statement};
use server::commands::{self, CommandError, bootstrap, database};
use server::config::{BootstrapConfig, Cli};
use server::metrics;
use service::accounts::{login, setup};
use service::outbox::{Outbox, Webhooks};
use service::{audit, tokens};

#[tokio::test]
async fn server_is_healthy_but_not_ready_during_shutdown() {
    let site = site().await;
    let browser = site.browser();
    browser.get("/healthz").await.assert_text("ok\n");
    browser.get("/readyz").await.assert_text("ready\n");
    site.state.shutdown.cancel();
    browser.get("/readyz").await.assert_status_service_unavailable();
    browser.get("/healthz").await.assert_status_ok();
}

#[tokio::test]
async fn server_is_not_ready_with_an_unmigrated_database() {
    let site = site_with_database(Database::empty().await, &[]).await;
    site.browser().get("/readyz").await.assert_status_service_unavailable();
}

#[tokio::test]
async fn metrics_use_route_patterns_instead_of_requested_urls() {
    let site = site().await;
    let browser = site.browser();
    browser.get("/healthz").await;
    browser.get("/nowhere-secret?token=secret").await;
    browser.get("/api/v1/requests/0197a4d0-0000-7000-8000-000000000001").await;
    let shown = axum_test::TestServer::new(metrics::router(site.state.metrics.clone())).get("/metrics").await.text();
    assert!(
        shown.contains(r#"countersign_http_requests_total{method="GET",route="/healthz",status="200"} 1"#),
        "{shown}"
    );
    assert!(shown.contains(r#"route="/api/v1/requests/{id}""#), "{shown}");
    assert!(shown.contains("countersign_http_request_duration_seconds_bucket"), "{shown}");
    assert!(!shown.contains("secret") && !shown.contains("0197a4d0"), "{shown}");
}

#[tokio::test]
async fn metrics_include_request_and_break_glass_statistics() {
    let site = site().await;
    site.owner().await;
    let metrics = axum_test::TestServer::new(metrics::router(site.state.metrics.clone()));
    for _ in 0..2 {
        let shown = metrics.get("/metrics").await.text();
        for name in [
            "requests_pending",
            "requests_decided",
            "break_glass_reviews_overdue",
            "break_glass_sessions",
            "requests_ended",
        ] {
            assert!(shown.contains(&format!("\ncountersign_{name}{{organization=")), "{name}: {shown}");
        }
        assert!(shown.contains(r#"hours="168"} 0"#), "{shown}");
    }
}

#[tokio::test]
async fn bootstrap_returns_a_new_setup_link_until_an_owner_exists() {
    let site = site().await;
    let address = bootstrap(&site.system, &BootstrapConfig::default()).await.unwrap().unwrap();
    assert!(address.starts_with("http://127.0.0.1:3000/setup/"), "{address}");
    setup::check(&site.system, secret(&address)).await.unwrap();
    let newer = bootstrap(&site.system, &BootstrapConfig::default()).await.unwrap().unwrap();
    setup::check(&site.system, secret(&address)).await.unwrap_err();
    setup::check(&site.system, secret(&newer)).await.unwrap();
    site.owner().await;
    assert_eq!(bootstrap(&site.system, &BootstrapConfig::default()).await.unwrap(), None);
}

#[tokio::test]
async fn bootstrap_settings_create_the_first_owner_once() {
    let site = site().await;
    let file = site.folder.path().join("password");
    std::fs::write(&file, format!("{PASSWORD}\n")).unwrap();
    let wanted = BootstrapConfig {
        bootstrap_organization: Some("Acme".into()),
        bootstrap_email: Some("ops@example.com".into()),
        bootstrap_password_file: Some(file),
        bootstrap_token: Some("a-token-of-some-length".into()),
        ..BootstrapConfig::default()
    };
    assert_eq!(bootstrap(&site.system, &wanted).await.unwrap(), None);
    site.signed_in("ops@example.com").await;
    assert!(tokens::authenticate(&site.system, "a-token-of-some-length").await.unwrap().token.is_some());

    let other = BootstrapConfig { bootstrap_organization: Some("Other".into()), ..wanted };
    assert_eq!(bootstrap(&site.system, &other).await.unwrap(), None);
    let signed_in = login::login(&site.system, "ops@example.com", &PASSWORD.into(), [127, 0, 0, 1].into()).await;
    assert_eq!(login::memberships(&site.system, signed_in.unwrap().login).await.unwrap().len(), 1);
}

#[tokio::test]
async fn invalid_bootstrap_settings_fail_with_a_clear_message() {
    let site = site().await;
    let no = |wanted: BootstrapConfig| {
        let system = site.system.clone();
        async move { bootstrap(&system, &wanted).await.unwrap_err().to_string() }
    };
    let half = BootstrapConfig { bootstrap_email: Some("ops@example.com".into()), ..BootstrapConfig::default() };
    assert_eq!(
        no(half.clone()).await,
        "Set both COUNTERSIGN_BOOTSTRAP_ORGANIZATION and COUNTERSIGN_BOOTSTRAP_EMAIL, or neither."
    );
    let short = BootstrapConfig {
        bootstrap_organization: Some("Acme".into()),
        bootstrap_password: Some("short".into()),
        ..half.clone()
    };
    assert_eq!(no(short).await, "Bootstrap: password must have at least 8 characters");
    let lost = BootstrapConfig {
        bootstrap_organization: Some("Acme".into()),
        bootstrap_password_file: Some("/nowhere/password".into()),
        ..half
    };
    assert!(no(lost).await.starts_with("Can't read /nowhere/password"));
}

/// Runs a `server` command against a SQLite database in `folder`.
pub async fn run(folder: &Path, arguments: &[&str]) -> Result<(), CommandError> {
    let url = format!("sqlite://{}", folder.join("data/countersign.db").display());
    commands::run(Cli::parse_from(["server", "--database-url", &url].iter().chain(arguments))).await
}

#[test]
fn setup_link_warns_if_it_creates_the_database() {
    let folder = tempfile::tempdir().unwrap();
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_server"));
    command.current_dir(&folder).env_clear().args(["admin", "setup-link"]);
    for warns in [true, false] {
        let output = command.output().unwrap();
        assert!(output.status.success() && output.stdout.starts_with(b"http://"));
        assert_eq!(String::from_utf8_lossy(&output.stderr).contains("this creates a database"), warns);
    }
}

#[tokio::test]
async fn audit_key_is_generated_on_first_start_or_read_from_a_file() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let file = folder.join("audit.key");
    let path = file.to_str().unwrap();
    let url = format!("sqlite://{}", folder.join("data/countersign.db").display());
    let key = async |more: &[&str]| {
        let config = Cli::parse_from(["server", "--database-url", &url].iter().chain(more)).config;
        audit::installation_key(&database::open(&config).await?).await.map_err(commands::to_command_error)
    };
    run(folder, &["migrate"]).await.unwrap();
    let made = key(&[]).await.unwrap();
    assert_eq!(key(&[]).await.unwrap(), made);
    let begins = "the audit log can't be signed: its key file can't be used: ";
    let lost = key(&["--audit-key-file", path]).await.unwrap_err().to_string();
    assert!(lost.contains(begins) && !lost.contains(path), "{lost}");
    for text in ["", "no key"] {
        std::fs::write(&file, text).unwrap();
        let wrong = key(&["--audit-key-file", path]).await.unwrap_err().to_string();
        assert!(wrong.contains(begins) && wrong.ends_with("must have 64 hexadecimal digits"), "{wrong}");
    }
    // An invalid key file only prevents signing. Commands can still open the database.
    run(folder, &["--audit-key-file", path, "migrate"]).await.unwrap();
    run(folder, &["--audit-key-file", path, "admin", "setup-link"]).await.unwrap();
    std::fs::write(&file, "07".repeat(32) + "\n").unwrap();
    assert_eq!(key(&["--audit-key-file", path]).await.unwrap(), SigningKey::from_bytes(&[7; 32]).public());
    run(folder, &["audit", "key"]).await.unwrap();
    assert!(key(&[]).await.ok() != Some(made), "the database no longer has the replaced key's secret");
}

#[tokio::test]
async fn commands_leave_no_wal_file_behind() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let copy = folder.join("backup.db");
    let backup = ["backup", copy.to_str().unwrap()];
    let organization = ["admin", "organization", "Acme", "--owner", "di@example.com"];
    for command in [&["migrate"][..], &organization, &["admin", "unbind"], &["audit", "key"], &backup] {
        run(folder, command).await.unwrap();
        assert!(!folder.join("data/countersign.db-wal").exists(), "{command:?}");
    }
}

#[tokio::test]
async fn admin_unbind_fails_for_an_unknown_organization_or_policy() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    run(folder, &["migrate"]).await.unwrap();
    assert_eq!(run(folder, &["admin", "unbind"]).await.unwrap_err().to_string(), "organization not found");
    run(folder, &["admin", "organization", "Acme", "--owner", "di@example.com"]).await.unwrap();
    run(folder, &["admin", "unbind"]).await.unwrap();
    let no = run(folder, &["admin", "unbind", "--organization", "acme", "Off-Hours"]).await.unwrap_err().to_string();
    assert_eq!(no, "policy `Off-Hours` not found");
}

#[tokio::test]
async fn admin_password_link_fails_for_an_unknown_account() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    run(folder, &["migrate"]).await.unwrap();
    let no = run(folder, &["admin", "password-link", "di@example.com"]).await.unwrap_err().to_string();
    assert_eq!(no, "account not found");
}

#[tokio::test]
async fn admin_remove_factors_fails_for_a_pending_invitation() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    run(folder, &["admin", "organization", "Acme", "--owner", "di@example.com"]).await.unwrap();
    let no = run(folder, &["admin", "remove-factors", "di@example.com"]).await.unwrap_err().to_string();
    assert_eq!(no, "account not found", "the invitation waits");
}

#[tokio::test]
async fn demo_refuses_to_erase_a_real_database() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    run(folder, &["migrate"]).await.unwrap();
    let own = folder.join("demo.db");
    let no = run(folder, &["demo", "--database", own.to_str().unwrap(), "--listen", "127.0.0.1:0"]).await.unwrap_err();
    let no = no.to_string();
    assert!(no.contains("takes no DATABASE_URL") && no.contains("--database FILE"), "{no}");
    assert!(folder.join("data/countersign.db").exists() && !own.exists());

    let theirs = folder.join("theirs.db");
    let url = format!("sqlite://{}", theirs.display());
    let acme = ["server", "--database-url", &url, "admin", "organization", "Acme", "--owner", "di@example.com"];
    commands::run(Cli::parse_from(acme)).await.unwrap();
    let before = std::fs::read(&theirs).unwrap();
    let demo = Cli::parse_from(["server", "demo", "--database", theirs.to_str().unwrap(), "--listen", "127.0.0.1:0"]);
    let no = commands::run(demo).await.unwrap_err().to_string();
    assert!(no.contains("isn't a demo database"), "{no}");
    assert_eq!(std::fs::read(&theirs).unwrap(), before);
}

#[tokio::test]
async fn backup_can_be_restored() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, backup) = (folder.path(), folder.path().join("backup.db"));
    let file = backup.to_str().unwrap();
    let setup_needed = || async {
        let url = format!("sqlite://{}", folder.join("data/countersign.db").display());
        let config = Cli::parse_from(["server", "--database-url", &url]).config;
        setup::needed(&database::open(&config).await.unwrap()).await.unwrap()
    };

    let no = run(folder, &["backup", file]).await.unwrap_err().to_string();
    assert!(no.starts_with("No database found at"), "{no}");
    run(folder, &["admin", "organization", "Acme", "--owner", "di@example.com"]).await.unwrap();
    run(folder, &["backup", file]).await.unwrap();
    assert!(run(folder, &["backup", file]).await.unwrap_err().to_string().contains("exists"));

    let no = run(folder, &["restore", file]).await.unwrap_err().to_string();
    assert!(no.contains("--force"), "{no}");
    database::remove(&folder.join("data/countersign.db")).unwrap();
    assert!(setup_needed().await);
    run(folder, &["restore", file, "--force"]).await.unwrap();
    assert!(!setup_needed().await);
}

#[tokio::test]
async fn a_backup_that_fails_leaves_no_file() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    run(folder, &["migrate"]).await.unwrap();
    let database = folder.join("data/countersign.db");
    let connection = sea_orm::Database::connect(format!("sqlite://{}", database.display())).await.unwrap();
    let table = "SELECT (rootpage - 1) * 4096 FROM sqlite_master WHERE name = 'logins'";
    let table = Statement::from_string(DatabaseBackend::Sqlite, table);
    let start: i64 = connection.query_one_raw(table).await.unwrap().unwrap().try_get_by_index(0).unwrap();
    connection.close().await.unwrap();
    // SQLite only detects the corruption when it reads the table.
    let file = std::fs::File::options().write(true).open(&database).unwrap();
    file.write_all_at(&[0xff; 4096], start.try_into().unwrap()).unwrap();
    let backup = folder.join("backup.db");
    run(folder, &["backup", backup.to_str().unwrap()]).await.unwrap_err();
    assert!(!backup.exists());
}

#[tokio::test]
async fn restore_does_not_modify_the_backup() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    run(folder, &["migrate"]).await.unwrap();
    // Typical names for backups in the database's own folder.
    for name in ["countersign.db.copy", "countersign.db.restored"] {
        let backup = folder.join("data").join(name);
        let file = backup.to_str().unwrap();
        run(folder, &["backup", file]).await.unwrap();
        let mut permissions = backup.metadata().unwrap().permissions();
        permissions.set_readonly(true);
        std::fs::set_permissions(&backup, permissions).unwrap();
        let before = std::fs::read(&backup).unwrap();
        run(folder, &["restore", file, "--force"]).await.unwrap();
        assert!(std::fs::read(&backup).unwrap() == before, "{name}");
    }
}

#[tokio::test]
async fn restore_refuses_other_files_and_a_database_in_use() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    run(folder, &["migrate"]).await.unwrap();
    let [text, foreign] = ["notes.txt", "foreign.db"].map(|name| folder.join(name));
    std::fs::write(&text, "not a database at all").unwrap();
    let url = format!("sqlite://{}", foreign.display());
    service::store::Store::connect(&url).await.unwrap().close().await.unwrap();
    for file in [&text, &foreign] {
        let no = run(folder, &["restore", file.to_str().unwrap(), "--force"]).await.unwrap_err().to_string();
        assert!(no.contains("isn't a Countersign backup"), "{no}");
    }
    run(folder, &["admin", "setup-link"]).await.unwrap();
    assert_eq!(
        std::fs::read_dir(folder.join("data"))
            .unwrap()
            .filter(|file| {
                let name = file.as_ref().unwrap().file_name();
                [".restore-read", ".restore-checked"].iter().any(|end| name.to_string_lossy().ends_with(end))
            })
            .count(),
        0
    );

    let url = format!("sqlite://{}", folder.join("data/countersign.db").display());
    let _server = database::acquire_lock(&url, database::DatabaseLockMode::Shared).unwrap();
    let no = run(folder, &["restore", text.to_str().unwrap(), "--force"]).await.unwrap_err().to_string();
    assert!(no.contains("Stop it first"), "{no}");
}

#[tokio::test]
async fn demo_listens_on_loopback_only() {
    let folder = tempfile::tempdir().unwrap();
    let database = folder.path().join("demo.db");
    for flags in [["--listen", "0.0.0.0:0"], ["--metrics-listen", "0.0.0.0:0"]] {
        let arguments = ["demo", "--database", database.to_str().unwrap()];
        let no = run(folder.path(), &[&arguments[..], &flags[..]].concat()).await.unwrap_err().to_string();
        assert!(no.contains("listens on loopback only"), "{no}");
    }
    assert!(!database.exists());
}

#[tokio::test]
async fn missing_or_wrong_key_for_secrets_stops_the_start_until_it_is_back_or_given_up() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, file) = (folder.path(), folder.path().join("secrets.key"));
    let with_key = async |text: &str, command: &[&str]| {
        std::fs::write(&file, text).unwrap();
        run(folder, &[&["--secrets-key-file", file.to_str().unwrap()], command].concat()).await
    };
    let (first, second) = ("a".repeat(64), "b".repeat(64));
    with_key(&first, &["migrate"]).await.unwrap();
    for (error, advice) in [
        (run(folder, &["migrate"]).await, "data/secrets.key is missing"),
        (with_key(&second, &["migrate"]).await, "Add the earlier key"),
        (with_key("hunter2", &["migrate"]).await, "line 1 must be a key of 64"),
    ] {
        let error = error.unwrap_err().to_string();
        assert!(error.contains(advice) && !error.contains("hunter2"), "{error}");
    }
    with_key(&first, &["audit", "key"]).await.unwrap();
    with_key(&second, &["admin", "reset-secrets", "--key-is-lost"]).await.unwrap();
    with_key(&second, &["migrate"]).await.unwrap();
}

#[tokio::test]
async fn metrics_show_how_long_a_message_has_been_due() {
    let site = site().await;
    let owner = site.owner().await;
    let hook = serde_json::json!({ "name": "All", "url": "https://hooks.example.com/", "events": ["*"] });
    service::webhooks::create(&site.system, &owner, serde_json::from_value(hook).unwrap(), None).await.unwrap();
    let team = governance::wire::directory::TeamBody { name: "SRE".into(), members: Vec::new() };
    service::directory::teams::create(&site.system, &owner, team, None).await.unwrap();
    site.clock.advance(chrono::TimeDelta::seconds(90));
    let metrics = axum_test::TestServer::new(metrics::router(site.state.metrics.clone()));
    let shown = metrics.get("/metrics").await.text();
    for age in [r#"{outbox="webhooks"} 90"#, r#"{outbox="executions"} 0"#] {
        assert!(shown.contains(&format!("countersign_outbox_oldest_message_age_seconds{age}")), "{shown}");
    }
    // A message whose attempt has begun isn't due, but it's still unsent.
    Webhooks.lease_due(&site.system, &[]).await.unwrap();
    let shown = metrics.get("/metrics").await.text();
    for line in [
        r#"outbox_oldest_message_age_seconds{outbox="webhooks"} 0"#,
        r#"outbox_unsent_message_age_seconds{outbox="webhooks"} 90"#,
        "countersign_ready 1",
    ] {
        assert!(shown.contains(line), "{line}: {shown}");
    }
}

#[tokio::test]
async fn health_command_says_whether_a_server_is_ready() {
    let server = crate::process::ServerProcess::start(&[]).await;
    let address = server.url.trim_start_matches("http://").trim_end_matches('/').to_owned();
    let check = || {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_server"));
        let output = command.env_clear().args(["health", "--listen", &address]).output().unwrap();
        (output.status.code(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
    };
    assert_eq!(check(), (Some(0), "ready\n".to_owned()));
    drop(server);
    let (status, text) = check();
    assert!(status == Some(1) && text.contains("No server answers on"), "{status:?} {text}");
}
