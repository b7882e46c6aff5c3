//! `/settings/webhooks/{id}`: one webhook.

use governance::Permission;
use governance::ids::WebhookId;
use governance::wire::Page;
use leptos::prelude::*;
use messages::webhooks::{DeliveryState, DeliveryView, WebhookBody, WebhookView};
use service::page::PageRequest;
use service::revisions::Record;
use service::webhooks;
use words::view;

use super::LABELS;
use crate::components::settings::webhooks::{
    DeliveryTable, NewSigningSecret, SecretCard, TargetChoices, WebhookBadge, WebhookFields, WebhookStatus,
    delivery_state_label, poll_delay_ms,
};
use crate::components::settings::{DestructiveActionCard, SettingsFrame, SettingsSection};
use crate::form::{FormHandle, RevisionInput};
use crate::kit::{Button, Card, EmptyState, ErrorSummary, Form, Glyph, Pagination, Tab, Tabs, Variant};
use crate::moment::Moment;
use crate::pages::link::link;
use crate::pages::settings::require_permission;
use crate::server_functions::webhooks::{
    DeleteWebhook, RetryDeadDeliveries, RotateWebhookSecret, TestWebhook, UpdateWebhook,
};
use crate::session::{Viewer, system};
use crate::{AppError, form, page};

const DELIVERIES_PER_PAGE: u64 = 10;

struct WebhookPageData {
    viewer: Viewer,
    webhook: WebhookView,
    targets: TargetChoices,
    deliveries: Page<DeliveryView>,
    /// The state that the deliveries are filtered by.
    state: Option<DeliveryState>,
    /// The cursor of this page of deliveries.
    after: Option<String>,
}

/// Shows a webhook's status, deliveries and settings, and its secret if that was just created or rotated.
#[component]
pub fn WebhookPage() -> impl IntoView {
    page::load_in_frame(load(), render)
}

async fn load() -> Result<WebhookPageData, AppError> {
    let id: WebhookId = page::param("id")?;
    let (system, viewer) = (system()?, require_permission(Permission::OrganizationManage).await?);
    let state = page::query("state").and_then(|text| text.parse().ok());
    let after = page::query("after");
    let seek = PageRequest { after: after.clone(), limit: Some(DELIVERIES_PER_PAGE) };
    let webhook = webhooks::show(&system, &viewer.caller, id).await?;
    let deliveries = webhooks::deliveries(&system, &viewer.caller, id, state, &seek).await?;
    let targets = TargetChoices::load(&system, &viewer.caller, webhook.targets()).await?;
    Ok(WebhookPageData { viewer, webhook, targets, deliveries, state, after })
}

fn render(data: WebhookPageData) -> impl IntoView {
    let WebhookPageData { viewer, webhook, targets, deliveries, state, after } = data;
    let moment = viewer.moment;
    let badges =
        view! { <span id="webhook-state" data-live=""><WebhookBadge webhook=webhook.clone() large=true /></span> };
    let refresh_ms = poll_delay_ms(deliveries.items.iter().map(|delivery| delivery.next_attempt_at), moment.now);
    view! {
        <SettingsFrame
            viewer
            section=SettingsSection::Notifications
            title=webhook.name.clone()
            badges=Some(badges.into_any())
        >
            {form::secret().map(|secret| view! { <NewSigningSecret secret /> })}
            <ErrorSummary title=t!(webhooks.test_failed) errors={form::state_for::<TestWebhook>().problems(&[])} />
            <ErrorSummary title=t!(webhooks.retry_failed) errors={form::state_for::<RetryDeadDeliveries>().problems(&[])} />
            <ErrorSummary title=t!(webhooks.rotate_failed) errors={form::state_for::<RotateWebhookSecret>().problems(&[])} />
            <div id="webhook-status" data-live="" data-live-again=refresh_ms>
                <WebhookStatus webhook=webhook.clone() moment />
            </div>
            <Deliveries webhook=webhook.clone() deliveries state after moment />
            <EditWebhook webhook=webhook.clone() targets />
            {webhook.format.is_signed().then(|| view! { <SecretCard webhook=webhook.clone() moment /> })}
            <DestructiveActionCard
                id="delete"
                title=t!(webhooks.delete)
                text=t!(webhooks.delete_text)
                question=t!(webhooks.delete_question, name = webhook.name)
                action={form::action::<DeleteWebhook>()}
                target=webhook.id.to_string()
            />
        </SettingsFrame>
    }
}

