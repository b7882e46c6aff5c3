//! A mistake in the settings stops an upgrade before it migrates, so that the earlier release goes on serving.

use std::net::TcpListener;

use clap::Parser;
use server::commands::{self, CommandError};
use server::config::Cli;

use super::data::{RELEASES, load_release};
use crate::site::database::Database;

const MAIL: &str = "--smtp-url smtps://me:secret@127.0.0.1 --mail-from countersign@example.com";

async fn run(database: &Database, line: &str) -> Result<(), CommandError> {
    let start = ["server", "--database-url", &database.url, "--listen", "127.0.0.1:0", "--secrets-key=none"];
    commands::run(Cli::parse_from(start.into_iter().chain(line.split(' ')))).await
}

#[tokio::test]
async fn wrong_settings_leave_the_database_unmigrated() {
    let (database, _) = load_release(&RELEASES[5]).await;
    let released = migration::applied_count(&database.url).await.unwrap();
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let mistakes = [
        (format!("{MAIL} --smtp-client-id app"), "COUNTERSIGN_SMTP_TOKEN_URL is missing"),
        (format!("{MAIL} --smtp-token-url https://127.0.0.1/token"), "COUNTERSIGN_SMTP_CLIENT_ID is missing"),
        (format!("{MAIL} --smtp-password-file /nowhere/password"), "/nowhere/password"),
        ("--oidc-issuer https://127.0.0.1".to_owned(), "COUNTERSIGN_OIDC_CLIENT_ID"),
        ("--disable-passwords".to_owned(), "COUNTERSIGN_DISABLE_PASSWORDS"),
        ("--webhook-proxy ://".to_owned(), "COUNTERSIGN_WEBHOOK_PROXY"),
        ("--issuer-key-file /nowhere/key".to_owned(), "COUNTERSIGN_ISSUER_KEY_FILE"),
        ("--secrets-key-file /nowhere/key".to_owned(), "COUNTERSIGN_SECRETS_KEY_FILE"),
    ];
    for (flags, expected) in mistakes {
        for command in ["migrate", "serve"] {
            let error = run(&database, &format!("{command} {flags}")).await.unwrap_err().to_string();
            assert!(error.contains(expected), "{command} {flags}: {error}");
        }
    }
    let address = taken.local_addr().unwrap().to_string();
    let error = run(&database, &format!("serve --metrics-listen {address}")).await.unwrap_err().to_string();
    assert!(error.contains(&address), "{error}");
    assert_eq!(migration::applied_count(&database.url).await.unwrap(), released);

    // The earlier server still has its addresses while `migrate` runs.
    run(&database, &format!("migrate --metrics-listen {address}")).await.unwrap();
    assert!(!migration::is_outdated(&database.url).await.unwrap());
}
