//! `/notifications`: the viewer's notifications, grouped by day.

use governance::wire::Page;
use governance::wire::notifications::NotificationView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::notifications;
use service::page::PageRequest;
use words::view;

use crate::components::notifications::NotificationLine;
use crate::kit::{Button, Card, EmptyState, Form, Glyph, LinkButton, PageHeader, Pagination, Tab, Tabs};
use crate::moment::Moment;
use crate::pages::days::group_by_day;
use crate::pages::link::link;
use crate::server_functions::notifications::MarkNotificationsRead;
use crate::session::{system, viewer};
use crate::{AppError, form, page};

struct NotificationsPageData {
    notifications: Page<NotificationView>,
    only_unread: bool,
    /// The cursor of this page.
    after: Option<String>,
    /// The number of unread notifications on all pages.
    unread: u64,
    /// The number of unread alerts.
    alerts: u64,
    moment: Moment,
}

impl NotificationsPageData {
    fn page_url(&self, after: Option<&str>) -> String {
        link("/notifications", &[("unread", self.only_unread.then_some("true")), ("after", after)])
    }
}

/// `/notifications`
#[component]
pub fn NotificationsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let only_unread = page::query("unread").is_some();
            let after = page::query("after");
            let viewer = viewer().await?;
            let seek = PageRequest { after: after.clone(), limit: None };
            let found = notifications::list(&system()?, &viewer.caller, only_unread, &seek).await?;
            Ok::<_, AppError>(NotificationsPageData {
                notifications: found,
                only_unread,
                after,
                unread: viewer.unread_notifications,
                alerts: viewer.unread_alerts,
                moment: viewer.moment,
            })
        },
        render,
    )
}

fn render(data: NotificationsPageData) -> impl IntoView {
    let newest = data.after.as_ref().map(|_| data.page_url(None));
    let older = data.notifications.next.as_deref().map(|next| data.page_url(Some(next)));
    let current_url = data.page_url(data.after.as_deref());
    let next = current_url.clone();
    let NotificationsPageData {
        notifications: Page { items, next: next_cursor },
        only_unread,
        unread,
        alerts,
        moment,
        ..
    } = data;
    let tabs = tabs(if only_unread { UNREAD_URL } else { ALL_URL }, (unread, alerts));
    let count = items.len();
    let summary = t!(notifications.page_summary, count);
    // "Mark all as read" stops at the newest notification shown, so those that arrive later stay unread.
    let until = items.first().map(|first| first.at);
    // The unread count can be stale, so trust the rows if they all fit on this page.
    let has_unread = unread > 0 && (next_cursor.is_some() || items.iter().any(|item| item.read_at.is_none()));
    let mark_all = until.filter(|_| has_unread && newest.is_none()).map(|until| {
        view! {
            <Form action={form::action::<MarkNotificationsRead>()} bare=true>
                <input type="hidden" name="until" value=until.to_rfc3339() />
                <input type="hidden" name="next" value=next />
                <Button icon=Glyph::CheckCheck>{t!(notifications.mark_all_read)}</Button>
            </Form>
        }
    });
    let actions = view! {
        <LinkButton href="/account#notifications" icon=Glyph::Settings>{t!(notifications.settings)}</LinkButton>
        {mark_all}
    };
    let list = if items.is_empty() {
        empty_state(only_unread).into_any()
    } else {
        render_by_day(&items, &current_url, moment).into_any()
    };
    view! {
        <Title text=t!(notifications.title) />
        <div id="notifications" class="page page-narrow" data-live="" data-live-requests="">
            <PageHeader
                title=t!(notifications.title)
                description=t!(notifications.description)
                actions=actions.into_any()
            />
            <Tabs label=t!(notifications.title) tabs />
            <Card flush=true>{list}</Card>
            <Pagination newest older summary />
        </div>
    }
}

const ALL_URL: &str = "/notifications";
const UNREAD_URL: &str = "/notifications?unread=true";
const ALERTS_URL: &str = "/notifications/alerts";

/// Builds the tabs. `unread` holds the numbers of unread notifications and unread alerts.
pub(super) fn tabs(current: &str, unread: (u64, u64)) -> Vec<Tab> {
    vec![
        Tab::new(t!(notifications.tab_all), ALL_URL, current == ALL_URL),
        Tab::new(t!(notifications.unread), UNREAD_URL, current == UNREAD_URL).count(unread.0),
        Tab::new(t!(notifications.alerts), ALERTS_URL, current == ALERTS_URL).count(unread.1),
    ]
}

fn empty_state(only_unread: bool) -> impl IntoView {
    if only_unread {
        return view! {
            <EmptyState icon=Glyph::Bell title=t!(notifications.all_read_title) text=t!(notifications.all_read_text)>
                <LinkButton href="/notifications">{t!(notifications.all_notifications)}</LinkButton>
            </EmptyState>
        };
    }
    view! {
        <EmptyState
            icon=Glyph::Bell
            title=t!(notifications.empty_title)
            text=t!(notifications.empty_text)
        >
            <LinkButton href="/approvals">{t!(notifications.empty_link)}</LinkButton>
        </EmptyState>
    }
}

/// Renders the notifications grouped by day, newest first.
fn render_by_day(items: &[NotificationView], current_url: &str, moment: Moment) -> AnyView {
    let line = |notification| view! { <NotificationLine notification moment return_to=current_url /> };
    let lines = |items: &[NotificationView]| items.iter().cloned().map(line).collect_view();
    group_by_day(items, moment, |item| item.at, |items| view! { <ul class="notifications">{lines(items)}</ul> })
}
