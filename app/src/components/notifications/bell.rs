//! The notification bell in the top bar.

use governance::wire::notifications::{AlertView, NotificationView};
use leptos::prelude::*;
use service::notifications::MAX_UNREAD_COUNT;
use words::view;

use super::{AlertLine, NotificationLine};
use crate::kit::{Count, Glyph, Icon, Menu, MenuItem};
use crate::moment::Moment;

/// Shows the unread count and a menu of the latest notifications. Renders a single `#bell` element, so that live
/// updates can replace it as a whole.
#[component]
pub fn Bell(
    /// The number of unread notifications and alerts.
    unread: u64,
    /// The newest unread alerts.
    #[prop(optional)]
    unread_alerts: Vec<AlertView>,
    /// The newest notifications, read or unread.
    latest: Vec<NotificationView>,
    moment: Moment,
) -> impl IntoView {
    let label = match unread {
        0 => t!(notifications.title).to_owned(),
        1..MAX_UNREAD_COUNT => t!(notifications.bell_label, count = unread),
        _ => t!(notifications.bell_label_many, count = MAX_UNREAD_COUNT - 1),
    };
    let button = view! {
        <Icon glyph=Glyph::Bell />
        <span class="bell-count" aria-hidden="true" data-counted="" hidden=unread == 0>
            <Count value=unread accent=true live="unread" />
        </span>
    };
    let lines: Vec<_> =
        latest.into_iter().map(|notification| view! { <NotificationLine notification moment /> }).collect();
    let list = if lines.is_empty() {
        view! { <p class="bell-none">{t!(notifications.bell_empty)}</p> }.into_any()
    } else {
        view! { <ul>{lines}</ul> }.into_any()
    };
    let alerts = (!unread_alerts.is_empty()).then(|| {
        let lines = unread_alerts.into_iter().map(|alert| view! { <AlertLine alert moment /> });
        view! {
            <p class="menu-label">{t!(notifications.alerts)}</p>
            <ul>{lines.collect_view()}</ul>
            <MenuItem href="/notifications/alerts" icon=Glyph::Siren>{t!(notifications.all_alerts)}</MenuItem>
            <div class="menu-separator"></div>
        }
    });
    view! {
        <div class="bell" id="bell" data-live="">
            <Menu id="bell-menu" label class="btn btn-ghost btn-icon" end=true button=button.into_any()>
                {alerts}
                <p class="menu-label">{t!(notifications.title)}</p>
                {list}
                <div class="menu-separator"></div>
                <MenuItem href="/notifications" icon=Glyph::ArrowRight>{t!(notifications.all_notifications)}</MenuItem>
            </Menu>
        </div>
    }
}
