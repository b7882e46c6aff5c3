//! The way to try a request again.

use governance::wire::requests::{RequestContext, RequestView};
use leptos::prelude::*;
use words::view;

use crate::kit::{Glyph, LinkButton, Size};

pub const fn is_from_pipeline(request: &RequestView, context: &RequestContext) -> bool {
    request.opened_by.is_some() || context.origin.is_some()
}

/// A request from the form would never release a pipeline's job, so a pipeline's request points to a new run.
pub(super) fn resubmit_offer(request: &RequestView, is_from_pipeline: bool, label: &'static str) -> AnyView {
    if is_from_pipeline {
        return view! { <span class="text-muted">{t!(request.start_new_run)}</span> }.into_any();
    }
    let href = format!("/requests/new?from={}", request.id);
    view! { <LinkButton href size=Size::Small icon=Glyph::RotateCcw>{label}</LinkButton> }.into_any()
}
