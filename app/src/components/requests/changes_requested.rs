//! The notice that an approver has requested changes.

use governance::StateName;
use governance::event::{EventKind, written};
use governance::ids::MemberId;
use governance::wire::events::EventView;
use governance::wire::requests::RequestView;
use leptos::prelude::*;
use words::view;

use super::can_ask;
use super::visible::visible;
use crate::kit::{Glyph, LinkButton, Notice, Size, Tone};
use crate::moment::Moment;

/// Finds the newest comment that requests changes and whose author hasn't reviewed. Returns `None` unless the request
/// is pending.
pub fn changes_requested<'a>(request: &RequestView, timeline: &'a [EventView]) -> Option<&'a EventView> {
    let asks = |event: &&EventView| {
        event.kind == Some(EventKind::RequestCommented) && event.detail["changesRequested"] == true
    };
    let reviewed = |event: &EventView| {
        request.reviews.iter().any(|review| event.actor.as_ref().is_some_and(|by| by.id == review.by.id))
    };
    let pending = request.state == StateName::Pending;
    timeline.iter().rev().filter(asks).find(|event| pending && !reviewed(event))
}

/// Shows who requested changes, and offers the requester a button to resubmit.
#[component]
pub fn ChangesRequested(
    request: RequestView,
    /// The comment event that requested the changes.
    by: EventView,
    /// The current user.
    me: MemberId,
    may_open: bool,
    moment: Moment,
) -> impl IntoView {
    let again = (may_open && request.requester.id == me.0 && can_ask(request.action)).then(|| {
        let form = format!("/requests/new?from={}", request.id);
        view! { <div class="actions"><LinkButton href=form size=Size::Small icon=Glyph::RotateCcw>{t!(request.resubmit_with_changes)}</LinkButton></div> }
    });
    let text = by.text.as_deref().map(|text| visible(&written(by.kind, text)).0);
    let name = visible(&by.who()).0;
    let event = format!("#event-{}", by.sequence);
    view! {
        <Notice tone=Tone::Warn icon=Glyph::MessageSquare title=t!(request.changes_requested_title, name)>
            {text.map(|text| view! { <p class="line-clamp-3" dir="auto">{text}</p> })}
            <p class="text-sm"><a class="link inline-block py-1" href=event>{moment.ago(by.at)}</a></p>
            {again}
        </Notice>
    }
}
