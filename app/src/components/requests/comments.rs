//! The latest comments on a pending request. They stand above the change, so that an approver can't miss a warning.

use governance::event::{EventKind, to_plain_text};
use governance::wire::events::EventView;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use crate::kit::{Glyph, Icon};
use crate::moment::Moment;

const MAX_COMMENTS: usize = 3;

/// Returns the comments, with or without a review, the oldest first. Leaves out `except`, which has its own notice.
pub fn find_comments(timeline: &[EventView], except: Option<&EventView>) -> Vec<EventView> {
    let is_comment = |event: &&EventView| {
        matches!(event.kind, Some(EventKind::RequestCommented | EventKind::RequestReviewed))
            && event.text.as_ref().is_some_and(|text| !text.is_empty())
            && except.is_none_or(|except| except.id != event.id)
    };
    timeline.iter().filter(is_comment).cloned().collect()
}

#[component]
pub fn RecentComments(comments: Vec<EventView>, moment: Moment) -> impl IntoView {
    let (earlier, latest) = comments.split_at(comments.len().saturating_sub(MAX_COMMENTS));
    let link = earlier.first().map(|first| {
        let href = format!("#event-{}", first.sequence);
        view! { <li><a class="link text-sm" href=href>{t!(request.earlier_comments, count = earlier.len())}</a></li> }
    });
    let item = |event: &EventView| {
        let text = reveal_hidden(&to_plain_text(event.kind, event.text.as_deref().unwrap_or_default())).0;
        let (name, href) = (reveal_hidden(&event.actor_name()).0, format!("#event-{}", event.sequence));
        view! {
            <li>
                <Icon glyph=Glyph::MessageSquare />
                <p class="line-clamp-3"><a href=href><bdi>{name}</bdi> ", " {moment.ago(event.at)}</a> " " <bdi>{text}</bdi></p>
            </li>
        }
    };
    let items: Vec<_> = latest.iter().map(item).collect();
    (!items.is_empty())
        .then(|| view! { <ul class="recent-comments" aria-label=t!(request.comments_label)>{link} {items}</ul> })
}
