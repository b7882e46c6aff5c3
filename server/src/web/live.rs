//! Live updates for open pages: server-sent events, or a single JSON response for clients that poll instead.

use std::convert::Infallible;
use std::time::Duration;

use app::AppError;
use app::session::Visit;
use axum::Json;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use futures::stream::{Stream, unfold};
use governance::ids::MemberId;
use governance::wire::live::LiveUpdate;
use serde::Deserialize;
use service::live::{LiveSubscription, load_update, sequence};
use service::{Caller, Error, System};
use tokio_util::sync::CancellationToken;

/// The interval for keep-alive comments, which stop proxies from closing an idle connection. The user's session is
/// rechecked at least this often.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(15);

/// The time that a browser waits before it reconnects.
const RECONNECT_DELAY: Duration = Duration::from_secs(1);

/// The header in which a reconnecting browser sends the id of the last event that it received.
const LAST_EVENT_ID_HEADER: HeaderName = HeaderName::from_static("last-event-id");

/// The query parameters that an open page sends to `/live`.
#[derive(Debug, Deserialize)]
pub struct LiveQuery {
    /// The sequence number of the last event that the page has seen. If absent, only future events are sent.
    since: Option<i64>,
    /// The member that the page was rendered for. Defaults to the logged-in member. The two differ if someone else has
    /// since logged in with the same browser, or if the user switched organizations.
    member: Option<MemberId>,
}

impl LiveQuery {
    /// Returns the logged-in member. Fails with [`Error::Unauthenticated`] if the page was rendered for another member.
    async fn caller(&self, visit: &Visit) -> Result<Caller, Error> {
        let caller = visit.caller().await?;
        if self.member.is_none_or(|member| member == caller.member) { Ok(caller) } else { Err(Error::Unauthenticated) }
    }
}

/// Handles `GET /live`, which reports request events and the user's counters. With `Accept: text/event-stream`, streams
/// updates, resuming after `Last-Event-ID` or `?since=`. Otherwise, returns the updates since that event as JSON.
pub async fn live_updates(
    State(system): State<System>,
    State(shutdown): State<CancellationToken>,
    visit: Visit,
    headers: HeaderMap,
    Query(mut query): Query<LiveQuery>,
) -> Response {
    let header_value = |name: &HeaderName| headers.get(name).and_then(|value| value.to_str().ok());
    query.since = header_value(&LAST_EVENT_ID_HEADER).and_then(|id| id.parse().ok()).or(query.since);
    let wants_stream = header_value(&header::ACCEPT).is_some_and(|accept| accept.contains("text/event-stream"));
    let response = if wants_stream {
        stream_response(system, shutdown, visit, query).await
    } else {
        poll_response(&system, &visit, query).await
    };
    response.unwrap_or_else(|error| {
        let refused = AppError::from(error);
        (StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR), refused.message)
            .into_response()
    })
}

async fn poll_response(system: &System, visit: &Visit, query: LiveQuery) -> Result<Response, Error> {
    let caller = query.caller(visit).await?;
    let since = match query.since {
        Some(since) => since,
        None => sequence(system, &caller).await?,
    };
    let update = load_update(system, &caller, since).await?;
    Ok(([(header::CACHE_CONTROL, "no-store")], Json(update)).into_response())
}

async fn stream_response(
    system: System,
    shutdown: CancellationToken,
    visit: Visit,
    query: LiveQuery,
) -> Result<Response, Error> {
    let subscription = LiveSubscription::since(system, query.caller(&visit).await?, query.since).await?;
    let stream = Sse::new(event_stream(subscription, visit, shutdown));
    // Disable proxy buffering, which would hold back events.
    let unbuffered = (HeaderName::from_static("x-accel-buffering"), HeaderValue::from_static("no"));
    Ok(([unbuffered, (header::CACHE_CONTROL, HeaderValue::from_static("no-store"))], stream).into_response())
}

/// Streams one user's updates until the user is logged out or the server shuts down.
fn event_stream(
    subscription: LiveSubscription,
    visit: Visit,
    shutdown: CancellationToken,
) -> impl Stream<Item = Result<Event, Infallible>> + Send {
    unfold((subscription, visit, shutdown), async |(mut subscription, visit, shutdown)| {
        let update = shutdown.run_until_cancelled(subscription.next(HEARTBEAT_INTERVAL)).await?;
        if !visit.is_still_signed_in().await {
            return None;
        }
        let event = match update {
            Ok(Some(update)) => to_sse_event(&update),
            Ok(None) => Event::default().comment("nothing new"),
            Err(Error::Unauthenticated) => return None,
            // End the stream. The browser reconnects and resumes after its last event.
            Err(error) => {
                error.log("failed to send live updates");
                return None;
            }
        };
        Some((Ok(event), (subscription, visit, shutdown)))
    })
}

fn to_sse_event(update: &LiveUpdate) -> Event {
    let event = Event::default().id(update.last.to_string()).retry(RECONNECT_DELAY);
    event.json_data(update).unwrap_or_else(|_| Event::default().comment("unwritable"))
}
