//! The labels that say whether a target needs approval, and whether it's frozen.

use governance::authoring::analysis::{ApprovalNeed, Protection};
use governance::timing::start::EarliestStart;
use leptos::prelude::*;
use words::view;

use crate::kit::{Badge, Glyph, Tone};
use crate::moment::Moment;

/// A gap is coloured only where it `is_urgent`, because few teams protect every action and environment.
pub fn protection_badge(protection: &Protection, is_urgent: bool) -> AnyView {
    badge(protection, is_urgent, Tone::Ok)
}

/// The badge of a target that never got a request. It isn't green, because its pipeline may not ask at all.
pub fn unused_protection_badge(protection: &Protection, is_urgent: bool) -> AnyView {
    badge(protection, is_urgent, Tone::Neutral)
}

fn badge(protection: &Protection, is_urgent: bool, protected: Tone) -> AnyView {
    let (tone, icon) = match (protection.needs_approval, is_urgent) {
        (ApprovalNeed::Always, _) => (protected, Glyph::ShieldCheck),
        (ApprovalNeed::Sometimes, true) => (Tone::Warn, Glyph::TriangleAlert),
        (ApprovalNeed::Sometimes, false) => (Tone::Neutral, Glyph::Clock),
        (_, true) => (Tone::Danger, Glyph::TriangleAlert),
        (_, false) => (Tone::Neutral, Glyph::CircleDashed),
    };
    let label = protection.label.clone();
    let unsatisfiable = (!protection.unsatisfiable.is_empty())
        .then(|| view! { <Badge plain=true tone=Tone::Warn icon=Glyph::Ban>{t!(coverage.unsatisfiable)}</Badge> });
    view! { <Badge plain=true tone icon>{label}</Badge> {unsatisfiable} }.into_any()
}

pub fn frozen_label(frozen: &EarliestStart, moment: Moment) -> AnyView {
    let text = match frozen.at {
        Some(until) => {
            t!(
                coverage.frozen_until,
                when = governance::timing::time::instant_in_words(until, moment.in_organization().zone)
            )
        }
        None => t!(coverage.frozen).to_owned(),
    };
    view! { <Badge plain=true tone=Tone::Info icon=Glyph::Snowflake>{text}</Badge> }.into_any()
}
