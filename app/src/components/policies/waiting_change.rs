//! The notice about a binding change that requires approval.

use governance::request::StateName;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use crate::kit::{Notice, Tone};

/// Shows the state of the change that the user just requested, with a link to its request.
#[component]
pub fn ChangeRequestNotice(
    /// The request that applies the change.
    request: RequestView,
) -> impl IntoView {
    let (tone, title, message) = match request.state {
        StateName::Pending => (Tone::Info, t!(bindings.change_pending_title), t!(bindings.change_pending_text)),
        StateName::Succeeded => (Tone::Ok, t!(bindings.change_done_title), t!(bindings.change_done_text)),
        _ => (Tone::Warn, t!(bindings.change_failed_title), t!(bindings.change_failed_text)),
    };
    let href = format!("/approvals/{}", request.id);
    view! {
        <Notice tone title live=true>
            {message}
            <a class="link" href=href>{t!(bindings.change_link, number = request.number, target = request.target.name)}</a>
            "."
        </Notice>
    }
}
