//! Rendering tests for the account page.

use crate::html::html;
use app::components::accounts::{LoginSessionRow, SessionsCard};
use app::moment::Moment;
use governance::samples::noon;
use leptos::prelude::*;

fn render_sessions_card(other_sessions: usize) -> String {
    let session = |key: usize| LoginSessionRow {
        key: format!("key-{key}"),
        current: key == 0,
        browser: "Firefox on Linux".into(),
        address: "203.0.113.9".into(),
        started_at: noon(),
        last_used_at: noon(),
    };
    let sessions: Vec<_> = (0..=other_sessions).map(session).collect();
    let moment = Moment { now: noon(), zone: governance::timing::zone::Tz::UTC };
    html(|| view! { <SessionsCard sessions moment /> })
}

#[test]
fn other_sessions_have_an_end_button_and_the_current_one_has_log_out() {
    let card = render_sessions_card(2);
    assert_eq!(card.matches("This browser").count(), 1, "{card}");
    assert_eq!(card.matches(r#"action="/logout""#).count(), 1, "{card}");
    assert_eq!(card.matches(r#"action="/forms/accounts/end-session""#).count(), 2, "{card}");
    assert!(card.contains(r#"value="key-1""#) && !card.contains("key-0"), "{card}");
}

#[test]
fn log_out_all_others_is_hidden_without_other_sessions() {
    assert!(render_sessions_card(1).contains("Log out all others"));
    assert!(!render_sessions_card(0).contains("Log out all others"));
}
