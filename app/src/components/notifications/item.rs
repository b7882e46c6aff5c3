//! The list item shared by notifications and alerts.

use governance::Timestamp;
use leptos::prelude::*;
use words::view;

use crate::components::requests::visible::visible;
use crate::kit::{Glyph, Icon};
use crate::moment::Moment;

/// A list item that links to its subject. Unread items are bold, have a dot and are labelled for screen readers.
#[component]
pub(super) fn Item(
    icon: Glyph,
    href: String,
    sentence: String,
    /// A few short labels that identify the subject.
    about: AnyView,
    /// A comment or reason, on one line.
    text: Option<String>,
    at: Timestamp,
    moment: Moment,
    unread: bool,
    /// Whether to use the break-glass colours while the item is unread.
    #[prop(optional)]
    hazard: bool,
    /// Whether the item is on the notifications or alerts page, rather than in the compact bell menu.
    whole: bool,
    /// The "mark as read" form, shown only for unread items on a full page.
    read: AnyView,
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
                <p class="notification-sentence"><a href=href>{visible(&sentence).0}</a></p>
                <p class="notification-about">{about}</p>
                {quoted}
            </div>
            <div class="notification-end">
                <span>{if whole { moment.clock(at) } else { moment.ago(at) }}</span>
                {mark}
                {(unread && whole).then_some(read)}
            </div>
        </li>
    }
}
