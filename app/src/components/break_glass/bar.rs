//! Banners on every page for active break-glass sessions: a bar for the holder, and a line for members who monitor
//! them.

use chrono::TimeDelta;
use governance::Timestamp;
use leptos::prelude::*;
use service::break_glass::{OtherActiveSession, OwnActiveSession};
use words::view;

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Glyph, Icon, LinkButton, Size};
use crate::moment::Moment;

/// The holder's bar, with a countdown and links to view or end the session.
#[component]
pub fn SessionBar(
    /// The current user's active session.
    session: OwnActiveSession,
    moment: Moment,
) -> impl IntoView {
    let left = seconds_left(session.ends_at - session.now);
    let ends = format_end_time(session.ends_at, moment);
    view! {
        <section class="hazard-bar" aria-label=t!(break_glass.bar_label)>
            <p class="hazard-bar-says">
                <Icon glyph=Glyph::Siren />
                <strong>{t!(break_glass.title)}</strong>
                <span>
                    <count-down class="countdown" role="timer" seconds=left over=t!(break_glass.bar_ended)>
                        {format_countdown(left)}
                    </count-down>
                    <span class="hazard-bar-ends">{t!(break_glass.time_left, time = ends)}</span>
                </span>
                <span class="hazard-bar-note">{t!(break_glass.bar_note)}</span>
            </p>
            <div class="hazard-bar-acts">
                <LinkButton href=format!("/break-glass/{}", session.id) size=Size::Small>{t!(break_glass.view_session)}</LinkButton>
                // This link doesn't end the session itself. It opens the session's page, which asks for confirmation.
                <LinkButton href=format!("/break-glass/{}?end=ask", session.id) size=Size::Small icon=Glyph::X>{t!(break_glass.end_now)}</LinkButton>
            </div>
        </section>
    }
}

/// Lists other members' active sessions, for users who get alerts about them or can end them.
#[component]
pub fn OtherSessionsLine(
    /// Sorted by end time, earliest first. Must not be empty.
    sessions: Vec<OtherActiveSession>,
    moment: Moment,
) -> impl IntoView {
    let count = sessions.len();
    let session_link = |(number, session): (usize, OtherActiveSession)| {
        let name = reveal_hidden(&session.holder).0;
        let ends = format_end_time(session.ends_at, moment);
        let href = format!("/break-glass/{}", session.id);
        let comma = (number + 1 < count).then_some(", ");
        view! { <span><a class="link" href=href><bdi>{name}</bdi></a>{t!(break_glass.others_until, time = ends)}{comma}</span> " " }
    };
    view! {
        <section class="hazard-line" aria-label=t!(break_glass.others_label)>
            <Icon glyph=Glyph::Siren />
            <p><strong>{t!(break_glass.others_active)}</strong>{sessions.into_iter().enumerate().map(session_link).collect_view()}</p>
        </section>
    }
}

/// Formats the local time of day, with the date unless it's today.
fn format_end_time(at: Timestamp, moment: Moment) -> String {
    let (at, today) = (moment.local(at), moment.today());
    at.format(if at.date_naive() == today { "%H:%M" } else { "%-d %b, %H:%M" }).to_string()
}

/// Rounds up to whole seconds, so the countdown doesn't reach zero before the session ends.
fn seconds_left(left: TimeDelta) -> i64 {
    (left + TimeDelta::milliseconds(999)).num_seconds().max(0)
}

/// Formats seconds as "1:02:03" or "2:03". Must match `public/live.js`, which continues the countdown.
fn format_countdown(seconds: i64) -> String {
    let (hours, minutes, seconds) = (seconds / 3600, seconds / 60 % 60, seconds % 60);
    if hours > 0 { format!("{hours}:{minutes:02}:{seconds:02}") } else { format!("{minutes}:{seconds:02}") }
}

#[cfg(test)]
mod tests {
    use super::{format_countdown, seconds_left};
    use chrono::TimeDelta;

    #[test]
    fn countdown_omits_zero_hours() {
        assert_eq!(format_countdown(3723), "1:02:03");
        assert_eq!(format_countdown(123), "2:03");
        assert_eq!(format_countdown(0), "0:00");
    }

    #[test]
    fn seconds_left_rounds_up_and_is_never_negative() {
        assert_eq!(seconds_left(TimeDelta::milliseconds(2100)), 3);
        assert_eq!(seconds_left(TimeDelta::milliseconds(2000)), 2);
        assert_eq!(seconds_left(TimeDelta::milliseconds(-5)), 0);
    }
}
