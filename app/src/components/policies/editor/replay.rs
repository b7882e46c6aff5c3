//! Shows how the draft policy would have affected the requests of the last 30 days.

use governance::wire::replays::ReplayView;
use leptos::prelude::*;
use words::view;

use crate::AppError;
use crate::components::replays::ReplaySummary;
use crate::form;
use crate::kit::{FormAnswer, Glyph, Icon, Notice, Tone};
use crate::server_functions::policies::replay::ReplayPolicy;

/// Shows which past requests would have required approval. A replay reads a month of requests, so it runs only on a
/// button click. Without JavaScript, it runs with the preview.
#[component]
pub(super) fn ReplayDraft(
    /// The form's element id.
    form: &'static str,
    /// The result at the time of rendering, if a replay was requested.
    initial: Option<Result<ReplayView, AppError>>,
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
                <div class="card-body pb-0" hidden=true data-outdated=""><Notice tone=Tone::Warn title=t!(replay.outdated_title)>{t!(replay.outdated_text)}</Notice></div>
                <div class="card-body" aria-live="polite"><ReplayFragment answer=initial /></div>
            </section>
            <template>
                <p class="text-muted">{t!(replay.offline)}</p>
            </template>
        </FormAnswer>
    }
}

/// Shows the replay's summary or error, or an explanation of the feature if no replay has run.
#[component]
pub fn ReplayFragment(answer: Option<Result<ReplayView, AppError>>) -> impl IntoView {
    let message = match answer {
        Some(Ok(replay)) => return view! { <ReplaySummary replay /> }.into_any(),
        Some(Err(refused)) if refused.errors.is_empty() => refused.message,
        Some(Err(_)) => t!(replay.form_invalid).to_owned(),
        None => t!(replay.description).to_owned(),
    };
    view! { <p class="text-muted">{message}</p> }.into_any()
}
