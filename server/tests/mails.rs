//! Sending email to a folder and to a local mock SMTP server.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use crate::site::{Site, config, site_with};
use axum::http::StatusCode;
use chrono::TimeDelta;
use governance::wire::directory::InvitationBody;
use server::mail::Mailer;
use server::workers::outbox;
use service::Caller;
use service::System;
use service::accounts::invitations;
use service::mail::{overview, test};
use service::outbox::{AccountMails, Mails};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

pub const MAIL_FROM: &str = "Countersign <countersign@example.com>";

async fn site_with_smtp_url(url: &str) -> (Site, Caller) {
    let site = site_with(&["--smtp-url", url, "--mail-from", MAIL_FROM]).await;
    let owner = site.owner().await;
    (site, owner)
}

async fn run_mail_outboxes(system: System, mailer: Mailer, shutdown: CancellationToken) {
    tokio::join!(
        outbox::run(AccountMails, mailer.clone(), system.clone(), shutdown.clone()),
        outbox::run(Mails::Urgent, mailer.clone(), system.clone(), shutdown.clone()),
        outbox::run(Mails::Ordinary, mailer, system, shutdown),
    );
}

/// Runs the mail workers until `done` returns true.
pub async fn send_until(site: &Site, mut done: impl AsyncFnMut() -> bool) {
    let mailer = Mailer::from_config(&site.state.config).unwrap().unwrap();
    let shutdown = CancellationToken::new();
    let worker = tokio::spawn(run_mail_outboxes(site.system.clone(), mailer, shutdown.clone()));
    let wait = async {
        while !done().await {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    timeout(Duration::from_secs(30), wait).await.expect("the condition wasn't met in time");
    shutdown.cancel();
    timeout(Duration::from_secs(30), worker).await.expect("the worker didn't stop in time").unwrap();
}

async fn has_sent_one_mail(site: &Site, owner: &Caller) -> bool {
    overview(&site.system, owner).await.unwrap().sent == 1
}

fn read_mails(folder: &Path) -> Vec<String> {
    let files = std::fs::read_dir(folder).unwrap().map(|file| file.unwrap().path());
    files.map(|path| std::fs::read_to_string(path).unwrap()).collect()
}

#[tokio::test]
async fn file_transport_writes_one_file_per_mail() {
    let folder = tempfile::tempdir().unwrap();
    let (site, owner) = site_with_smtp_url(&format!("file://{}/mails", folder.path().display())).await;
    test(&site.system, &owner).await.unwrap();
    send_until(&site, async || has_sent_one_mail(&site, &owner).await).await;
    let [mail] = &read_mails(&folder.path().join("mails"))[..] else { panic!("one") };
    for header in [
        "From: Countersign <countersign@example.com>\r\n",
        "To: Di <di@example.com>\r\n",
        "Subject: Test email from Countersign\r\n",
        "Auto-Submitted: auto-generated\r\n",
        "Date: Wed, 07 Jan 2026 12:00:00 +0000\r\n",
        "MIME-Version: 1.0\r\n",
    ] {
        assert!(mail.contains(header), "{header}{mail}");
    }
    assert!(mail.contains("@example.com>\r\n") && mail.contains("Message-ID: <"), "{mail}");
    assert!(mail.contains("multipart/alternative") && mail.contains("text/plain") && mail.contains("text/html"));
}

/// The commands and the message data that the mock server received.
type SmtpTranscript = Arc<Mutex<(Vec<String>, String)>>;

/// Starts a mock SMTP server that rejects the first `refused_greetings` greetings. It rejects the recipient `nobody@`
/// and hangs for `stalled@`.
async fn start_smtp_server(refused_greetings: usize) -> (String, SmtpTranscript) {
    let heard = SmtpTranscript::default();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("smtp://{}", listener.local_addr().unwrap());
    let hears = heard.clone();
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(handle_smtp_connection(stream, hears.clone(), refused_greetings));
        }
    });
    (url, heard)
}