#[component]
fn EditWebhook(webhook: WebhookView, targets: TargetChoices) -> impl IntoView {
    let form = FormHandle::new(form::state_for::<UpdateWebhook>());
    let record = Record::Webhook(webhook.id);
    let id = webhook.id.to_string();
    let format = webhook.format;
    // A Slack webhook's URL is a secret, so its redacted form appears only as a hint. An empty field keeps the URL.
    let url = if format.is_signed() { webhook.url.clone() } else { String::new() };
    let keeps = (!format.is_signed()).then_some(webhook.url);
    let stored = WebhookBody {
        name: webhook.name,
        format: Some(format),
        url,
        events: webhook.events,
        enabled: webhook.enabled,
        cdevents: webhook.cdevents,
        chat: webhook.chat,
        projects: None,
        clusters: None,
    };
    view! {
        <Card title=t!(webhooks.settings)>
            <Form action={form::action::<UpdateWebhook>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <RevisionInput record form />
                <input type="hidden" name="id" value=id />
                <WebhookFields form stored redacted_url=keeps targets />
                <div class="actions"><Button variant=Variant::Primary>{t!(webhooks.save)}</Button></div>
            </Form>
        </Card>
    }
}

/// A page of the webhook's deliveries, optionally filtered by state.
#[component]
fn Deliveries(
    webhook: WebhookView,
    deliveries: Page<DeliveryView>,
    state: Option<DeliveryState>,
    after: Option<String>,
    moment: Moment,
) -> impl IntoView {
    let path = format!("/settings/webhooks/{}", webhook.id);
    let page_url = move |state: Option<DeliveryState>, after: Option<&str>| {
        link(&path, &[("state", state.map(<&str>::from)), ("after", after)])
    };
    let mut tabs = vec![Tab::new(t!(webhooks.deliveries_all), page_url(None, None), state.is_none())];
    tabs.extend(DeliveryState::ALL.into_iter().map(|each| {
        let tab = Tab::new(delivery_state_label(each), page_url(Some(each), None), state == Some(each));
        match each {
            DeliveryState::Waiting => tab.count(webhook.waiting),
            DeliveryState::Dead => tab.count(webhook.dead),
            DeliveryState::Delivered | DeliveryState::Cancelled => tab,
        }
    }));
    let newest = after.map(|_| page_url(state, None));
    let older = deliveries.next.as_deref().map(|next| page_url(state, Some(next)));
    let (count, is_paginated) = (deliveries.items.len(), newest.is_some() || older.is_some());
    let summary = t!(webhooks.deliveries_page_summary, count);
    let pages = is_paginated.then(|| view! { <div class="card-footer"><Pagination newest older summary /></div> });
    let list = if deliveries.items.is_empty() {
        let (title, text) = match state {
            None => (t!(webhooks.nothing_sent), t!(webhooks.deliveries_empty_text)),
            Some(_) => (t!(webhooks.deliveries_filtered_title), t!(webhooks.deliveries_filtered_text)),
        };
        view! { <EmptyState icon=Glyph::Send title text /> }.into_any()
    } else {
        view! { <DeliveryTable deliveries=deliveries.items moment /> }.into_any()
    };
    view! {
        <div id="deliveries" data-live="">
            <Card title=t!(webhooks.deliveries) flush=true>
                <Tabs label=t!(webhooks.deliveries_tabs) tabs />
                {list}
                {pages}
            </Card>
        </div>
    }
}
