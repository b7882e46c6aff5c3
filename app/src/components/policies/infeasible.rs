//! Warnings for a policy that the current members can't satisfy, either at all or for certain requesters.

use leptos::prelude::*;
use words::view;

use super::scope::capital;
use crate::kit::{Notice, Tone};
use crate::onboarding::INVITE_APPROVER_URL;

/// Explains why the current members can't satisfy a policy, and for which requesters. Renders nothing if the policy is
/// feasible for everyone.
#[component]
pub fn InfeasibleNotice(
    /// A minimal set of reasons why no request can be approved.
    reasons: Vec<String>,
    /// Sentences that name the requesters whose requests can't be approved, although other requests can.
    blocked_requesters: Vec<String>,
    #[prop(optional)] can_invite: bool,
) -> impl IntoView {
    let invite = move || {
        can_invite.then(|| view! { <p><a class="link" href=INVITE_APPROVER_URL>{t!(policies.invite_people)}</a></p> })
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
    let not_for_all = (!blocked_requesters.is_empty()).then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(policies.partly_infeasible_title)>
                <p>{t!(policies.partly_infeasible_text)}</p>
                <ul>{lines(blocked_requesters)}</ul>
                {invite()}
            </Notice>
        }
    });
    view! { {never} {not_for_all} }
}
