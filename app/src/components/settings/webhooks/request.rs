//! The card that shows a delivery's HTTP request.

use leptos::prelude::*;
use messages::webhooks::DeliveryDetail;
use reader::pretty_print_json;
use words::view;

use crate::kit::{Card, Code, CodeBlock, Fact, Facts};

/// Shows the request's body and explains its headers.
#[component]
pub fn RequestCard(
    detail: DeliveryDetail,
    /// Whether the webhook has the Slack format, which has no signature headers.
    #[prop(optional)]
    slack: bool,
) -> impl IntoView {
    let id = detail.delivery.id.to_string();
    let body = if detail.body.is_empty() {
        view! { <p class="text-muted">{t!(webhooks.no_body_yet)}</p> }.into_any()
    } else {
        let text = pretty_print_json(&detail.body, false).unwrap_or(detail.body);
        view! { <CodeBlock label=t!(webhooks.body) wrap=true text /> }.into_any()
    };
    let (description, headers) = if slack {
        (t!(webhooks.request_description_slack), None)
    } else {
        let description = t!(webhooks.request_description);
        (description, Some(view! { <SignedHeaders id /> }))
    };
    view! {
        <Card title=t!(webhooks.request) description>
            <div class="grid gap-4">
                {headers}
                {body}
            </div>
        </Card>
    }
}

/// Explains the headers that a receiver uses to verify a delivery.
#[component]
fn SignedHeaders(id: String) -> impl IntoView {
    view! {
        <Facts>
            <Fact term="webhook-id">{rich!(webhooks.id_header, id = <Code>{id}</Code>)}</Fact>
            <Fact term="webhook-timestamp">{t!(webhooks.timestamp_header)}</Fact>
            <Fact term="webhook-signature">{t!(webhooks.signature_header)}</Fact>
            <Fact term="content-type"><Code>"application/cloudevents+json; charset=utf-8"</Code></Fact>
        </Facts>
    }
}
