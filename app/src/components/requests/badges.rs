//! Headlines, icons and badges for a request's action, risk and state.

use governance::organization::action::Definition;
use governance::reporting::evidence::ApprovalBasis;
use governance::support::letters::capital;
use governance::wire::requests::RequestView;
use governance::{Action, Risk, StateName};
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Badge, Glyph, Tone};

/// Returns a headline such as "Deploy api / production".
pub fn headline(request: &RequestView) -> String {
    headline_from_parts(request.action, &request.verb, &request.target.name)
}

/// Like [`headline`], for views that hold only a part of a request.
pub fn headline_from_parts(action: Action, verb: &str, target: &str) -> String {
    // The target of this request is always the organization, whatever the session covers.
    if action == Action::BreakGlassInitiate {
        return t!(request.start_break_glass).to_owned();
    }
    format!("{verb} {}", reveal_hidden(target).0)
}

pub fn action_glyph(action: Action) -> Glyph {
    let icon = Definition::for_built_in(action).map_or("", Definition::icon);
    match icon {
        "rocket" => Glyph::Rocket,
        "arrow-right-left" => Glyph::ArrowRightLeft,
        "rotate-ccw" => Glyph::RotateCcw,
        "trash-2" => Glyph::Trash2,
        "snowflake" => Glyph::Snowflake,
        "sun-snow" => Glyph::SunSnow,
        "shield-check" => Glyph::ShieldCheck,
        "refresh-cw" => Glyph::RefreshCw,
        "power" => Glyph::Power,
        "scaling" => Glyph::Scaling,
        "file-code" => Glyph::FileCode,
        "terminal" => Glyph::Terminal,
        "key-round" => Glyph::KeyRound,
        "siren" => Glyph::Siren,
        _ => Glyph::Zap,
    }
}

#[component]
pub fn RiskBadge(
    risk: Risk,
    /// Uses the size that fits next to a page title.
    #[prop(optional)]
    large: bool,
    /// Shows only the level, for a table column that already has a "Risk" heading.
    #[prop(optional)]
    brief: bool,
) -> impl IntoView {
    let (tone, icon) = match risk {
        Risk::Critical => (Tone::Danger, Glyph::TriangleAlert),
        Risk::High => (Tone::Warn, Glyph::TriangleAlert),
        Risk::Medium => (Tone::Neutral, Glyph::Circle),
    };
    let word = capital(risk.into_str());
    let text = if brief { word } else { t!(request.risk_badge, level = word) };
    view! { <Badge tone icon large>{text}</Badge> }
}

/// Returns a state's colour, icon and label.
pub fn state_appearance(state: StateName) -> (Tone, Glyph, &'static str) {
    match state {
        StateName::Pending => (Tone::Accent, Glyph::Clock, t!(request.state_pending)),
        StateName::Approved => (Tone::Ok, Glyph::CheckCheck, t!(request.state_approved)),
        StateName::Executing => (Tone::Info, Glyph::Play, t!(request.state_executing)),
        StateName::Succeeded => (Tone::Ok, Glyph::CircleCheck, t!(request.state_succeeded)),
        StateName::Failed => (Tone::Danger, Glyph::CircleX, t!(request.state_failed)),
        StateName::Rejected => (Tone::Danger, Glyph::X, t!(request.state_rejected)),
        StateName::Cancelled => (Tone::Neutral, Glyph::Ban, t!(request.state_cancelled)),
        StateName::Expired => (Tone::Warn, Glyph::Hourglass, t!(request.state_expired)),
    }
}

#[component]
pub fn StateBadge(
    state: StateName,
    /// Uses the size that fits next to a page title.
    #[prop(optional)]
    large: bool,
    /// Omits the border, for use in lists.
    #[prop(optional)]
    plain: bool,
    /// Marks access that an approver has ended. Its state is `failed`, although nothing went wrong.
    #[prop(optional)]
    stopped: bool,
) -> impl IntoView {
    let (tone, icon, text) = match state {
        StateName::Failed if stopped => (Tone::Neutral, Glyph::Ban, t!(request.state_ended)),
        _ => state_appearance(state),
    };
    view! { <Badge tone icon large plain>{text}</Badge> }
}

/// Marks a request that has been pending for more than a day.
#[component]
pub fn StaleBadge(
    /// Uses the size that fits next to a page title.
    #[prop(optional)]
    large: bool,
) -> impl IntoView {
    view! { <Badge tone=Tone::Warn icon=Glyph::Hourglass large>{t!(request.stale)}</Badge> }
}

/// Marks a request that no one else approved. The other two bases show as "Approved by" and as the break-glass badge.
pub fn basis_badge(basis: Option<ApprovalBasis>, large: bool) -> Option<impl IntoView> {
    let (tone, icon) = match basis? {
        ApprovalBasis::SelfApproved => (Tone::Warn, Glyph::User),
        ApprovalBasis::NoPolicy => (Tone::Neutral, Glyph::CircleDashed),
        _ => return None,
    };
    Some(view! { <Badge tone icon large>{basis.map(ApprovalBasis::label)}</Badge> })
}
