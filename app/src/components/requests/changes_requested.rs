//! The notice that an approver has requested changes.

use governance::StateName;
use governance::event::{EventKind, to_plain_text};
use governance::ids::MemberId;
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use super::is_in_request_form;
use crate::kit::{Glyph, LinkButton, Notice, Size, Tone};
use crate::moment::Moment;

pub fn requests_changes(event: &EventView) -> bool {
    event.kind == Some(EventKind::RequestCommented) && event.detail["changesRequested"] == true
}

/// Finds the newest comment that requests changes and whose author hasn't reviewed. Returns `None` unless the request
/// is pending.
pub fn find_change_request<'a>(request: &RequestView, timeline: &'a [EventView]) -> Option<&'a EventView> {
    let has_reviewed = |event: &EventView| {
        request.reviews.iter().any(|review| event.actor.as_ref().is_some_and(|by| by.id == review.by.id))
    };
    let pending = request.state == StateName::Pending;
    timeline.iter().rev().filter(|event| requests_changes(event)).find(|event| pending && !has_reviewed(event))
}

/// Shows who requested changes, and offers the requester a button to resubmit.
#[component]
pub fn ChangesRequestedNotice(
    request: RequestView,
    /// The comment event that requested the changes.
    comment: EventView,
    me: MemberId,
    can_open_requests: bool,
    moment: Moment,
) -> impl IntoView {
    let resubmit = (can_open_requests && request.requester.id == me.0 && is_in_request_form(request.action)).then(|| {
        let form = format!("/requests/new?from={}", request.id);
        view! { <div class="actions"><LinkButton href=form size=Size::Small icon=Glyph::RotateCcw>{t!(request.resubmit_with_changes)}</LinkButton></div> }
    });
    let text = comment.text.as_deref().map(|text| reveal_hidden(&to_plain_text(comment.kind, text)).0);
    let name = reveal_hidden(&comment.actor_name()).0;
    let event = format!("#event-{}", comment.sequence);
    view! {
        <Notice tone=Tone::Warn icon=Glyph::MessageSquare title=t!(request.changes_requested_title, name)>
            {text.map(|text| view! { <p class="line-clamp-3" dir="auto">{text}</p> })}
            <p class="text-sm"><a class="link inline-block py-1" href=event>{moment.ago(comment.at)}</a></p>
            {resubmit}
        </Notice>
    }
}
