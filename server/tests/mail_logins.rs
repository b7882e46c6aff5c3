//! Logins with OAuth and limits of the sender, against mocks of a token endpoint and a mail server.

use std::sync::{Arc, Mutex, MutexGuard};

use crate::mails::{MAIL_FROM, send_until};
use crate::site::{Site, config, site_with};
use axum::http::StatusCode;
use axum::{Json, Router, routing};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use chrono::TimeDelta;
use serde_json::json;
use server::mail::Mailer;
use service::Caller;
use service::mail::{overview, test};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

const SECRET: &str = "made-up-secret";

#[derive(Default)]
struct Vendor {
    token_seconds: u32,
    is_secret_expired: bool,
    is_over_quota: bool,
    /// The number of tokens so far. Only the last is valid, unless it's revoked.
    tokens: usize,
    is_token_revoked: bool,
    logins: Vec<String>,
    mails: usize,
}

struct Scene {
    vendor: Arc<Mutex<Vendor>>,
    site: Site,
    owner: Caller,
}

async fn serve_smtp(stream: TcpStream, vendor: Arc<Mutex<Vendor>>) {
    let (read, mut write) = stream.into_split();
    let mut lines = BufReader::new(read).lines();
    let mut is_in_data = false;
    write.write_all(b"220 ready\r\n").await.unwrap();
    while let Ok(Some(line)) = lines.next_line().await {
        let answer = {
            let mut vendor = vendor.lock().unwrap();
            match line.split(' ').next().unwrap() {
                "." if is_in_data && vendor.is_over_quota => "550 5.4.5 Daily user sending limit exceeded",
                "." if is_in_data => {
                    vendor.mails += 1;
                    "250 taken"
                }
                _ if is_in_data => continue,
                "EHLO" => "250-hello\r\n250 AUTH XOAUTH2",
                "AUTH" => {
                    let login = String::from_utf8(STANDARD.decode(line.rsplit(' ').next().unwrap()).unwrap()).unwrap();
                    let expected = format!("user=me@example.com\u{1}auth=Bearer token-{}\u{1}\u{1}", vendor.tokens);
                    let is_valid = login == expected && !vendor.is_token_revoked;
                    vendor.logins.push(login);
                    if is_valid { "235 welcome" } else { "535 5.7.3 Authentication unsuccessful" }
                }
                "DATA" => "354 go on",
                _ => "250 fine",
            }
        };
        is_in_data = answer.starts_with("354");
        write.write_all(format!("{answer}\r\n").as_bytes()).await.unwrap();
    }
}

impl Scene {
    async fn new(has_oauth: bool) -> Self {
        let vendor = Arc::new(Mutex::new(Vendor { token_seconds: 3600, ..Vendor::default() }));
        let smtp = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let smtp_url = format!("smtp://me%40example.com:{SECRET}@{}?tls=none", smtp.local_addr().unwrap());
        let shared = vendor.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = smtp.accept().await {
                tokio::spawn(serve_smtp(stream, shared.clone()));
            }
        });
        let shared = vendor.clone();
        let issue = async move |form: String| {
            let scope = "scope=https%3A%2F%2Foutlook.office365.com%2F.default";
            assert_eq!(form, format!("grant_type=client_credentials&client_id=app&client_secret={SECRET}&{scope}"));
            let mut vendor = shared.lock().unwrap();
            if vendor.is_secret_expired {
                return (
                    StatusCode::UNAUTHORIZED,
                    Json(json!({ "error": "invalid_client", "error_description": "The keys are expired" })),
                );
            }
            vendor.tokens += 1;
            vendor.is_token_revoked = false;
            (
                StatusCode::OK,
                Json(json!({ "access_token": format!("token-{}", vendor.tokens), "expires_in": vendor.token_seconds })),
            )
        };
        let http = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let token_url = format!("http://{}/token", http.local_addr().unwrap());
        let handler = move |form: String| {
            let issue = issue.clone();
            async move { issue(form).await }
        };
        tokio::spawn(async move { axum::serve(http, Router::new().route("/token", routing::post(handler))).await });
        let flags = [
            "--smtp-url",
            &smtp_url,
            "--mail-from",
            MAIL_FROM,
            "--smtp-token-url",
            &token_url,
            "--smtp-client-id",
            "app",
        ];
        let site = site_with(&flags[..if has_oauth { 8 } else { 4 }]).await;
        let owner = site.owner().await;
        Self { vendor, site, owner }
    }

    fn vendor(&self) -> MutexGuard<'_, Vendor> {
        self.vendor.lock().unwrap()
    }

    /// Queues an email, and returns the error of its first attempt.
    async fn fail(&self) -> String {
        let Self { site, owner, .. } = self;
        test(&site.system, owner).await.unwrap();
        send_until(site, async || !overview(&site.system, owner).await.unwrap().failures.is_empty()).await;
        let failure = overview(&site.system, owner).await.unwrap().failures.remove(0);
        assert!(!failure.given_up, "{failure:?}");
        failure.error
    }

    async fn expect_one_mail_later(&self) {
        let Self { site, owner, .. } = self;
        site.clock.advance(TimeDelta::hours(2));
        send_until(site, async || overview(&site.system, owner).await.unwrap().sent == 1).await;
        assert_eq!(self.vendor().mails, 1);
        assert!(!self.vendor().logins.concat().contains(SECRET));
    }
}

