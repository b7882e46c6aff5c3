//! Socket Mode: receives clicks through a WebSocket that the server opens.

use std::time::Duration;

use futures::stream::FuturesUnordered;
use futures::{SinkExt, StreamExt};
use governance::support::visible::one_line;
use messages::outgoing::TransportError;
use messages::slack_app::SlackError;
use reqwest::{Method, StatusCode, Upgraded, header};
use serde_json::{Value, json};
use service::System;
use service::slack::{SlackConnection, SocketState};
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::{client::generate_key, derive_accept_key};
use tokio_tungstenite::tungstenite::protocol::{Message, Role, WebSocketConfig};
use tokio_util::sync::CancellationToken;
use tracing::Instrument;

use super::SlackApp;
use super::client::{CALL_TIMEOUT, within};
use super::http::MAX_PAYLOAD_BYTES;

/// A socket that is silent for this long is dead. Slack pings every few seconds.
const SILENCE_LIMIT: Duration = Duration::from_secs(30);

const WRITE_TIMEOUT: Duration = Duration::from_secs(2);
const INITIAL_RECONNECT_DELAY: Duration = Duration::from_secs(1);
const MAX_RECONNECT_DELAY: Duration = Duration::from_secs(60);

type Socket = WebSocketStream<Upgraded>;

#[derive(Clone)]
pub(super) struct Listener {
    pub(super) app: SlackApp,
    pub(super) system: System,
    pub(super) connection: SlackConnection,
}

impl Listener {
    /// Keeps a socket open until `stop`. When Slack announces a socket's end, the next one opens before it closes.
    pub(super) async fn run(self, state: watch::Sender<SocketState>, stop: CancellationToken) {
        let (mut delay, mut previous) = (INITIAL_RECONNECT_DELAY, None);
        while let Some(opened) = stop.run_until_cancelled(self.open()).await {
            let started = Instant::now();
            let failure = match opened {
                Ok((socket, sockets)) => {
                    let close = stop.child_token();
                    let (ending, has_ended) = oneshot::channel();
                    self.app.tasks.spawn(self.clone().serve(socket, ending, close.clone()).in_current_span());
                    drop(previous.replace(close.drop_guard()));
                    state.send_replace(SocketState::Connected { since: self.system.now(), sockets });
                    has_ended.await.ok().flatten()
                }
                Err(error) => Some(error),
            };
            let mut pause = delay;
            if started.elapsed() > SILENCE_LIMIT {
                (pause, delay) = (Duration::ZERO, INITIAL_RECONNECT_DELAY);
            } else {
                delay = (delay * 2).min(MAX_RECONNECT_DELAY);
            }
            if let Some(error) = failure {
                tracing::error!(organization = %self.connection.organization, reason = %error, "lost the Slack socket");
                if let SlackError::Limited(asked) = &error {
                    pause = pause.max(asked.to_std().unwrap_or_default());
                }
                state.send_replace(SocketState::Failed(error.to_string()));
            }
            stop.run_until_cancelled(sleep(pause)).await;
        }
    }

