//! Tests of account emails.

use super::BASE;
use governance::samples::noon;
use governance::visible::deceiving;
use messages::mail::{AccountNews, Letter, account_letter};
use std::net::Ipv4Addr;

fn written(news: &AccountNews) -> Letter {
    account_letter(news, BASE)
}

/// Returns one account notification of each kind, with `text` in every user-supplied field.
fn all(text: &str) -> Vec<AccountNews> {
    let url = || format!("{BASE}/login/reset-password/abc");
    vec![
        AccountNews::PasswordReset { url: url() },
        AccountNews::NoPassword { provider: text.into() },
        AccountNews::PasswordChanged,
        AccountNews::VerifyAddress { url: url() },
        AccountNews::AddressTaken,
        AccountNews::AddressChanged { to: text.into() },
        AccountNews::NewLogin { browser: text.into(), address: Ipv4Addr::LOCALHOST.into(), at: noon() },
        AccountNews::ProviderLinked { provider: text.into(), at: noon() },
        AccountNews::SecondFactor { title: text.into(), did: text.into(), at: noon() },
        AccountNews::Invitation { organization: text.into(), by: Some(text.into()), url: url() },
        AccountNews::Invitation { organization: text.into(), by: None, url: url() },
    ]
}

#[test]
fn a_link_for_a_new_password_says_how_long_it_works_and_that_nothing_happens_without_it() {
    let letter = written(&AccountNews::PasswordReset { url: format!("{BASE}/login/reset-password/abc") });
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
fn a_new_login_is_told_with_its_browser_and_address_and_can_be_turned_off() {
    let news = AccountNews::NewLogin {
        browser: "Firefox on Linux".into(),
        address: Ipv4Addr::new(203, 0, 113, 9).into(),
        at: noon(),
    };
    let Letter { text, unsubscribe, .. } = written(&news);
    assert!(text.starts_with("New login with Firefox on Linux\n"), "{text}");
    assert!(text.contains("\nIP address: 203.0.113.9\n"), "{text}");
    assert!(text.contains(&format!("See where you're logged in: {BASE}/account#sessions\n")), "{text}");
    assert_eq!(unsubscribe, Some(format!("{BASE}/account#new-logins")));
    assert_eq!(written(&AccountNews::PasswordChanged).unsubscribe, None);
}

#[test]
fn a_change_of_a_second_factor_says_what_to_do_and_cannot_be_turned_off() {
    let news = AccountNews::SecondFactor {
        title: "Second factor added".into(),
        did: "added the passkey Laptop".into(),
        at: noon(),
    };
    let Letter { subject, text, unsubscribe, .. } = written(&news);
    assert_eq!((subject.as_str(), unsubscribe), ("Second factor added in Countersign", None));
    assert!(text.starts_with("Second factor added\n\nSomeone added the passkey Laptop.\n"), "{text}");
    assert!(text.contains("Wasn't you?") && text.contains(&format!("{BASE}/account#second-factor")), "{text}");
}

#[test]
fn an_invitation_names_who_invites_to_what() {
    let news = AccountNews::Invitation {
        organization: "Northwind".into(),
        by: Some("Ana".into()),
        url: format!("{BASE}/invitations/abc"),
    };
    let Letter { subject, text, .. } = written(&news);
    assert_eq!(subject, "Join Northwind on Countersign");
    assert!(text.starts_with("Join Northwind\n\nAna invited you.\n\nAccept invitation: "), "{text}");
    assert!(text.contains("\nNorthwind on Countersign. The link works once, within 7 days."), "{text}");
}

#[test]
fn no_letter_loads_anything_or_lets_somebody_slip_something_in() {
    let evil = "<b>x</b>\r\nBcc: all@example.com\u{202e}";
    for news in all(evil) {
        let Letter { subject, text, html, .. } = written(&news);
        assert!(!subject.chars().any(char::is_control), "{subject:?}");
        for loads in ["<img", "<link", "<script", "url(", "src=", "@import", "<form", "<b>"] {
            assert!(!html.contains(loads), "{loads}: {html}");
        }
        for url in html.split("href=\"").skip(1).map(|part| part.split('"').next().unwrap()) {
            assert!(url.starts_with(BASE), "{url}");
        }
        assert!([&subject, &text, &html].iter().all(|part| deceiving(part).is_empty()), "{text}");
    }
}
