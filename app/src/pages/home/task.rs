//! The home page's rows for break-glass reviews, follow-ups and active sessions.

use governance::timing::time::day_in_words;
use governance::wire::break_glass::SessionView;
use leptos::prelude::*;
use service::break_glass::{OtherActiveSession, OwnActiveSession};
use service::home::OwnFollowUp;
use words::view;

use crate::components::markdown;
use crate::components::plain_text::one_line;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Card, Glyph, Icon};
use crate::moment::Moment;

/// A row with a linked title. The children are `<span>`s with details.
#[component]
fn TaskRow(
    #[prop(into)] id: String,
    icon: Glyph,
    #[prop(into)] href: String,
    #[prop(into)] title: String,
    /// Uses the break-glass style, for a session that is active.
    #[prop(optional)]
    hazard: bool,
    children: Children,
) -> impl IntoView {
    view! {
        <li class=if hazard { "row row-hazard" } else { "row" } id=id>
            <Icon glyph=icon />
            <div class="row-main">
                <p class="row-title"><a href=href dir="auto">{title}</a></p>
                <p class="row-meta">{children()}</p>
            </div>
        </li>
    }
}

/// The row for a session that the user can review.
#[component]
pub fn ReviewTask(session: SessionView, moment: Moment) -> impl IntoView {
    let title = t!(home.review_session, holder = reveal_hidden(&session.holder.name).0);
    let reason = one_line(&session.reason);
    let late = session.review_due.is_some_and(|due| due <= moment.now);
    let due = session.review_due.map(|due| {
        let when = moment.relative_time(due);
        let text = if late {
            view! { {rich!(home.was_due, when)} }.into_any()
        } else {
            view! { {rich!(home.due, when)} }.into_any()
        };
        view! { <span class=late.then_some("row-soon")>{text}</span> }
    });
    view! {
        <TaskRow id=format!("review-{}", session.id) icon=Glyph::Siren href=format!("/break-glass/{}", session.id) title>
            {due}
            <span class="row-reason" dir="auto">{reason}</span>
        </TaskRow>
    }
}

/// The row for a follow-up that a session's review assigned to the user.
#[component]
pub fn FollowUpTask(follow_up: OwnFollowUp, moment: Moment) -> impl IntoView {
    let OwnFollowUp { id, session, what, due } = follow_up;
    let late = due < moment.in_organization().today();
    let when = day_in_words(due);
    let due_text = if late { t!(home.was_due, when) } else { t!(home.due, when) };
    view! {
        <TaskRow
            id=format!("follow-up-{id}")
            icon=Glyph::CircleDot
            href=format!("/break-glass/{session}#session-review")
            title=markdown::to_plain_text(&what)
        >
            <span>{t!(home.follow_up)}</span>
            <span class=late.then_some("row-soon")>{due_text}</span>
        </TaskRow>
    }
}

/// Lists the active break-glass sessions, with the user's own first.
#[component]
pub fn ActiveSessions(
    mine: Option<OwnActiveSession>,
    others: Vec<OtherActiveSession>,
    moment: Moment,
) -> impl IntoView {
    let mine = mine.map(|session| (session.id, t!(home.your_session).to_owned(), session.ends_at));
    let others = others.into_iter().map(|session| (session.id, reveal_hidden(&session.holder).0, session.ends_at));
    let rows = mine.into_iter().chain(others).map(move |(id, title, ends_at)| {
        view! {
            <TaskRow id=format!("session-{id}") icon=Glyph::Siren href=format!("/break-glass/{id}") title hazard=true>
                <span>{rich!(home.session_ends, when = moment.relative_time(ends_at))}</span>
            </TaskRow>
        }
    });
    view! { <Card title=t!(home.active_sessions) flush=true><ul class="rows">{rows.collect_view()}</ul></Card> }
}
