//! `/notifications/alerts`: the viewer's alerts, which can't be turned off.

use governance::wire::Page;
use governance::wire::notifications::AlertView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::notifications;
use service::page::PageRequest;
use words::view;

use super::list::tabs;
use crate::components::notifications::AlertLine;
use crate::kit::{Button, Card, EmptyState, Form, Glyph, PageHeader, Pagination, Tabs};
use crate::moment::Moment;
use crate::pages::days::group_by_day;
use crate::pages::link::link;
use crate::server_functions::notifications::MarkAlertsRead;
use crate::session::{system, viewer};
use crate::{AppError, form, page};

struct AlertsPageData {
    alerts: Page<AlertView>,
    /// The cursor of this page.
    after: Option<String>,
    /// The numbers of unread notifications and unread alerts.
    unread: (u64, u64),
    moment: Moment,
}

fn page_url(after: Option<&str>) -> String {
    link("/notifications/alerts", &[("after", after)])
}

/// `/notifications/alerts`
#[component]
pub fn AlertsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let after = page::query("after");
            let viewer = viewer().await?;
            let seek = PageRequest { after: after.clone(), limit: None };
            let found = notifications::list_alerts(&system()?, &viewer.caller, false, &seek).await?;
            let unread = (viewer.unread_notifications, viewer.unread_alerts);
            Ok::<_, AppError>(AlertsPageData { alerts: found, after, unread, moment: viewer.moment })
        },
        render,
    )
}

fn render(data: AlertsPageData) -> impl IntoView {
    let AlertsPageData { alerts: Page { items, next }, after, unread, moment } = data;
    let newest = after.as_ref().map(|_| page_url(None));
    let older = next.as_deref().map(|next| page_url(Some(next)));
    let current_url = page_url(after.as_deref());
    let count = items.len();
    let summary = t!(notifications.alerts_page_summary, count);
    // "Mark all as read" stops at the newest alert shown, so alerts that arrive later stay unread.
    let until = items.first().map(|first| first.event.sequence).filter(|_| unread.1 > 0 && newest.is_none());
    let back = current_url.clone();
    let mark_all = until.map(|until| {
        view! {
            <Form action={form::action::<MarkAlertsRead>()} bare=true>
                <input type="hidden" name="until" value=until.to_string() />
                <input type="hidden" name="next" value=back />
                <Button icon=Glyph::CheckCheck>{t!(notifications.mark_all_read)}</Button>
            </Form>
        }
    });
    let list = if items.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Siren
                title=t!(notifications.alerts_empty_title)
                text=t!(notifications.alerts_empty_text)
            />
        }
        .into_any()
    } else {
        render_by_day(&items, &current_url, moment).into_any()
    };
    view! {
        <Title text=t!(notifications.alerts) />
        <div id="notifications" class="page page-narrow" data-live="" data-live-requests="">
            <PageHeader
                title=t!(notifications.title)
                description=t!(notifications.alerts_description)
                actions=view! { {mark_all} }.into_any()
            />
            <Tabs label=t!(notifications.title) tabs=tabs("/notifications/alerts", unread) />
            <Card flush=true>{list}</Card>
            <Pagination newest older summary />
        </div>
    }
}

/// Renders the alerts grouped by day, newest first.
fn render_by_day(items: &[AlertView], current_url: &str, moment: Moment) -> AnyView {
    let line = |alert| view! { <AlertLine alert moment return_to=current_url /> };
    let lines = |items: &[AlertView]| items.iter().cloned().map(line).collect_view();
    group_by_day(items, moment, |alert| alert.event.at, |items| view! { <ul class="notifications">{lines(items)}</ul> })
}
