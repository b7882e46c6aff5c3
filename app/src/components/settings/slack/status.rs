//! The state of the connection to Slack.

use leptos::prelude::*;
use messages::slack_app::SlackTransport;
use service::slack::{SlackOverview, SocketState};
use words::view;

use crate::form;
use crate::kit::{Badge, Button, Card, Fact, Facts, Form, Glyph, Notice, Size, Tone};
use crate::moment::Moment;
use crate::server_functions::slack::TestSlack;
use crate::status::to_sentence;

/// One server has two sockets for a moment, when it replaces one.
const MAX_OWN_SOCKETS: u32 = 2;

#[component]
pub fn StatusCard(overview: SlackOverview, request_url: String, moment: Moment) -> impl IntoView {
    let SlackOverview { workspace, transport, socket, last_click_at, waiting, last_failure, .. } = overview;
    let test = view! {
        <Form action={form::action::<TestSlack>()} bare=true>
            <Button size=Size::Small icon=Glyph::Send>{t!(slack.send_test)}</Button>
        </Form>
    };
    let shared = match &socket {
        Some(SocketState::Connected { sockets, .. }) if *sockets > MAX_OWN_SOCKETS => Some(*sockets),
        _ => None,
    };
    let connection = match (transport, socket) {
        (SlackTransport::Http, _) => {
            view! { <Fact term=t!(slack.request_url)><span class="break-all">{request_url}</span></Fact> }.into_any()
        }
        (SlackTransport::Socket, state) => {
            let (tone, label, detail) = match state {
                Some(SocketState::Connected { since, sockets }) => {
                    let detail = view! { {rich!(slack.socket_opened, when = moment.ago(since))} " " {t!(slack.socket_count, count = sockets)} };
                    (Tone::Ok, t!(slack.state_connected), detail.into_any())
                }
                Some(SocketState::Failed(reason)) => (
                    Tone::Danger,
                    t!(slack.state_failed),
                    t!(slack.socket_retries, reason = to_sentence(&reason)).into_any(),
                ),
                Some(SocketState::Connecting) | None => {
                    (Tone::Warn, t!(slack.state_connecting), t!(slack.socket_pending).into_any())
                }
            };
            view! { <Fact term=t!(slack.socket)><Badge tone>{label}</Badge><p class="text-sm break-words text-muted">{detail}</p></Fact> }.into_any()
        }
    };
    let last_click = last_click_at.map_or_else(|| t!(slack.no_click).into_any(), |at| moment.ago(at).into_any());
    view! {
        <Card title=t!(slack.status) actions=test.into_any()>
            <div class="grid gap-4">
                {shared.map(|count| view! { <Notice tone=Tone::Warn>{t!(slack.sockets_shared, count)}</Notice> })}
                {last_failure.map(|(name, reason)| view! { <Notice tone=Tone::Warn>{t!(slack.message_failed, name, reason = to_sentence(&reason))}</Notice> })}
                <Facts>
                    <Fact term=t!(slack.workspace)>{workspace}</Fact>
                    {connection}
                    <Fact term=t!(slack.last_click)>{last_click}</Fact>
                    <Fact term=t!(slack.waiting)>{waiting}</Fact>
                </Facts>
            </div>
        </Card>
    }
}