    /// Opens a socket, and returns it with the number of sockets that Slack's greeting counts.
    async fn open(&self) -> Result<(Socket, u32), SlackError> {
        let client = &self.app.client;
        // `wss://` becomes `https://`. The handshake is an ordinary request, so it uses the proxy and the address checks.
        let url = client.socket_url(&self.connection.secret).await?.replacen("ws", "http", 1);
        let handshake = async {
            let key = generate_key();
            let request = client.http.request(Method::GET, &url).await?;
            let request = request
                .header(header::CONNECTION, "Upgrade")
                .header(header::UPGRADE, "websocket")
                .header(header::SEC_WEBSOCKET_VERSION, "13")
                .header(header::SEC_WEBSOCKET_KEY, &key);
            let convert = |error: reqwest::Error| client.http.convert_error(&url, &error.without_url());
            let response = request.send().await.map_err(convert)?;
            let accepted = response.headers().get(header::SEC_WEBSOCKET_ACCEPT);
            if response.status() != StatusCode::SWITCHING_PROTOCOLS
                || accepted.is_none_or(|accepted| *accepted != derive_accept_key(key.as_bytes()))
            {
                return Err(TransportError::Connection(t!(slack.socket_refused, status = response.status().as_u16())));
            }
            let config = WebSocketConfig::default().max_message_size(Some(MAX_PAYLOAD_BYTES));
            let stream = response.upgrade().await.map_err(convert)?;
            let mut socket = WebSocketStream::from_raw_socket(stream, Role::Client, Some(config)).await;
            while let Some(Ok(frame)) = socket.next().await {
                let hello = envelope(&frame);
                if hello["type"] == "hello" {
                    let sockets = hello["num_connections"].as_u64().and_then(|count| count.try_into().ok());
                    return Ok(Ok((socket, sockets.unwrap_or(1))));
                }
                if let Some(refusal) = disconnect_error(&hello) {
                    return Ok(Err(refusal));
                }
            }
            Err(TransportError::Connection(t!(slack.socket_closed).to_owned()))
        };
        within(CALL_TIMEOUT, handshake).await?
    }

    /// Acknowledges envelopes until the socket ends or `close`. Signals `ending` when another socket is needed, with
    /// the failure if there was one.
    async fn serve(self, mut socket: Socket, ending: oneshot::Sender<Option<SlackError>>, close: CancellationToken) {
        let (mut ending, mut acknowledgements) = (Some(ending), FuturesUnordered::new());
        let mut heard_at = Instant::now();
        let failure = loop {
            tokio::select! {
                biased;
                Some(acknowledgement) = acknowledgements.next() => {
                    if !send(&mut socket, acknowledgement).await {
                        break Some(t!(slack.socket_closed));
                    }
                }
                () = close.cancelled() => break None,
                frame = socket.next() => {
                    let Some(Ok(frame)) = frame else { break Some(t!(slack.socket_closed)) };
                    heard_at = Instant::now();
                    let envelope = envelope(&frame);
                    if envelope["envelope_id"].is_string() {
                        acknowledgements.push(self.acknowledge(envelope));
                    } else if envelope["type"] == "disconnect" && let Some(ending) = ending.take() {
                        let _ = ending.send(disconnect_error(&envelope));
                    }
                }
                () = sleep_until(heard_at + SILENCE_LIMIT) => break Some(t!(slack.socket_silent)),
            }
        };
        if let Some(ending) = ending {
            let _ = ending.send(failure.map(|reason| SlackError::Unavailable(reason.to_owned())));
        }
        while let Some(acknowledgement) = acknowledgements.next().await {
            send(&mut socket, acknowledgement).await;
        }
        // Slack sends clicks to a socket until it's closed properly.
        send(&mut socket, Message::Close(None)).await;
    }

    async fn acknowledge(&self, envelope: Value) -> Message {
        let mut acknowledgement = json!({ "envelope_id": envelope["envelope_id"] });
        if let Some(payload) = self.app.acknowledge(&self.system, &self.connection, &envelope["payload"]).await {
            acknowledgement["payload"] = payload;
        }
        Message::text(acknowledgement.to_string())
    }
}

/// Returns the JSON of a text frame, and `null` for any other.
fn envelope(frame: &Message) -> Value {
    if let Message::Text(text) = frame { serde_json::from_str(text).unwrap_or_default() } else { Value::Null }
}

/// Returns Slack's reason for ending a socket, unless it only renews it.
fn disconnect_error(envelope: &Value) -> Option<SlackError> {
    let reason = envelope["reason"].as_str().filter(|_| envelope["type"] == "disconnect")?;
    (!matches!(reason, "warning" | "refresh_requested")).then(|| SlackError::Refused(one_line(reason, 60)))
}

async fn send(socket: &mut Socket, message: Message) -> bool {
    matches!(timeout(WRITE_TIMEOUT, socket.send(message)).await, Ok(Ok(())))
}
