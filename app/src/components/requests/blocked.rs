//! Explains why an approved request can't run now.

use governance::Violation;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::timing::violation_list;
use crate::form;
use crate::kit::{Button, Form, Glyph, Notice, Tone};
use crate::server_functions::requests::AllowOlderRequest;

/// Lists the reasons why a claim would be refused. If a newer request already ran, offers to allow this older one
/// anyway. Renders nothing if a claim would succeed.
#[component]
pub fn BlockedNotice(request: RequestView) -> impl IntoView {
    let RequestView { id, blocked_by, can_cancel, .. } = request;
    // Only members who can claim the request get the button. For an approved request, `can_cancel` implies that.
    let allow = (can_cancel && blocked_by.iter().any(Violation::is_newer_released)).then(|| {
        view! {
            <Form action={form::action::<AllowOlderRequest>()} bare=true>
                <input type="hidden" name="request" value=id.to_string() />
                <Button icon=Glyph::TriangleAlert>{t!(request_run.allow_older)}</Button>
            </Form>
        }
    });
    let (tone, icon, title) = match blocked_by.iter().all(Violation::is_wait) {
        true => (Tone::Info, Glyph::Hourglass, t!(timing.waiting_title)),
        false => (Tone::Warn, Glyph::TriangleAlert, t!(request_run.blocked_title)),
    };
    (!blocked_by.is_empty())
        .then(move || view! { <Notice tone icon title>{violation_list(&blocked_by)} {allow}</Notice> })
}
