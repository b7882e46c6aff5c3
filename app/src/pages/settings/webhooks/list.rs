//! `/settings/webhooks`: the list of webhooks.

use governance::Permission;
use governance::support::names::sort_key;
use leptos::prelude::*;
use messages::webhooks::WebhookView;
use service::webhooks;
use words::view;

use crate::components::settings::NotificationsFrame;
use crate::components::settings::webhooks::WebhookRow;
use crate::kit::{Card, Column, EmptyState, Glyph, LinkButton, Table, Variant};
use crate::pages::settings::require_permission;
use crate::session::{Viewer, system};
use crate::{AppError, page};

/// Lists each webhook with its events, state and last delivery.
#[component]
pub fn WebhooksPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let viewer = require_permission(Permission::OrganizationManage).await?;
            let mut webhooks = webhooks::list(&system()?, &viewer.caller).await?;
            // Sort here rather than in the service, so that the REST API keeps its order.
            webhooks.sort_by_cached_key(|webhook| sort_key(&webhook.name));
            Ok::<_, AppError>((viewer, webhooks))
        },
        |(viewer, webhooks)| render(viewer, webhooks),
    )
}

fn render(viewer: Viewer, webhooks: Vec<WebhookView>) -> impl IntoView {
    let moment = viewer.moment;
    let new = || {
        view! { <LinkButton href="/settings/webhooks/new" variant=Variant::Primary icon=Glyph::Plus>{t!(webhooks.new)}</LinkButton> }
    };
    let actions = (!webhooks.is_empty()).then(new);
    let list = if webhooks.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Webhook
                title=t!(webhooks.empty_title)
                text=t!(webhooks.empty_text)
            >
                {new()}
            </EmptyState>
        }
        .into_any()
    } else {
        let columns = [t!(webhooks.name), t!(webhooks.events), t!(webhooks.state), t!(webhooks.last_delivery)]
            .map(Column::text)
            .to_vec();
        let row = |webhook| view! { <WebhookRow webhook moment /> };
        let rows: Vec<_> = webhooks.into_iter().map(row).collect();
        view! { <Table caption=t!(webhooks.caption) columns>{rows}</Table> }.into_any()
    };
    view! {
        <NotificationsFrame viewer path="/settings/webhooks" actions=actions.map(IntoAny::into_any)>
            <Card flush=true>{list}</Card>
        </NotificationsFrame>
    }
}
