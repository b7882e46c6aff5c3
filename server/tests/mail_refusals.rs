//! The refusals of a mail server that end an email, and those that raise the alert for unsent emails.

use axum_test::TestServer;
use chrono::TimeDelta;
use server::mail::Mailer;
use service::mail::{overview, test};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use crate::mails::{MAIL_FROM, send_until};
use crate::site::{config, site_with};

/// Starts a mail server for one connection, which gives `answer` to the line that starts with `command`. Returns its URL.
async fn start_server(command: &'static str, answer: &'static str) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("smtp://{}", listener.local_addr().unwrap());
    tokio::spawn(async move {
        let (read, mut write) = listener.accept().await.unwrap().0.into_split();
        let mut lines = BufReader::new(read).lines();
        let mut is_in_data = false;
        write.write_all(b"220 ready\r\n").await.unwrap();
        while let Ok(Some(line)) = lines.next_line().await {
            let answer = match line.as_str() {
                _ if is_in_data && line != "." => continue,
                _ if line.starts_with(command) => answer,
                "DATA" => "354 go on",
                // Refuses what a server with SMTPUTF8 would refuse.
                _ if line.starts_with("MAIL") && !line.is_ascii() && !line.contains("SMTPUTF8") => {
                    "553 5.6.7 not ASCII"
                }
                _ => "250 fine",
            };
            is_in_data = answer.starts_with("354");
            write.write_all(format!("{answer}\r\n").as_bytes()).await.unwrap();
        }
    });
    url
}

#[tokio::test]
async fn an_email_is_given_up_only_for_its_recipient_or_its_size() {
    for (command, answer, is_given_up) in [
        ("MAIL", "550 5.7.0 Mail relay denied", false),
        ("MAIL", "550 Unknown sender", false),
        ("RCPT", "554 5.7.1 Relay access denied", false),
        ("RCPT", "550 relay not permitted", false),
        ("DATA", "550 Not today", false),
        (".", "554 Message rejected: Sending paused for this account", false),
        ("RCPT", "550 5.1.1 No such user", true),
        (".", "552 5.3.4 Too large", true),
    ] {
        let url = start_server(command, answer).await;
        let site = site_with(&["--smtp-url", &url, "--mail-from", MAIL_FROM]).await;
        let owner = site.owner().await;
        test(&site.system, &owner).await.unwrap();
        let failures = async || overview(&site.system, &owner).await.unwrap().failures;
        send_until(&site, async || !failures().await.is_empty()).await;
        let failure = failures().await.remove(0);
        assert!(failure.error.ends_with(&answer[4..]), "{failure:?}");
        assert_eq!(failure.given_up, is_given_up, "{answer}");

        // The alert in docs/prometheus fires above 600 seconds.
        site.clock.advance(TimeDelta::minutes(11));
        let metrics = TestServer::new(server::metrics::router(site.state.metrics.clone()));
        let metrics = metrics.get("/metrics").await.text();
        let is_alerting = metrics.contains(r#"outbox_unsent_message_age_seconds{outbox="mails"} 660"#);
        assert_eq!(is_alerting, !is_given_up, "{answer}");
    }
}

#[tokio::test]
async fn an_address_that_is_not_ascii_needs_a_server_that_takes_it() {
    for (greeting, error) in [
        ("250-hello\r\n250-8BITMIME\r\n250 SMTPUTF8", None),
        ("250 hello", Some("the mail server takes only addresses in ASCII")),
    ] {
        let url = start_server("EHLO", greeting).await;
        let settings = config(&["--smtp-url", &url, "--mail-from", "größe@example.com"]);
        let mailer = Mailer::from_config(&settings).unwrap().unwrap();
        let message = lettre::Message::builder().from(mailer.from).to("di@example.com".parse().unwrap());
        let outcome = mailer.transport.send(uuid::Uuid::nil(), message.body("Hello".to_owned()).unwrap()).await;
        assert_eq!(outcome.error(), error);
    }
}
