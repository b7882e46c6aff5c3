//! The list item shared by notifications and alerts.

use governance::Timestamp;
use leptos::prelude::*;
use words::view;

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Glyph, Icon};
use crate::moment::Moment;

/// A list item that links to its subject. Unread items are bold, have a dot and are labelled for screen readers.
#[component]
pub(super) fn NotificationItem(
    icon: Glyph,
    href: String,
    sentence: String,
    /// A few short labels that identify the subject.
    subject: AnyView,
    /// A comment or reason, on one line.
    text: Option<String>,
    at: Timestamp,
    moment: Moment,
    unread: bool,
    /// Whether to use the break-glass colours while the item is unread.
    #[prop(optional)]
    hazard: bool,
    /// Whether the item is on the notifications or alerts page, rather than in the compact bell menu.
    is_full_page: bool,
    /// The "mark as read" form, shown only for unread items on a full page.
    mark_read: AnyView,
) -> impl IntoView {
    let class = match (unread, hazard) {
        (true, true) => "notification notification-unread notification-hazard",
        (true, false) => "notification notification-unread",
        (false, _) => "notification",
    };
    let quoted = text.map(|text| view! { <p class="notification-text">{text}</p> });
    let mark = unread.then(|| {
        view! {
            <span class="notification-dot" aria-hidden="true"></span>
            <span class="sr-only">{t!(notifications.unread)}</span>
        }
    });
    view! {
        <li class=class>
            <Icon glyph=icon />
            <div class="notification-main">
                <p class="notification-sentence"><a href=href>{reveal_hidden(&sentence).0}</a></p>
                <p class="notification-about">{subject}</p>
                {quoted}
            </div>
            <div class="notification-end">
                <span>{if is_full_page { moment.time_of_day(at) } else { moment.ago(at) }}</span>
                {mark}
                {(unread && is_full_page).then_some(mark_read)}
            </div>
        </li>
    }
}
