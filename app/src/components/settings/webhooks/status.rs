//! The status card of a webhook.

use governance::timing::time::instant_in_words;
use leptos::prelude::*;
use messages::outgoing::TargetNames;
use messages::webhooks::WebhookView;
use words::view;

use super::{DeliveryBadge, describe_attempt, describe_event_patterns};
use crate::form;
use crate::kit::{Button, Card, Fact, Facts, Form, Glyph, Notice, Size, Tone};
use crate::moment::Moment;
use crate::server_functions::webhooks::{RetryDeadDeliveries, TestWebhook};
use crate::status::to_sentence;

/// Shows a webhook's URL, events, last delivery and backlog, with buttons to send a test and to retry.
#[component]
pub fn WebhookStatus(webhook: WebhookView, moment: Moment) -> impl IntoView {
    let targets = webhook.targets();
    let disabled = webhook.disabled_because.as_deref().map(to_sentence).map(|disabled_reason| {
        view! {
            <Notice tone=Tone::Danger title=t!(webhooks.disabled_title)>
                <p>{rich!(webhooks.disabled_text, reason = disabled_reason)}</p>
            </Notice>
        }
    });
    let paused = webhook.paused_until.filter(|_| webhook.enabled).map(|until| {
        let until = instant_in_words(until, moment.zone);
        view! { <Notice tone=Tone::Warn title=t!(webhooks.paused_title, until)><p>{t!(webhooks.paused_text)}</p></Notice> }
    });
    let last = match webhook.last_delivery.clone() {
        Some(last) => {
            let href = format!("/settings/webhooks/{}/deliveries/{}", webhook.id, last.id);
            view! {
                <span class="flex flex-wrap items-center gap-x-2">
                    <DeliveryBadge state=last.state failed=last.error.is_some() />
                    <a class="link" href=href>{moment.ago(last.at)}</a>
                </span>
                <span class="text-sm text-muted">{describe_attempt(last.status, last.error.as_deref())}</span>
            }
            .into_any()
        }
        None => view! { <span class="text-muted">{t!(webhooks.nothing_sent)}</span> }.into_any(),
    };
    let test = webhook.enabled.then(|| {
        view! {
            <Form action={form::action::<TestWebhook>()} bare=true>
                <input type="hidden" name="id" value=webhook.id.to_string() />
                <Button size=Size::Small icon=Glyph::Send>{t!(webhooks.send_test)}</Button>
            </Form>
        }
        .into_any()
    });
    let (url, events) = (webhook.url.clone(), describe_event_patterns(&webhook.events));
    let targets = (targets != TargetNames::default())
        .then(|| view! { <Fact term=t!(webhooks.limited_to)>{targets.describe()}</Fact> });
    let (waiting, created_at) = (webhook.waiting, webhook.created_at);
    let facts = view! {
        <div class="grid gap-4">
            {disabled}
            {paused}
            <Facts>
                <Fact term=t!(webhooks.url)><span class="break-all">{url}</span></Fact>
                <Fact term=t!(webhooks.events)>{events}</Fact>
                {targets}
                <Fact term=t!(webhooks.last_delivery)>{last}</Fact>
                <Fact term=t!(webhooks.waiting)>{waiting}</Fact>
                <Fact term=t!(webhooks.given_up)><DeadDeliveries webhook /></Fact>
                <Fact term=t!(webhooks.created)>{moment.ago(created_at)}</Fact>
            </Facts>
        </div>
    };
    match test {
        Some(test) => view! { <Card title=t!(webhooks.status) actions=test>{facts}</Card> }.into_any(),
        None => view! { <Card title=t!(webhooks.status)>{facts}</Card> }.into_any(),
    }
}

/// Shows how many deliveries failed and are no longer retried automatically, with a button that retries them.
#[component]
fn DeadDeliveries(webhook: WebhookView) -> impl IntoView {
    let retry = (webhook.dead > 0 && webhook.enabled).then(|| {
        view! {
            <Form action={form::action::<RetryDeadDeliveries>()} bare=true>
                <input type="hidden" name="id" value=webhook.id.to_string() />
                <Button size=Size::Small icon=Glyph::RefreshCw>{t!(webhooks.retry_all)}</Button>
            </Form>
        }
    });
    view! { <div class="flex flex-wrap items-center gap-3">{webhook.dead} {retry}</div> }
}
