//! What the policy that is being written would have done in the last 30 days.

use governance::wire::replays::ReplayView;
use leptos::prelude::*;
use words::view;

use crate::Refused;
use crate::components::replays::ReplaySummary;
use crate::form;
use crate::kit::{FormAnswer, Glyph, Icon};
use crate::server_functions::policies::replay::ReplayPolicy;

/// Shows what would have been gated. A replay reads a month of requests, so it is asked for by a button; without
/// JavaScript the preview's button brings it along.
#[component]
pub(super) fn ReplayDraft(
    /// The id of the form.
    form: &'static str,
    /// What the form as it is rendered would have done, if that was asked for.
    first: Option<Result<ReplayView, Refused>>,
) -> impl IntoView {
    view! {
        <FormAnswer form action={form::action::<ReplayPolicy>()}>
            <section class="card">
                <div class="card-header">
                    <h2>{t!(replay.card_title)}</h2>
                    <div class="actions" hidden=true data-scripted="">
                        <button type="button" class="btn btn-secondary btn-sm"><Icon glyph=Glyph::History />{t!(replay.submit)}</button>
                    </div>
                </div>
                <div class="card-body" aria-live="polite"><ReplayAnswer answer=first /></div>
            </section>
            <template>
                <p class="text-muted">{t!(replay.offline)}</p>
            </template>
        </FormAnswer>
    }
}

/// The answer, or what it is about.
#[component]
pub fn ReplayAnswer(answer: Option<Result<ReplayView, Refused>>) -> impl IntoView {
    let says = match answer {
        Some(Ok(replay)) => return view! { <ReplaySummary replay /> }.into_any(),
        Some(Err(refused)) if refused.errors.is_empty() => refused.message,
        Some(Err(_)) => t!(replay.form_invalid).to_owned(),
        None => t!(replay.description).to_owned(),
    };
    view! { <p class="text-muted">{says}</p> }.into_any()
}
