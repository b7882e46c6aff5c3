//! Marks of break-glass.

use governance::wire::break_glass::{BypassView, Debt, SessionState, SessionView};
use leptos::prelude::*;
use words::view;

use super::BypassedList;
use crate::kit::{Badge, Glyph, Notice, Tone};
use crate::moment::Moment;

/// That break-glass bypassed the policies of a request.
#[component]
pub fn BypassBadge(
    /// Beside the title of a page.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    view! { <Badge tone=Tone::Hazard icon=Glyph::Siren large>{t!(break_glass.title)}</Badge> }
}

/// What break-glass did to a request, above everything else on its page.
#[component]
pub fn BypassNotice(bypass: BypassView, moment: Moment) -> impl IntoView {
    let lasts = match bypass.until {
        Some(until) => view! { {rich!(break_glass.session_ends, when = moment.distance(until))} }.into_any(),
        None => view! { {t!(break_glass.session_ended)} }.into_any(),
    };
    view! {
        <Notice tone=Tone::Hazard title=t!(break_glass.skipped_title)>
            <p>{t!(break_glass.skipped_text)}</p>
            <BypassedList bypassed=bypass.bypassed />
            <p>
                {lasts} " "
                <a class="link" href=format!("/break-glass/{}", bypass.session)>{t!(break_glass.whole_session)}</a>
            </p>
        </Notice>
    }
}

/// Where a session is in its life.
#[component]
pub fn SessionBadge(
    state: SessionState,
    /// Whether its own holder ended it.
    #[prop(optional)]
    by_holder: bool,
    /// Beside the title of a page.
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

/// Whether a session was ended by its own holder, before its time.
pub fn ended_by_holder(session: &SessionView) -> bool {
    session.revoked_by.as_ref().is_some_and(|by| by.id == session.holder.id)
}

/// How the review of a session stands, or what it found; nothing while it is active.
#[component]
pub fn ReviewBadge(
    debt: Debt,
    /// What the review found, once there is one.
    justified: Option<bool>,
    /// Beside the title of a page.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    let (tone, icon, word) = match (justified, debt) {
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
