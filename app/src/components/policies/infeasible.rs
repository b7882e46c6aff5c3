//! The warning of a policy that nobody could satisfy, or not for every requester.

use leptos::prelude::*;
use words::view;

use super::scope::capital;
use crate::kit::{Glyph, Icon, Notice, Tone};

/// Why the present members cannot satisfy a policy, and whose requests would wait in vain; nothing
/// when they can for everyone.
#[component]
pub fn Infeasible(
    /// The smallest reasons.
    reasons: Vec<String>,
    /// Whose requests nobody could finish although others' could be, in sentences.
    in_vain: Vec<String>,
    /// Whether the reader can invite people.
    #[prop(optional)]
    can_invite: bool,
) -> impl IntoView {
    let invite = move || {
        can_invite
            .then(|| view! { <p><a class="link" href="/settings/invitations">{t!(policies.invite_people)}</a></p> })
    };
    let lines = |reasons: Vec<String>| -> Vec<_> {
        reasons.iter().map(|reason| view! { <li>{capital(reason)}"."</li> }).collect()
    };
    let never = (!reasons.is_empty()).then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(policies.infeasible_title)>
                <p>{t!(policies.infeasible_text)}</p>
                <ul>{lines(reasons)}</ul>
                {invite()}
            </Notice>
        }
    });
    let not_for_all = (!in_vain.is_empty()).then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(policies.partly_infeasible_title)>
                <p>{t!(policies.partly_infeasible_text)}</p>
                <ul>{lines(in_vain)}</ul>
                {invite()}
            </Notice>
        }
    });
    view! { {never} {not_for_all} }
}

/// The same in a line each, for lists; nothing when they can for everyone.
#[component]
pub fn InfeasibleLine(
    /// The smallest reasons.
    reasons: Vec<String>,
    /// Whose requests nobody could finish although others' could be, in sentences.
    in_vain: Vec<String>,
) -> impl IntoView {
    let never = (!reasons.is_empty()).then(|| t!(policies.infeasible_because, reasons = reasons.join("; ")));
    let lines = never.into_iter().chain(in_vain.into_iter().map(|sentence| format!("{sentence}.")));
    let lines = lines.map(|says| {
        view! {
            <p class="flex gap-1.5 text-sm text-warn">
                <Icon glyph=Glyph::TriangleAlert />
                <span>{says}</span>
            </p>
        }
    });
    lines.collect_view()
}
