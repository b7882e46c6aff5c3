//! A change of bindings that waits for approval.

use governance::request::StateName;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use crate::kit::{Notice, Tone};

/// What became of the change that the reader just asked for, with the way to its request.
#[component]
pub fn WaitingChange(
    /// The request that carries the change out.
    request: RequestView,
) -> impl IntoView {
    let (tone, title, says) = match request.state {
        StateName::Pending => (Tone::Info, t!(bindings.change_pending_title), t!(bindings.change_pending_text)),
        StateName::Succeeded => (Tone::Ok, t!(bindings.change_done_title), t!(bindings.change_done_text)),
        _ => (Tone::Warn, t!(bindings.change_failed_title), t!(bindings.change_failed_text)),
    };
    let href = format!("/approvals/{}", request.id);
    view! {
        <Notice tone title live=true>
            {says}
            <a class="link" href=href>{t!(bindings.change_link, number = request.number, target = request.target.name)}</a>
            "."
        </Notice>
    }
}