#[tokio::test]
async fn token_is_kept_until_it_expires_or_is_refused() {
    let scene = Scene::new(true).await;
    let mailer = Mailer::from_config(&scene.site.state.config).unwrap().unwrap();
    assert!(!format!("{mailer:?}").contains(SECRET));
    let send = async || {
        let message =
            lettre::Message::builder().from(mailer.from.clone()).to(mailer.from.clone()).body(String::new()).unwrap();
        mailer.transport.send(uuid::Uuid::nil(), message).await;
        let vendor = scene.vendor();
        (vendor.tokens, vendor.mails)
    };
    assert_eq!([send().await, send().await], [(1, 1), (1, 2)]);
    scene.vendor().is_token_revoked = true;
    scene.vendor().token_seconds = 60;
    assert_eq!([send().await, send().await, send().await], [(1, 2), (2, 3), (3, 4)]);
}

#[tokio::test]
async fn expired_secret_is_shown_and_loses_no_mail() {
    let scene = Scene::new(true).await;
    scene.vendor().is_secret_expired = true;
    let error = scene.fail().await;
    assert!(error.contains("answered 401 without a token: The keys are expired"), "{error}");
    scene.vendor().is_secret_expired = false;
    scene.expect_one_mail_later().await;
}

#[tokio::test]
async fn mail_is_sent_once_when_a_quota_ends() {
    let scene = Scene::new(true).await;
    scene.vendor().is_over_quota = true;
    assert!(scene.fail().await.contains("Daily user sending limit"));
    // The alert in docs/prometheus fires on this age.
    scene.site.clock.advance(TimeDelta::minutes(11));
    let metrics = axum_test::TestServer::new(server::metrics::router(scene.site.state.metrics.clone()));
    metrics.get("/metrics").await.assert_text_contains(r#"outbox_unsent_message_age_seconds{outbox="mails"} 660"#);
    scene.vendor().is_over_quota = false;
    scene.expect_one_mail_later().await;
}

#[tokio::test]
async fn server_that_takes_only_oauth_leads_to_the_manual() {
    let error = Scene::new(false).await.fail().await;
    assert!(error.contains("takes no password") && error.ends_with("/docs/email#microsoft-365-and-google"), "{error}");
}

#[test]
fn incomplete_oauth_stops_the_start() {
    let says = |user: &str, flags: &[&str]| {
        let url = format!("smtps://{user}@mail.example.com");
        let all = [&["--smtp-url", &url, "--mail-from", MAIL_FROM], flags].concat();
        Mailer::from_config(&config(&all)).unwrap_err().to_string()
    };
    let with_url = |url| ["--smtp-client-id", "app", "--smtp-token-url", url];
    assert!(says("me:secret", &["--smtp-client-id", "app"]).starts_with("COUNTERSIGN_SMTP_TOKEN_URL is missing"));
    assert!(says("me:secret", &with_url("http://login.example.com/token")).contains("starts with https://"));
    assert!(says("me", &with_url("https://login.example.com/token")).contains("the client's secret"));
}
