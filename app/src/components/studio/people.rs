//! Previews who can approve under a policy, and whether its quorum can be met.

use governance::letters::capital;
use governance::preview::{Approving, Preview};
use leptos::prelude::*;
use words::view;

use crate::kit::{Disclosure, Glyph, Icon, Notice, Tone};

/// The number of names per group that are shown before the rest is collapsed.
const OPEN: usize = 8;
const MOST: usize = 200;

/// Shows whether the quorum can be met: the smallest sufficient set of approvers, the requesters for whom it can't be
/// met, or the reasons why it can never be met.
#[component]
pub(super) fn Satisfiable(
    infeasible: Vec<String>,
    in_vain: Vec<String>,
    /// Whether the quorum can't be met for any requester.
    for_all: bool,
    smallest: Option<String>,
) -> impl IntoView {
    if for_all {
        // No request could be approved, so there's no sufficient set of approvers to show.
        let lines: Vec<_> = in_vain.into_iter().map(|line| view! { <li>{line}"."</li> }).collect();
        return view! {
            <Notice tone=Tone::Warn title=t!(preview.no_one_yet_title)>
                <ul>{lines}</ul>
                <p>{t!(preview.no_one_yet_text)}</p>
            </Notice>
        }
        .into_any();
    }
    if infeasible.is_empty() {
        let by = smallest
            .map(|says| view! { <span class="text-muted">{rich!(preview.enough_approvals, approvers = says)}</span> });
        let but = (!in_vain.is_empty()).then(|| {
            let lines: Vec<_> = in_vain.into_iter().map(|line| view! { <li>{line}"."</li> }).collect();
            view! { <Notice tone=Tone::Warn title=t!(preview.partly_infeasible_title)><ul>{lines}</ul></Notice> }
        });
        return view! {
            <div class="grid gap-2">
                <p class="flex gap-1.5 text-sm">
                    <Icon glyph=Glyph::CircleCheck class="icon mt-0.5 text-ok" />
                    <span>{t!(preview.feasible)}{by}</span>
                </p>
                {but}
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
pub(super) fn WhoCanApprove(preview: Preview) -> impl IntoView {
    if preview.approvers.is_empty() {
        return view! { <p>{t!(preview.no_one)}</p> }.into_any();
    }
    let groups: Vec<_> = preview.approvers.into_iter().map(group).collect();
    view! { <ul class="grid gap-3">{groups}</ul> }.into_any()
}

fn group(group: Approving) -> impl IntoView {
    let Approving { ground, mut names } = group;
    let rest = names.split_off(names.len().min(OPEN));
    let more = (!rest.is_empty()).then(|| {
        let summary = t!(preview.more_people, count = rest.len());
        let unnamed = rest.len().saturating_sub(MOST);
        let shown = rest.into_iter().take(MOST).collect::<Vec<_>>().join(", ");
        let unnamed = (unnamed > 0).then(|| t!(preview.more_unnamed, count = unnamed));
        view! { <Disclosure summary><p class="text-sm">{shown}{unnamed}</p></Disclosure> }
    });
    view! {
        <li class="grid gap-0.5">
            <p class="text-sm text-muted">{capital(&ground)}</p>
            <p>{names.join(", ")}</p>
            {more}
        </li>
    }
}
