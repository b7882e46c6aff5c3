//! Previews who can approve under a policy, and whether its quorum can be met.

use governance::letters::capital;
use governance::preview::{ApproverGroup, Preview};
use leptos::prelude::*;
use words::view;

use crate::kit::{Disclosure, Glyph, Icon, Notice, Tone};

/// The number of names per group that are shown before the rest is collapsed.
const MAX_VISIBLE_NAMES: usize = 8;
const MAX_COLLAPSED_NAMES: usize = 200;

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

/// Lists all eligible approvers, grouped by the reason why they're eligible.
#[component]
pub(super) fn ApproverGroups(preview: Preview) -> impl IntoView {
    if preview.approvers.is_empty() {
        return view! { <p>{t!(preview.no_one)}</p> }.into_any();
    }
    let groups: Vec<_> = preview.approvers.into_iter().map(approver_group_item).collect();
    view! { <ul class="grid gap-3">{groups}</ul> }.into_any()
}

fn approver_group_item(group: ApproverGroup) -> impl IntoView {
    let ApproverGroup { ground, mut names } = group;
    let rest = names.split_off(names.len().min(MAX_VISIBLE_NAMES));
    let more = (!rest.is_empty()).then(|| {
        let summary = t!(preview.more_people, count = rest.len());
        let unnamed = rest.len().saturating_sub(MAX_COLLAPSED_NAMES);
        let collapsed_names = rest.into_iter().take(MAX_COLLAPSED_NAMES).collect::<Vec<_>>().join(", ");
        let unnamed = (unnamed > 0).then(|| t!(preview.more_unnamed, count = unnamed));
        view! { <Disclosure summary><p class="text-sm">{collapsed_names}{unnamed}</p></Disclosure> }
    });
    view! {
        <li class="grid gap-0.5">
            <p class="text-sm text-muted">{capital(&ground)}</p>
            <p>{names.join(", ")}</p>
            {more}
        </li>
    }
}
