//! `/settings/webhooks/{id}`: one webhook.

use governance::Permission;
use governance::ids::WebhookId;
use governance::wire::Page;
use leptos::prelude::*;
use messages::webhooks::{DeliveryState, DeliveryView, WebhookBody, WebhookView};
use service::page::Seek;
use service::webhooks;
use words::view;

use super::LABELS;
use crate::components::settings::webhooks::{
    DeliveryTable, SecretCard, SecretShown, WebhookBadge, WebhookFields, WebhookStatus, delivery_state, look_again,
};
use crate::components::settings::{Destructive, Section, SettingsFrame};
use crate::form::Typed;
use crate::kit::{Button, Card, EmptyState, ErrorSummary, Form, Glyph, Pagination, Tab, Tabs, Variant};
use crate::moment::Moment;
use crate::pages::link::link;
use crate::pages::settings::reader_with;
use crate::server_functions::webhooks::{
    DeleteWebhook, RetryDeadDeliveries, RotateWebhookSecret, TestWebhook, UpdateWebhook,
};
use crate::session::{Viewer, system};
use crate::{Refused, form, page};

const SHOWN: u64 = 10;

struct WebhookPageData {
    viewer: Viewer,
    webhook: WebhookView,
    deliveries: Page<DeliveryView>,
    /// The state that the deliveries are filtered by.
    state: Option<DeliveryState>,
    /// The cursor of this page of deliveries.
    after: Option<String>,
}

/// Shows a webhook's status, deliveries and settings, and its secret if that was just created or rotated.
#[component]
pub fn WebhookPage() -> impl IntoView {
    page::inside(load(), body)
}

async fn load() -> Result<WebhookPageData, Refused> {
    let id: WebhookId = page::param("id")?;
    let (system, viewer) = (system()?, reader_with(Permission::OrganizationManage).await?);
    let state = page::query("state").and_then(|text| text.parse().ok());
    let after = page::query("after");
    let seek = Seek { after: after.clone(), limit: Some(SHOWN) };
    let webhook = webhooks::show(&system, &viewer.caller, id).await?;
    let deliveries = webhooks::deliveries(&system, &viewer.caller, id, state, &seek).await?;
    Ok(WebhookPageData { viewer, webhook, deliveries, state, after })
}

fn body(data: WebhookPageData) -> impl IntoView {
    let WebhookPageData { viewer, webhook, deliveries, state, after } = data;
    let moment = viewer.moment;
    let badges =
        view! { <span id="webhook-state" data-live=""><WebhookBadge webhook=webhook.clone() large=true /></span> };
    let again = look_again(deliveries.items.iter().map(|delivery| delivery.next_attempt_at), moment.now);
    view! {
        <SettingsFrame
            viewer
            section=Section::Webhooks
            title=webhook.name.clone()
            badges=Some(badges.into_any())
        >
            {form::secret().map(|secret| view! { <SecretShown secret /> })}
            <ErrorSummary title=t!(webhooks.test_failed) errors={form::of::<TestWebhook>().problems(&[])} />
            <ErrorSummary title=t!(webhooks.retry_failed) errors={form::of::<RetryDeadDeliveries>().problems(&[])} />
            <ErrorSummary title=t!(webhooks.rotate_failed) errors={form::of::<RotateWebhookSecret>().problems(&[])} />
            <div id="webhook-status" data-live="" data-live-again=again>
                <WebhookStatus webhook=webhook.clone() moment />
            </div>
            <Deliveries webhook=webhook.clone() deliveries state after moment />
            <EditWebhook webhook=webhook.clone() />
            {webhook.format.is_signed().then(|| view! { <SecretCard webhook=webhook.clone() moment /> })}
            <Destructive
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
fn EditWebhook(webhook: WebhookView) -> impl IntoView {
    let form = Typed::new(form::of::<UpdateWebhook>());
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
    };
    view! {
        <Card title=t!(webhooks.settings)>
            <Form action={form::action::<UpdateWebhook>()}>
                <ErrorSummary errors=form.problems(&LABELS) />
                <input type="hidden" name="id" value=id />
                <WebhookFields form stored keeps />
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
    let at = move |state: Option<DeliveryState>, after: Option<&str>| {
        link(&path, &[("state", state.map(DeliveryState::key)), ("after", after)])
    };
    let mut tabs = vec![Tab::new(t!(webhooks.deliveries_all), at(None, None), state.is_none())];
    tabs.extend(DeliveryState::ALL.into_iter().map(|each| {
        let tab = Tab::new(delivery_state(each), at(Some(each), None), state == Some(each));
        match each {
            DeliveryState::Waiting => tab.count(webhook.waiting),
            DeliveryState::Dead => tab.count(webhook.dead),
            DeliveryState::Delivered | DeliveryState::Cancelled => tab,
        }
    }));
    let newest = after.map(|_| at(state, None));
    let older = deliveries.next.as_deref().map(|next| at(state, Some(next)));
    let (count, several) = (deliveries.items.len(), newest.is_some() || older.is_some());
    let summary = t!(webhooks.deliveries_page_summary, count);
    let pages = several.then(|| view! { <div class="card-footer"><Pagination newest older summary /></div> });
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
