//! Renders one notification as a list item.

use governance::StateName;
use governance::event::NotificationKind;
use governance::wire::notifications::NotificationView;
use leptos::prelude::*;
use words::view;

use super::item::Item;
use crate::components::markdown;
use crate::components::plain_text::one_line;
use crate::components::requests::marks::StateBadge;
use crate::components::requests::visible::visible;
use crate::form;
use crate::kit::{Button, Form, Glyph, Size, Variant};
use crate::moment::Moment;
use crate::server_functions::notifications::MarkNotificationsRead;

/// A notification that links to its request. Opening the request marks the notification as read.
#[component]
pub fn NotificationLine(
    notification: NotificationView,
    moment: Moment,
    /// The page to return to after marking the notification as read. Empty in the bell menu, which has no room for that
    /// button or for the request's state.
    #[prop(into, optional)]
    page: String,
) -> impl IntoView {
    let NotificationView { id, kind, at, sentence, text, request, read_at, handled_at, .. } = notification;
    let whole = !page.is_empty();
    let title = format!("#{} {} {}", request.number, request.verb, visible(&request.target).0);
    let ends = request.expires_at.filter(|_| kind == NotificationKind::Expiring && handled_at.is_none());
    let label = t!(notifications.mark_read, sentence, title);
    let result = kind == NotificationKind::Decided && matches!(request.state, StateName::Succeeded | StateName::Failed);
    let text = text.map(|text| if result { one_line(&text) } else { markdown::plain(&text) });
    // Pending is the expected state, so it gets no badge.
    let news = whole && request.state != StateName::Pending;
    let about = view! {
        <span>{title}</span>
        {news.then(|| view! { <StateBadge state=request.state plain=true /> })}
        {ends.map(|ends| view! { <span>{rich!(notifications.ends, when = moment.distance(ends))}</span> })}
    };
    let read = view! {
        <Form action={form::action::<MarkNotificationsRead>()} bare=true>
            <input type="hidden" name="ids[]" value=id.to_string() />
            <input type="hidden" name="next" value=page />
            <Button variant=Variant::Ghost size=Size::Small icon=Glyph::Check label />
        </Form>
    };
    view! {
        <Item
            icon=glyph(kind, handled_at.is_some())
            href=format!("/approvals/{}", request.id)
            sentence
            about=about.into_any()
            text
            at
            moment
            unread=read_at.is_none()
            whole
            read=read.into_any()
        />
    }
}

fn glyph(kind: NotificationKind, handled: bool) -> Glyph {
    match kind {
        _ if handled => Glyph::CheckCheck,
        NotificationKind::Waiting => Glyph::Inbox,
        NotificationKind::Escalated => Glyph::Users,
        NotificationKind::Decided => Glyph::CircleCheck,
        NotificationKind::Lapsed => Glyph::Hourglass,
        NotificationKind::Expiring => Glyph::Timer,
        NotificationKind::Commented => Glyph::MessageSquare,
    }
}
