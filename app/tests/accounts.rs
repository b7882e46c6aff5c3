//! Rendering tests for the account page.

use crate::html::html;
use app::components::accounts::{SessionLine, SessionsCard};
use app::moment::Moment;
use governance::samples::noon;
use leptos::prelude::*;

fn card(others: usize) -> String {
    let session = |key: usize| SessionLine {
        key: format!("key-{key}"),
        current: key == 0,
        browser: "Firefox on Linux".into(),
        address: "203.0.113.9".into(),
        began: noon(),
        seen: noon(),
    };
    let sessions: Vec<_> = (0..=others).map(session).collect();
    let moment = Moment { now: noon(), zone: governance::zone::Tz::UTC };
    html(|| view! { <SessionsCard sessions moment /> })
}

#[test]
fn other_sessions_can_be_ended_and_this_one_logs_out() {
    let card = card(2);
    assert_eq!(card.matches("This browser").count(), 1, "{card}");
    assert_eq!(card.matches(r#"action="/logout""#).count(), 1, "{card}");
    assert_eq!(card.matches(r#"action="/forms/accounts/end-session""#).count(), 2, "{card}");
    assert!(card.contains(r#"value="key-1""#) && !card.contains("key-0"), "{card}");
}

#[test]
fn who_is_logged_in_here_alone_has_nothing_else_to_end() {
    assert!(card(1).contains("Log out all others"));
    assert!(!card(0).contains("Log out all others"));
}
