//! The cards of the policy preview.

use leptos::prelude::*;
use words::view;

use super::approvers::{ApproverNames, QuorumFeasibility};
use super::next_days::NextDays;
use super::problems::DraftProblems;
use super::week::WeekGrid;
use super::{EditorPreview, SummaryRow};
use crate::kit::{Card, Notice, Tone};

/// Shows the policy's summary, its weekly schedule, the next days and its approvers.
#[component]
pub fn PolicyPreviewCards(
    #[prop(into)] preview: Signal<EditorPreview>,
    /// Whether the preview is of the last valid state, because the form's current values can't be parsed.
    #[prop(into, optional)]
    stale: Signal<bool>,
    /// Whether the form still has its initial values. No field counts as missing yet.
    #[prop(into, optional)]
    is_untouched: Signal<bool>,
    /// The button that posts the form to get a preview from the server.
    #[prop(optional)]
    button: Option<AnyView>,
) -> impl IntoView {
    let problems = Memo::new(move |_| preview.with(|preview| preview.draft.problems.clone()));
    let problems = move || (!is_untouched.get()).then(|| view! { <DraftProblems problems=problems.get() /> });
    let note = move || stale.get().then(|| view! { <p class="text-sm text-muted">{t!(preview.outdated)}</p> });
    view! {
        <Card title=t!(preview.summary_title) actions=button.into_any()>
            <div class="grid gap-3">
                {summary(preview)}
                <div aria-live="polite">{outlook(preview)}</div>
                <div class="preview-remarks">{problems} {note}</div>
            </div>
        </Card>
        {schedule_cards(preview)}
        {approvers_card(preview)}
    }
}

/// Leptos changes only the texts that differ, so a screen reader announces only those.
fn summary(preview: Signal<EditorPreview>) -> impl IntoView {
    let rows = Memo::new(move |_| preview.with(|preview| preview.rows.clone()));
    let is_parsed = move || !rows.with(Vec::is_empty);
    let row = |SummaryRow { term, text }| {
        let class = (term == t!(policies.quorum)).then_some("font-semibold");
        view! { <div><dt>{term}</dt><dd class=class>{text}</dd></div> }
    };
    view! {
        <div class="preview-summary" aria-live="polite" data-parsed=move || is_parsed().then_some("")>
            <dl class="facts">{move || rows.get().into_iter().map(row).collect_view()}</dl>
            {move || (!is_parsed()).then(|| view! { <p>{t!(preview.incomplete)}</p> })}
        </div>
    }
}

/// Says whether the policy can apply, and whether enough people can approve.
fn outlook(preview: Signal<EditorPreview>) -> impl IntoView {
    // Memoize only the values that are shown, because a screen reader announces every change.
    let never_applies = Memo::new(move |_| preview.with(|preview| preview.never_applies));
    let idle_places = Memo::new(move |_| preview.with(|preview| preview.idle_places.clone()));
    let feasibility = Memo::new(move |_| {
        preview.with(|preview| {
            let found = preview.draft.preview.as_ref()?;
            Some((found.infeasible.clone(), found.in_vain.clone(), found.in_vain_for_all, found.supply.clone()))
        })
    });
    move || {
        if never_applies.get() {
            let text = t!(preview.never_applies_text);
            return Some(
                view! { <Notice tone=Tone::Warn title=t!(preview.never_applies_title)>{text}</Notice> }.into_any(),
            );
        }
        let idle = idle_places.get().map(|places| {
            view! { <Notice tone=Tone::Warn title=t!(preview.idle_title, places)>{t!(preview.idle_text)}</Notice> }
        });
        let (infeasible, blocked_requesters, blocks_everyone, supply) = feasibility.get()?;
        let feasibility = view! { <QuorumFeasibility infeasible blocked_requesters blocks_everyone supply /> };
        Some(view! { <div class="grid gap-2">{idle} {feasibility}</div> }.into_any())
    }
}

fn schedule_cards(preview: Signal<EditorPreview>) -> impl IntoView {
    let when = Memo::new(move |_| preview.with(|preview| Some(preview.draft.preview.as_ref()?.when.clone())));
    let has_no_schedule =
        move || when.with(|when| when.as_ref().is_none_or(|when| when.week.is_whole() && when.other.is_none()));
    let zone = move || when.get().map(|when| t!(preview.in_zone, zone = when.zone));
    view! {
        <Card title=t!(preview.when_title) attr:hidden=has_no_schedule>
            <div class="grid gap-3">
                <p class="text-sm text-muted">{zone}</p>
                {move || when.get().map(|when| view! { <WeekGrid when /> })}
            </div>
        </Card>
        <Card title=t!(preview.next_title) attr:hidden=has_no_schedule>
            {move || when.get().map(|when| view! { <NextDays when /> })}
        </Card>
    }
}

fn approvers_card(preview: Signal<EditorPreview>) -> impl IntoView {
    let content = move || {
        let found = preview.with(|preview| preview.draft.preview.clone())?;
        let count = t!(preview.approver_count, count = found.approver_count);
        Some(
            view! { <p class="text-sm text-muted">{count}</p> <ApproverNames names=found.approvers total=found.approver_count /> },
        )
    };
    view! { <Card title=t!(preview.approvers_title)><div class="grid gap-1.5">{content}</div></Card> }
}
