//! Badges and notices for break-glass sessions and bypassed requests.

use governance::ids::BreakGlassSessionId;
use governance::wire::break_glass::{BypassView, Debt, SessionState, SessionView};
use leptos::prelude::*;
use service::requests::BypassSession;
use words::view;

use super::BypassedList;
use crate::components::plain_text::PlainText;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Badge, Glyph, Notice, Tone};
use crate::moment::Moment;

/// Marks a request whose policies were bypassed by break-glass.
#[component]
pub fn BypassBadge(
    /// Uses the size that fits next to a page title.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    view! { <Badge tone=Tone::Hazard icon=Glyph::Siren large>{t!(break_glass.title)}</Badge> }
}

pub fn session_link(session: BreakGlassSessionId) -> AnyView {
    view! { <a class="link" href=format!("/break-glass/{session}")>{t!(break_glass_use.session_link)}</a> }.into_any()
}

/// Says who let a request through and why, what that skipped, and what the session's review found.
#[component]
pub fn BypassNotice(bypass: BypassView, session: BypassSession, moment: Moment) -> impl IntoView {
    let BypassSession { holder, reason, review, .. } = session;
    let name = reveal_hidden(&holder).0;
    let title = match bypass.bypassed.iter().any(|step| !step.policies.is_empty()) {
        true => t!(break_glass.skipped_title, name),
        false => t!(break_glass.skipped_wait_title, name),
    };
    let state = match (review, bypass.until) {
        (Some(review), _) => {
            let name = reveal_hidden(&review.reviewer).0;
            let when = moment.ago(review.at);
            let badge = view! { <ReviewBadge review_status=Debt::Reviewed justified=Some(review.is_justified) /> };
            view! { {badge} " " {rich!(break_glass.bypass_reviewed, name, when)} }.into_any()
        }
        (None, Some(until)) => {
            view! { {rich!(break_glass.session_ends, when = moment.relative_time(until))} }.into_any()
        }
        (None, None) => t!(break_glass.session_ended).into_any(),
    };
    view! {
        <Notice tone=Tone::Hazard title>
            <div class="quote"><PlainText text=reason /></div>
            <p>{t!(break_glass.skipped_text)}</p>
            <BypassedList bypassed=bypass.bypassed />
            <p>
                {state} " "
                <a class="link" href=format!("/break-glass/{}", bypass.session)>{t!(break_glass.whole_session)}</a>
            </p>
        </Notice>
    }
}

/// Shows whether a session is active, has expired or was ended early.
#[component]
pub fn SessionBadge(
    state: SessionState,
    /// Whether the holder ended the session.
    #[prop(optional)]
    by_holder: bool,
    /// Uses the size that fits next to a page title.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    let (tone, icon, word) = match state {
        SessionState::Active => (Tone::Hazard, Glyph::Siren, t!(break_glass.state_active)),
        SessionState::Ended => (Tone::Neutral, Glyph::Timer, t!(break_glass.state_expired)),
        SessionState::Revoked if by_holder => (Tone::Neutral, Glyph::Check, t!(break_glass.state_ended_early)),
        SessionState::Revoked => (Tone::Neutral, Glyph::CircleX, t!(break_glass.state_ended_by_other)),
    };
    view! { <Badge tone icon=icon large>{word}</Badge> }
}

pub fn was_ended_by_holder(session: &SessionView) -> bool {
    session.revoked_by.as_ref().is_some_and(|by| by.id == session.holder.id)
}

/// Shows the status or verdict of a session's review. Renders nothing while the session is active.
#[component]
pub fn ReviewBadge(
    review_status: Debt,
    /// Whether the reviewer found the session justified. `None` until the session is reviewed.
    justified: Option<bool>,
    /// Uses the size that fits next to a page title.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    let (tone, icon, word) = match (justified, review_status) {
        (Some(true), _) => (Tone::Ok, Glyph::CircleCheck, t!(break_glass.justified)),
        (Some(false), _) => (Tone::Danger, Glyph::CircleX, t!(break_glass.not_justified)),
        (None, Debt::None) => return None,
        (None, Debt::Owed) => (Tone::Info, Glyph::Eye, t!(break_glass.needs_review)),
        (None, Debt::DueSoon) => (Tone::Warn, Glyph::Hourglass, t!(break_glass.review_due_soon)),
        (None, Debt::Overdue) => (Tone::Danger, Glyph::TriangleAlert, t!(break_glass.review_overdue)),
        (None, Debt::Reviewed) => (Tone::Ok, Glyph::CircleCheck, t!(break_glass.reviewed)),
    };
    Some(view! { <Badge tone icon=icon large>{word}</Badge> })
}
