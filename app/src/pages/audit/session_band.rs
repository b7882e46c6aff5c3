//! The band around a break-glass session's events. It describes the session itself, so all its bands say the same.

use governance::timing::time::length_in_words;
use governance::wire::break_glass::{Debt, SessionState, SessionView};
use leptos::prelude::*;
use words::view;

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::requests::title::row_title;
use crate::moment::Moment;

pub(super) fn band_heading(session: &SessionView, moment: Moment) -> AnyView {
    let title = t!(audit.session_title, name = reveal_hidden(&session.holder.name).0);
    let reason = t!(audit.session_reason, reason = row_title(&session.reason));
    let facts = summarize(session, moment);
    view! {
        <a href=format!("/break-glass/{}", session.id)>{title}</a>
        " "
        <span class="hazard-story"><bdi>{reason}</bdi> " · " {facts}</span>
    }
    .into_any()
}

/// Returns a text such as "5 Jan 2026, 09:10, for 25 minutes, used 2 times, ended early, found justified".
fn summarize(session: &SessionView, moment: Moment) -> String {
    let (from, until) = match &session.recorded_later {
        Some(stated) => (stated.from, stated.until),
        None => (session.started_at, session.ended_at.unwrap_or(session.ends_at)),
    };
    let start = moment.local(from).format("%-d %b %Y, %H:%M").to_string();
    let length = length_in_words(until - from);

    let mut phrases = vec![match session.state {
        SessionState::Active => t!(audit.session_active, start, length),
        _ => t!(audit.session_lasted, start, length),
    }];
    phrases.push(match session.bypassed {
        _ if session.recorded_later.is_some() => t!(audit.session_recorded).to_owned(),
        0 => t!(audit.session_unused).to_owned(),
        count => t!(audit.session_used, count),
    });
    if session.state == SessionState::Revoked {
        phrases.push(t!(audit.session_ended_early).to_owned());
    }
    phrases.extend(describe_review(session));
    phrases.join(", ")
}

fn describe_review(session: &SessionView) -> Vec<String> {
    let Some(review) = &session.review else {
        return match session.debt {
            Debt::None | Debt::Reviewed => Vec::new(),
            Debt::Owed | Debt::DueSoon => vec![t!(audit.session_review_due).to_owned()],
            Debt::Overdue => vec![t!(audit.session_review_overdue).to_owned()],
        };
    };
    let verdict = if review.justified { t!(audit.session_justified) } else { t!(audit.session_not_justified) };
    let mut phrases = vec![verdict.to_owned()];
    let open = review.follow_ups.iter().filter(|follow_up| follow_up.done_at.is_none()).count();
    if open > 0 {
        phrases.push(t!(audit.session_open_follow_ups, count = open));
    }
    phrases
}
