//! Says that a pending request can't be approved by the current members, and offers the way out.

use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Notice, Tone};
use crate::onboarding::INVITE_APPROVER_URL;

/// Renders nothing if enough members can approve.
#[component]
pub fn TooFewApproversNotice(
    request: RequestView,
    can_invite: bool,
    /// The number of open invitations.
    invited: usize,
) -> impl IntoView {
    let stuck: Vec<_> =
        request.policies.iter().filter(|policy| !policy.satisfied && !policy.infeasible.is_empty()).collect();
    let is_exhausted = stuck.iter().any(|policy| policy.eligible.is_empty());
    let lines: Vec<_> = stuck
        .iter()
        .map(|policy| t!(request.too_few_reason, policy = policy.name, reasons = policy.infeasible.join("; ")))
        .map(|line| view! { <p>{reveal_hidden(&line).0}</p> })
        .collect();
    let title = if is_exhausted { t!(request.no_one_else_title) } else { t!(request.too_few_title) };
    let link = |href, label| view! { <a class="link font-medium" href=href>{label}</a> };
    let next_step = match (can_invite, invited) {
        (false, _) => t!(request.ask_to_invite).into_any(),
        (true, 0) => link(INVITE_APPROVER_URL, t!(request.invite_approver)).into_any(),
        (true, count) => {
            let link = link("/settings/invitations", t!(request.view_invitations));
            view! { {t!(home.invitations_open, count)} " " {link} }.into_any()
        }
    };
    (!lines.is_empty()).then(|| view! { <Notice tone=Tone::Warn title>{lines} <p>{next_step}</p></Notice> })
}
