//! Previews who can approve under a policy, and whether its quorum can be met.

use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, Icon, Notice, Tone};

const MAX_VISIBLE_NAMES: usize = 5;

/// Shows whether the quorum can be met: the number of approvers, the requesters for whom it can't be
/// met, or the reasons why it can never be met.
#[component]
pub(super) fn QuorumFeasibility(
    infeasible: Vec<String>,
    blocked_requesters: Vec<String>,
    /// Whether `blocked_requesters` covers every possible requester.
    blocks_everyone: bool,
    /// A sentence that counts the approvers.
    supply: String,
) -> impl IntoView {
    if blocks_everyone {
        // No request could be approved, so don't count the approvers.
        let lines: Vec<_> = blocked_requesters.into_iter().map(|line| view! { <li>{line}"."</li> }).collect();
        return view! {
            <Notice tone=Tone::Warn title=t!(preview.no_one_yet_title)>
                <ul>{lines}</ul>
                <p>{t!(preview.no_one_yet_text)}</p>
            </Notice>
        }
        .into_any();
    }
    if infeasible.is_empty() {
        let warning = (!blocked_requesters.is_empty()).then(|| {
            let lines: Vec<_> = blocked_requesters.into_iter().map(|line| view! { <li>{line}"."</li> }).collect();
            view! { <Notice tone=Tone::Warn title=t!(preview.partly_infeasible_title)><ul>{lines}</ul></Notice> }
        });
        return view! {
            <div class="grid gap-2">
                <p class="flex gap-1.5 text-sm">
                    <Icon glyph=Glyph::CircleCheck class="icon mt-0.5 text-ok" />
                    <span>{supply}</span>
                </p>
                {warning}
            </div>
        }
        .into_any();
    }
    let reasons: Vec<_> =
        infeasible.into_iter().map(|reason| view! { <li>{rich!(preview.infeasible_reason, reason)}</li> }).collect();
    view! {
        <Notice tone=Tone::Warn title=t!(preview.infeasible_title)>
            <ul>{reasons}</ul>
            <p>{t!(preview.infeasible_text)}</p>
        </Notice>
    }
    .into_any()
}

/// Names the first people who can approve. The others open in the same line.
#[component]
pub(super) fn ApproverNames(mut names: Vec<String>, total: usize) -> impl IntoView {
    if names.is_empty() {
        return view! { <p>{t!(preview.no_one)}</p> }.into_any();
    }

    let unnamed = total - names.len();
    let others = names.split_off(names.len().min(MAX_VISIBLE_NAMES));
    let more = (!others.is_empty()).then(|| {
        let summary = t!(preview.more_people, count = others.len() + unnamed);
        let unnamed = (unnamed > 0).then(|| t!(preview.more_unnamed, count = unnamed));
        view! { " " <details class="more-names"><summary>{summary}</summary>{others.join(", ")}{unnamed}</details> }
    });
    view! { <div class="wrap-anywhere">{names.join(", ")}{more}</div> }.into_any()
}
