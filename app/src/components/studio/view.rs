//! The cards of the policy preview.

use governance::preview::{DraftPreview, Preview};
use leptos::prelude::*;
use words::view;

use super::approvers::{ApproverGroups, QuorumFeasibility};
use super::next_days::NextDays;
use super::problems::DraftProblems;
use super::week::WeekGrid;
use crate::kit::Card;

/// Shows the policy's summary sentence, its weekly schedule, the next days and its approvers.
///
/// The live regions are memoized, so a screen reader announces the sentence and the feasibility only when they change.
#[component]
pub fn PolicyPreviewCards(
    /// The preview and the errors for the form's current values.
    #[prop(into)]
    draft: Signal<DraftPreview>,
    /// Whether the preview is of the last valid state, because the form's current values can't be parsed.
    #[prop(into, optional)]
    stale: Signal<bool>,
    /// The button that posts the form to get a preview from the server.
    #[prop(optional)]
    button: Option<AnyView>,
) -> impl IntoView {
    let part = move |render: fn(Preview) -> AnyView| move || draft.with(|draft| draft.preview.clone()).map(render);
    let sentence = Memo::new(move |_| {
        draft.with(|draft| match &draft.preview {
            Some(preview) => preview.sentence.clone(),
            None => t!(preview.incomplete).to_owned(),
        })
    });
    let problems = Memo::new(move |_| draft.with(|draft| draft.problems.clone()));
    let satisfiable = Memo::new(move |_| {
        draft.with(|draft| {
            let preview = draft.preview.as_ref()?;
            // Memoize only the values that `QuorumFeasibility` shows, because a screen reader announces every change.
            Some((preview.infeasible.clone(), preview.in_vain.clone(), preview.in_vain_for_all, preview.supply.clone()))
        })
    });
    let when = Memo::new(move |_| draft.with(|draft| draft.preview.as_ref().map(|preview| preview.when.clone())));
    let has_no_schedule =
        move || when.with(|when| when.as_ref().is_none_or(|when| when.week.is_whole() && when.other.is_none()));
    let zone = move || when.get().map(|when| t!(preview.in_zone, zone = when.zone));
    let count = move || {
        draft.with(|draft| draft.preview.as_ref().map(|preview| t!(preview.approver_count, count = preview.count())))
    };
    let note = move || stale.get().then(|| view! { <p class="text-sm text-muted">{t!(preview.outdated)}</p> });
    view! {
        <Card title=t!(preview.summary_title) actions=button.into_any()>
            <div class="grid gap-3">
                <p class="sentence" aria-live="polite" data-parsed=move || when.with(Option::is_some).then_some("")>{sentence}</p>
                <div aria-live="polite">
                    {move || satisfiable.get().map(|(infeasible, in_vain, for_all, supply)| view! { <QuorumFeasibility infeasible blocked_requesters=in_vain blocks_everyone=for_all supply /> })}
                </div>
                <div class="preview-remarks">
                    {move || view! { <DraftProblems problems=problems.get() /> }}
                    {note}
                </div>
            </div>
        </Card>
        <Card title=t!(preview.when_title) attr:hidden=has_no_schedule>
            <div class="grid gap-3">
                <p class="text-sm text-muted">{zone}</p>
                {move || when.get().map(|when| view! { <WeekGrid when /> })}
            </div>
        </Card>
        <Card title=t!(preview.next_title) attr:hidden=has_no_schedule>
            {move || when.get().map(|when| view! { <NextDays when /> })}
        </Card>
        <Card title=t!(preview.approvers_title)>
            <div class="grid gap-3">
                <p class="text-sm text-muted">{count}</p>
                {part(|preview| view! { <ApproverGroups preview /> }.into_any())}
            </div>
        </Card>
    }
}
