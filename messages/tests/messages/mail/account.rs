//! Tests of account emails.

use super::BASE_URL;
use governance::samples::noon;
use governance::support::visible::find_deceptive;
use messages::mail::{AccountEmail, RenderedEmail, render_account_email};
use std::net::Ipv4Addr;

fn render(email: &AccountEmail) -> RenderedEmail {
    render_account_email(email, BASE_URL)
}

/// Returns one account notification of each kind, with `text` in every user-supplied field.
fn account_emails(text: &str) -> Vec<AccountEmail> {
    let url = || format!("{BASE_URL}/login/reset-password/abc");
    vec![
        AccountEmail::PasswordReset { url: url() },
        AccountEmail::NoPassword { provider: text.into() },
        AccountEmail::PasswordChanged,
        AccountEmail::VerifyAddress { url: url() },
        AccountEmail::AddressTaken,
        AccountEmail::AddressChanged { to: text.into() },
        AccountEmail::NewLogin { browser: text.into(), address: Ipv4Addr::LOCALHOST.into(), at: noon() },
        AccountEmail::ProviderLinked { provider: text.into(), at: noon() },
        AccountEmail::SecondFactor { title: text.into(), activity: text.into(), at: noon() },
        AccountEmail::Invitation { organization: text.into(), inviter: Some(text.into()), url: url() },
        AccountEmail::Invitation { organization: text.into(), inviter: None, url: url() },
    ]
}

#[test]
fn password_reset_email_states_the_link_expiry_and_that_it_can_be_ignored() {
    let letter = render(&AccountEmail::PasswordReset { url: format!("{BASE_URL}/login/reset-password/abc") });
    assert_eq!(letter.subject, "Reset your Countersign password");
    let text = "\
Reset your password

Choose a new password with this link. It works once, within an hour.

Choose new password: https://cs.example.com/login/reset-password/abc

-- \n\
Countersign. You get this because someone entered your email address on the login page. If it wasn't you, ignore this \
email: your password stays the same.
";
    assert_eq!(letter.text, text);
    assert!(letter.html.contains(r#"href="https://cs.example.com/login/reset-password/abc""#), "{}", letter.html);
}

#[test]
fn new_login_email_shows_browser_and_ip_and_can_be_turned_off() {
    let email = AccountEmail::NewLogin {
        browser: "Firefox on Linux".into(),
        address: Ipv4Addr::new(203, 0, 113, 9).into(),
        at: noon(),
    };
    let RenderedEmail { text, unsubscribe, .. } = render(&email);
    assert!(text.starts_with("New login with Firefox on Linux\n"), "{text}");
    assert!(text.contains("\nIP address: 203.0.113.9\n"), "{text}");
    assert!(text.contains(&format!("See where you're logged in: {BASE_URL}/account#sessions\n")), "{text}");
    assert_eq!(unsubscribe, Some(format!("{BASE_URL}/account#new-logins")));
    assert_eq!(render(&AccountEmail::PasswordChanged).unsubscribe, None);
}

#[test]
fn second_factor_email_gives_advice_and_cannot_be_turned_off() {
    let email = AccountEmail::SecondFactor {
        title: "Second factor added".into(),
        activity: "added the passkey Laptop".into(),
        at: noon(),
    };
    let RenderedEmail { subject, text, unsubscribe, .. } = render(&email);
    assert_eq!((subject.as_str(), unsubscribe), ("Second factor added in Countersign", None));
    assert!(text.starts_with("Second factor added\n\nSomeone added the passkey Laptop.\n"), "{text}");
    assert!(text.contains("Wasn't you?") && text.contains(&format!("{BASE_URL}/account#second-factor")), "{text}");
}

#[test]
fn invitation_names_the_inviter_and_the_organization() {
    let email = AccountEmail::Invitation {
        organization: "Northwind".into(),
        inviter: Some("Ana".into()),
        url: format!("{BASE_URL}/invitations/abc"),
    };
    let RenderedEmail { subject, text, .. } = render(&email);
    assert_eq!(subject, "Join Northwind on Countersign");
    assert!(text.starts_with("Join Northwind\n\nAna invited you.\n\nAccept invitation: "), "{text}");
    assert!(text.contains("\nNorthwind on Countersign. The link works once, within 7 days."), "{text}");
}

#[test]
fn account_emails_load_nothing_external_and_resist_injection() {
    let evil = "<b>x</b>\r\nBcc: all@example.com\u{202e}";
    for email in account_emails(evil) {
        let RenderedEmail { subject, text, html, .. } = render(&email);
        assert!(!subject.chars().any(char::is_control), "{subject:?}");
        for loads in ["<img", "<link", "<script", "url(", "src=", "@import", "<form", "<b>"] {
            assert!(!html.contains(loads), "{loads}: {html}");
        }
        for url in html.split("href=\"").skip(1).map(|part| part.split('"').next().unwrap()) {
            assert!(url.starts_with(BASE_URL), "{url}");
        }
        assert!([&subject, &text, &html].iter().all(|part| find_deceptive(part).is_empty()), "{text}");
    }
}
