//! Renders one notification as a list item.

use governance::StateName;
use governance::event::NotificationKind;
use governance::wire::notifications::NotificationView;
use leptos::prelude::*;
use words::view;

use super::item::NotificationItem;
use crate::components::markdown;
use crate::components::plain_text::one_line;
use crate::components::requests::badges::StateBadge;
use crate::components::requests::badges::headline_from_parts;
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
    return_to: String,
) -> impl IntoView {
    let NotificationView { id, kind, at, sentence, text, request, read_at, handled_at, .. } = notification;
    let is_full_page = !return_to.is_empty();
    let title = format!("#{} {}", request.number, headline_from_parts(request.action, &request.verb, &request.target));
    let ends = request.expires_at.filter(|_| kind == NotificationKind::Expiring && handled_at.is_none());
    let label = t!(notifications.mark_read, sentence, title);
    let result = kind == NotificationKind::Decided && matches!(request.state, StateName::Succeeded | StateName::Failed);
    let text = text.map(|text| if result { one_line(&text) } else { markdown::to_plain_text(&text) });
    // Pending is the expected state, so it gets no badge.
    let show_state = is_full_page && request.state != StateName::Pending;
    let about = view! {
        <span>{title}</span>
        {show_state.then(|| view! { <StateBadge state=request.state plain=true /> })}
        {ends.map(|ends| view! { <span>{rich!(notifications.ends, when = moment.relative_time(ends))}</span> })}
    };
    let read = view! {
        <Form action={form::action::<MarkNotificationsRead>()} bare=true>
            <input type="hidden" name="ids[]" value=id.to_string() />
            <input type="hidden" name="next" value=return_to />
            <Button variant=Variant::Ghost size=Size::Small icon=Glyph::Check label />
        </Form>
    };
    view! {
        <NotificationItem
            icon=notification_icon(kind, handled_at.is_some())
            href=format!("/approvals/{}", request.id)
            sentence
            subject=about.into_any()
            text
            at
            moment
            unread=read_at.is_none()
            is_full_page
            mark_read=read.into_any()
        />
    }
}

/// `handled` means that the user no longer needs to act on the notification.
fn notification_icon(kind: NotificationKind, handled: bool) -> Glyph {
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
