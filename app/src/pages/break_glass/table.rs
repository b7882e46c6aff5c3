//! The table of break-glass sessions.

use chrono::{SecondsFormat, TimeDelta};
use governance::timing::time::duration_in_words;
use governance::wire::break_glass::{SessionState, SessionView, SkippedView};
use leptos::prelude::*;
use words::view;

use crate::components::break_glass::{ReviewBadge, SessionBadge, open_follow_ups_summary};
use crate::components::plain_text::one_line;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Cell, Column, Row, Table, format_absolute};
use crate::moment::Moment;

const COLUMNS: [&str; 6] = [
    t!(break_glass.date_column),
    t!(break_glass.person_column),
    t!(break_glass.where_column),
    t!(break_glass.duration_column),
    t!(break_glass.skipped_column),
    t!(break_glass.review_column),
];

/// Lists each session's start, holder, scope, duration, bypassed policies and review status.
#[component]
pub fn SessionsTable(sessions: Vec<SessionView>, moment: Moment) -> impl IntoView {
    let rows: Vec<_> = sessions.into_iter().map(|session| view! { <SessionTableRow session moment /> }).collect();
    view! {
        <div class="sessions">
            <Table caption=t!(break_glass.table_caption) columns=COLUMNS.map(Column::text).to_vec() tall=true>{rows}</Table>
        </div>
    }
}

#[component]
fn SessionTableRow(session: SessionView, moment: Moment) -> impl IntoView {
    let recorded_later = session.recorded_later.clone();
    let href = format!("/break-glass/{}", session.id);
    let started = moment.local(session.started_at);
    let instant = session.started_at.to_rfc3339_opts(SecondsFormat::Secs, true);
    let active = session.state == SessionState::Active;
    let length = if active {
        view! { {rich!(break_glass.ends, when = moment.relative_time(session.ends_at))} }.into_any()
    } else if recorded_later.is_some() {
        t!(break_glass_record.badge).into_any()
    } else {
        duration_in_words(TimeDelta::seconds(session.seconds)).into_any()
    };
    // An active session has no review yet, so the review column shows its state.
    let active = active.then(|| view! { <SessionBadge state=session.state /> });
    let review = session.review.as_ref();
    let justified = review.map(|review| review.justified);
    let follow_ups = review.and_then(|review| open_follow_ups_summary(&review.follow_ups));
    let follow_ups = follow_ups.map(|label| {
        view! { <a class="link session-more" href=format!("{href}#session-review")>{label}</a> }.into_any()
    });
    let due = session.review_due.filter(|_| review.is_none());
    let due = due.map(|due| {
        view! { <span class="session-more">{rich!(break_glass.review_due, when = moment.relative_time(due))}</span> }
            .into_any()
    });
    let id = format!("session-{}", session.id);
    let (day, full_date) = (started.format("%-d %b %Y, %H:%M").to_string(), format_absolute(&started));
    let (holder, scope) = (reveal_hidden(&session.holder.name).0, reveal_hidden(&session.scope_description).0);
    let (reason, debt) = (one_line(&session.reason), session.debt);
    let skipped = match recorded_later {
        Some(_) => t!(break_glass_record.unknown_skips).into_any(),
        None => bypass_summary(&session.skipped, session.bypassed),
    };
    view! {
        <Row>
            <Cell><a class="cell-title" id=id href=href><time datetime=instant title=full_date>{day}</time></a></Cell>
            <Cell><bdi>{holder}</bdi></Cell>
            <Cell>{scope} <span class="session-more" dir="auto">{reason}</span></Cell>
            <Cell>{length}</Cell>
            <Cell>{skipped}</Cell>
            <Cell>{active} <ReviewBadge review_status=debt justified /> {due} {follow_ups}</Cell>
        </Row>
    }
}

/// Lists the bypassed policies and freezes by name, with the number of requests that bypassed them.
fn bypass_summary(skipped: &SkippedView, requests: u64) -> AnyView {
    let mut names: Vec<&str> = Vec::new();
    for policy in &skipped.policies {
        // List each policy once. The session's page shows the versions.
        if !names.contains(&policy.name.as_str()) {
            names.push(&policy.name);
        }
    }
    let freezes = skipped.freezes.iter().map(|freeze| match governance::event::frozen_environment(freeze) {
        Some((environment, _)) => t!(break_glass.freeze, environment),
        None => governance::support::letters::capital(freeze),
    });
    let names = names.into_iter().map(str::to_owned).chain(freezes);
    let names: Vec<_> = names.map(|name| view! { <li>{reveal_hidden(&name).0}</li> }).collect();
    let count = match requests {
        0 => return view! { <span class="text-muted">{t!(break_glass.nothing_skipped)}</span> }.into_any(),
        count => t!(break_glass.requests, count),
    };
    view! { <ul class="skipped">{names}</ul> <span class="session-more">{count}</span> }.into_any()
}
