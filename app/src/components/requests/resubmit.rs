//! The way to try a request again.

use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, LinkButton, Size};

/// A request from the form would never release a job, so one that a token opened points to a new run.
pub(super) fn resubmit_offer(request: &RequestView, label: &'static str) -> AnyView {
    if request.via_token {
        return view! { <span class="text-muted">{t!(request.start_new_run)}</span> }.into_any();
    }
    let href = format!("/requests/new?from={}", request.id);
    view! { <LinkButton href size=Size::Small icon=Glyph::RotateCcw>{label}</LinkButton> }.into_any()
}
