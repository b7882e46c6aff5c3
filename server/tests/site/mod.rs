//! A per-test installation with an in-process router. Runs on SQLite, or on PostgreSQL if `TEST_DATABASE_URL` is set.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

#[path = "../../../service/tests/identity/factors/passkey.rs"]
pub mod passkey;

pub use crate::world::{codes, database};

use std::sync::Arc;

use axum::http::{HeaderValue, StatusCode, header};
use axum_test::{TestResponse, TestServer};
use clap::Parser;
use database::Database;
use governance::wire::accounts::SetupBody;
use governance::wire::directory::{AcceptBody, InvitationBody};
use serde_json::json;
use server::config::{Cli, Config};
use server::mail::Mailer;
use server::router::router;
use server::single_sign_on::SignOnProviders;
use server::state::AppState;
use service::accounts::password::Hashing;
use service::accounts::{invitations, login, setup};
use service::clock::ManualClock;
use service::secrets::SecretKeys;
use service::store::Store;
use service::store::identity::logins;
use service::{Caller, System};
use tempfile::TempDir;

/// The password of every test user.
pub const PASSWORD: &str = "correct horse";

/// A test installation with a manually advanced clock.
pub struct Site {
    pub state: AppState,
    pub system: System,
    pub clock: ManualClock,
    /// A temporary folder for the test's files.
    pub folder: TempDir,
    /// Declared last, because dropping it deletes the database.
    _database: Database,
}

pub fn config(flags: &[&str]) -> Config {
    Cli::parse_from(["server"].iter().chain(flags)).config
}

/// Creates an empty installation with these flags.
pub async fn site_with(flags: &[&str]) -> Site {
    site_with_database(Database::create().await, flags).await
}

/// Creates an installation on an existing database.
pub async fn site_with_database(database: Database, flags: &[&str]) -> Site {
    let mut config = config(flags);
    config.database_url.clone_from(&database.url);
    let keys = config.secrets_key_file.as_ref().map(|file| std::fs::read_to_string(file).unwrap());
    let keys = keys.map(|text| SecretKeys::parse(&text.into()).unwrap()).unwrap_or_default();
    let store = Store::connect(&config.database_url).await.unwrap().with_secret_keys(keys);
    let clock = ManualClock::at(governance::samples::noon());
    let system = System::new(store, Arc::new(clock.clone()), &config.public_url()).with_hashing(Hashing::for_tests());
    let mut system = system.with_egress(config.webhook_networks.clone());
    if let Some(mailing) = Mailer::from_config(&config).unwrap() {
        system = system.with_mail(&mailing.from.to_string());
    }
    if let Some(issuer) = server::commands::load_issuer(&config).unwrap() {
        system = system.with_issuer(issuer);
    }
    if config.single_sign_on.disable_passwords {
        system = system.without_passwords();
    }
    let sign_on = SignOnProviders::from_config(&config).unwrap();
    let system = sign_on.register_with(system);
    let folder = TempDir::new().unwrap();
    let state = AppState::new(config, system.clone()).with_sign_on(sign_on);
    Site { state, system, clock, folder, _database: database }
}

/// Creates an empty installation with default settings.
pub async fn site() -> Site {
    site_with(&[]).await
}

impl Site {
    /// Returns a new client with its own cookie jar.
    pub fn browser(&self) -> TestServer {
        TestServer::builder().save_cookies().build(router(self.state.clone()))
    }

    /// Closes the installation, so that its database can be copied.
    pub async fn into_database(self) -> Database {
        self.system.store.close().await.unwrap();
        self._database
    }

    /// Completes setup with Di as the owner of "Acme".
    pub async fn owner(&self) -> Caller {
        let url = setup::link(&self.system).await.unwrap();
        let body = SetupBody {
            organization: "Acme".into(),
            name: "Di".into(),
            email: "di@example.com".into(),
            password: PASSWORD.into(),
            timezone: None,
        };
        let signed_in = setup::complete(&self.system, secret(&url), body).await.unwrap();
        login::caller(&self.system, signed_in.login, None).await.unwrap()
    }

    /// Marks a login's email address as verified.
    pub async fn verify(&self, email: &str) {
        let tx = self.system.store.write().await.unwrap();
        let login = logins::by_email(&tx, email).await.unwrap().unwrap();
        logins::mark_verified(&tx, login.id, self.system.now()).await.unwrap();
        tx.commit().await.unwrap();
    }

    /// Adds a member named Bo through an invitation.
    pub async fn join(&self, owner: &Caller, email: &str) -> Caller {
        let body = InvitationBody { email: email.into(), org_roles: vec!["member".into()], teams: Vec::new() };
        let invited = invitations::create(&self.system, owner, body, None).await.unwrap();
        let body = AcceptBody { name: "Bo".into(), password: PASSWORD.into() };
        let signed_in = invitations::accept(&self.system, secret(&invited.url), body).await.unwrap();
        login::caller(&self.system, signed_in.login, Some(signed_in.organization)).await.unwrap()
    }

    /// Returns a new client that is signed in with this email address.
    pub async fn signed_in(&self, email: &str) -> TestServer {
        let browser = self.browser();
        sign_in(&browser, email, PASSWORD).await.assert_status(StatusCode::CREATED);
        browser
    }

    /// Expires and deletes all sessions by advancing the clock 30 days. Returns how many were deleted.
    pub async fn purge_sessions(&self) -> u64 {
        self.clock.advance(chrono::TimeDelta::days(30));
        service::accounts::sessions::delete_expired(&self.system).await.unwrap()
    }
}

pub async fn sign_in(browser: &TestServer, email: &str, password: &str) -> TestResponse {
    browser.post("/api/v1/session").json(&json!({ "email": email, "password": password })).await
}

/// Returns the name of the organization that the browser is signed in to, if any.
pub async fn current_organization(browser: &TestServer) -> Option<String> {
    let answer = browser.get("/api/v1/session").await;
    if answer.status_code() == StatusCode::UNAUTHORIZED {
        return None;
    }
    answer.assert_status_ok();
    Some(answer.json::<serde_json::Value>()["organization"]["name"].as_str().unwrap().to_owned())
}

/// Returns the response's `Set-Cookie` value for the session.
pub fn session_cookie(response: &TestResponse) -> Option<String> {
    let cookies = response.headers().get_all(header::SET_COOKIE).iter();
    cookies.filter_map(|cookie| cookie.to_str().ok()).find(|cookie| cookie.contains("countersign=")).map(str::to_owned)
}

/// Converts text to a header value.
pub fn value(text: &str) -> HeaderValue {
    HeaderValue::from_str(text).unwrap()
}

/// Returns the secret at the end of a one-time link.
pub fn secret(url: &str) -> &str {
    url.rsplit('/').next().unwrap()
}