async fn handle_smtp_connection(stream: TcpStream, transcript: SmtpTranscript, refused_greetings: usize) {
    let (read, mut write) = stream.into_split();
    let mut lines = BufReader::new(read).lines();
    let mut in_data = false;
    write.write_all(b"220 ready\r\n").await.unwrap();
    while let Ok(Some(line)) = lines.next_line().await {
        if in_data {
            if line == "." {
                in_data = false;
                write.write_all(b"250 taken\r\n").await.unwrap();
            } else {
                transcript.lock().unwrap().1.push_str(&format!("{line}\n"));
            }
            continue;
        }
        transcript.lock().unwrap().0.push(line.clone());
        let answer: &[u8] = match line.split([' ', ':']).next().unwrap() {
            "EHLO" if ehlo_names(&transcript).len() <= refused_greetings => {
                b"550 Access denied - Invalid HELO name\r\n"
            }
            "EHLO" => b"250-hello\r\n250 8BITMIME\r\n",
            "DATA" => {
                in_data = true;
                b"354 go on\r\n"
            }
            "RCPT" if line.contains("nobody@") => b"550 5.1.1 no such user\r\n",
            "RCPT" if line.contains("stalled@") => std::future::pending().await,
            "QUIT" => b"221 bye\r\n",
            _ => b"250 fine\r\n",
        };
        write.write_all(answer).await.unwrap();
    }
}

/// Returns the host names from the received `EHLO` commands.
fn ehlo_names(transcript: &SmtpTranscript) -> Vec<String> {
    transcript.lock().unwrap().0.iter().filter_map(|command| command.strip_prefix("EHLO ")).map(str::to_owned).collect()
}

#[tokio::test]
async fn ehlo_uses_the_public_host_unless_the_smtp_url_overrides_it() {
    let public = "https://countersign.example.org";
    for (public, path, name) in [
        (public, "", "countersign.example.org"),
        (public, "/mx.example.net", "mx.example.net"),
        ("http://127.0.0.1:3000", "", "example.com"),
    ] {
        let (url, heard) = start_smtp_server(0).await;
        let url = format!("{url}{path}");
        let site = site_with(&["--smtp-url", &url, "--mail-from", MAIL_FROM, "--public-url", public]).await;
        let owner = site.owner().await;
        test(&site.system, &owner).await.unwrap();
        send_until(&site, async || has_sent_one_mail(&site, &owner).await).await;
        assert_eq!(ehlo_names(&heard), [name]);
    }
}

#[tokio::test]
async fn mail_is_retried_after_a_refused_greeting() {
    let (url, heard) = start_smtp_server(1).await;
    let (site, owner) = site_with_smtp_url(&url).await;
    test(&site.system, &owner).await.unwrap();
    send_until(&site, async || !overview(&site.system, &owner).await.unwrap().failures.is_empty()).await;
    let failure = overview(&site.system, &owner).await.unwrap().failures.remove(0);
    assert!(!failure.given_up && failure.error.contains("Invalid HELO name"), "{failure:?}");
    site.clock.advance(TimeDelta::minutes(1));
    send_until(&site, async || has_sent_one_mail(&site, &owner).await).await;
    assert_eq!(ehlo_names(&heard).len(), 2);
}

#[tokio::test]
async fn mail_is_delivered_over_smtp() {
    let (url, heard) = start_smtp_server(0).await;
    let (site, owner) = site_with_smtp_url(&url).await;
    test(&site.system, &owner).await.unwrap();
    send_until(&site, async || has_sent_one_mail(&site, &owner).await).await;
    let (commands, mail) = heard.lock().unwrap().clone();
    let said = |start: &str| commands.iter().any(|command| command.starts_with(start));
    assert!(said("MAIL FROM:<countersign@example.com>") && said("RCPT TO:<di@example.com>"), "{commands:?}");
    assert!(mail.contains("Subject: Test email from Countersign"), "{mail}");
}

#[tokio::test]
async fn permanent_smtp_error_is_final_but_connection_error_is_retried() {
    let (url, _) = start_smtp_server(0).await;
    let (site, owner) = site_with_smtp_url(&url).await;
    let system = &site.system;
    let nobody = site.join(&owner, "nobody@example.com").await;
    let promote = governance::wire::directory::MemberBody {
        org_roles: Some(vec!["owner".into()]),
        ..governance::wire::directory::MemberBody::default()
    };
    service::directory::members::update(system, &owner, nobody.member, promote, None).await.unwrap();
    test(system, &nobody).await.unwrap();
    let failed = async || !overview(system, &owner).await.unwrap().failures.is_empty();
    send_until(&site, failed).await;
    let failure = overview(system, &owner).await.unwrap().failures.remove(0);
    assert!(failure.given_up && failure.error.contains("no such user"), "{failure:?}");

    let closed = TcpListener::bind("127.0.0.1:0").await.unwrap().local_addr().unwrap();
    let (site, owner) = self::site_with_smtp_url(&format!("smtp://{closed}")).await;
    test(&site.system, &owner).await.unwrap();
    send_until(&site, async || !overview(&site.system, &owner).await.unwrap().failures.is_empty()).await;
    let failure = overview(&site.system, &owner).await.unwrap().failures.remove(0);
    assert!(!failure.given_up && failure.error.to_lowercase().contains("refused"), "{failure:?}");
}

