//! Explains why an approved request can't run now.

use governance::Violation;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::app_error::to_sentence;
use crate::form;
use crate::kit::{Button, Form, Glyph, Notice, Tone};
use crate::server_functions::requests::AllowOlderRequest;
use crate::status::violation_text;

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
    let reasons: Vec<_> = blocked_by
        .iter()
        .map(|violation| view! { <li>{reveal_hidden(&to_sentence(&violation_text(violation))).0}</li> })
        .collect();
    (!reasons.is_empty()).then(move || {
        view! {
            <Notice tone=Tone::Warn title=t!(request_run.blocked_title)>
                <ul>{reasons}</ul>
                {allow}
            </Notice>
        }
    })
}