#[tokio::test]
async fn a_stalled_recipient_delays_no_other_mail() {
    let (url, heard) = start_smtp_server(0).await;
    let (site, owner) = site_with_smtp_url(&url).await;
    let mailer = Mailer::from_config(&site.state.config).unwrap().unwrap();
    let worker = tokio::spawn(run_mail_outboxes(site.system.clone(), mailer, CancellationToken::new()));
    let until = async |done: &dyn Fn() -> bool| {
        while !done() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    let invite = async |email: String| {
        let body = InvitationBody { email, ..InvitationBody::default() };
        invitations::create(&site.system, &owner, body, None).await.unwrap();
    };
    // Queue more mails than the worker sends concurrently.
    for number in 0..5 {
        invite(format!("{number}.stalled@example.com")).await;
    }
    let is_stalled = || heard.lock().unwrap().0.iter().any(|command| command.contains("stalled@"));
    timeout(Duration::from_secs(20), until(&is_stalled)).await.expect("no mail stalled in time");
    invite("bo@example.com".into()).await;
    test(&site.system, &owner).await.unwrap();
    let both_arrived = || ["bo@example.com", "Test email"].iter().all(|text| heard.lock().unwrap().1.contains(text));
    // A stalled connection times out after 30 seconds.
    timeout(Duration::from_secs(25), until(&both_arrived)).await.expect("the other mails didn't arrive in time");
    worker.abort();
}

#[tokio::test]
async fn invalid_smtp_settings_are_reported_without_the_password() {
    let says = |flags: &[&str]| Mailer::from_config(&config(flags)).unwrap_err().to_string();
    assert!(says(&["--smtp-url", "smtp://mail.example.com"]).contains("needs COUNTERSIGN_MAIL_FROM"));
    assert!(says(&["--mail-from", MAIL_FROM]).contains("needs COUNTERSIGN_SMTP_URL"));
    assert!(
        says(&["--smtp-url", "smtp://mail.example.com", "--mail-from", "no address"]).contains("must be an address")
    );
    for url in ["http://me:hunter2@mail.example.com", "smtps//me:hunter2@mail.example.com", "file://mails"] {
        let says = says(&["--smtp-url", url, "--mail-from", MAIL_FROM]);
        assert!(says.starts_with("COUNTERSIGN_SMTP_URL must be ") && !says.contains("hunter2"), "{says}");
    }
    assert!(Mailer::from_config(&config(&[])).unwrap().is_none());
    let fine = ["smtps://me%40example.com:hunter2@mail.example.com", "smtp://mail.example.com:587?tls=required"];
    for url in fine {
        let mailer = Mailer::from_config(&config(&["--smtp-url", url, "--mail-from", MAIL_FROM])).unwrap().unwrap();
        assert!(!format!("{mailer:?}").contains("hunter2"));
    }
}

#[tokio::test]
async fn smtp_password_can_be_read_from_a_file() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("password");
    std::fs::write(&file, "hunter2\n").unwrap();
    let of = |url: &str, file: &Path| {
        let file = file.display().to_string();
        Mailer::from_config(&config(&["--smtp-url", url, "--mail-from", MAIL_FROM, "--smtp-password-file", &file]))
    };
    assert!(of("smtps://me@mail.example.com", &file).unwrap().is_some());
    assert!(of("smtps://mail.example.com", &file).unwrap_err().to_string().contains("needs a user"));
    let missing = of("smtps://me@mail.example.com", &folder.path().join("none")).unwrap_err().to_string();
    assert!(missing.starts_with("can't read the mail password from "), "{missing}");
}

#[tokio::test]
async fn email_forms_require_permission_to_manage_the_organization() {
    let folder = tempfile::tempdir().unwrap();
    let (site, owner) = site_with_smtp_url(&format!("file://{}", folder.path().display())).await;
    site.join(&owner, "bo@example.com").await;
    let (nobody, bo, di) =
        (site.browser(), site.signed_in("bo@example.com").await, site.signed_in("di@example.com").await);
    for path in ["/forms/email/test", "/forms/email/retry"] {
        nobody.post(path).form(&[("x", "y")]).await.assert_status(StatusCode::UNAUTHORIZED);
        bo.post(path).form(&[("x", "y")]).await.assert_status(StatusCode::FORBIDDEN);
        assert!(di.post(path).form(&[("x", "y")]).await.status_code().is_success(), "{path}");
    }
    assert_eq!(overview(&site.system, &owner).await.unwrap().waiting, 1);
}
