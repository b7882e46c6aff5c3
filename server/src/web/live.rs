//! Live updates for open pages: server-sent events, or a single JSON response for clients that poll instead.

use std::convert::Infallible;
use std::time::Duration;

use app::Refused;
use app::session::Visit;
use axum::Json;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use futures::stream::{Stream, unfold};
use governance::ids::MemberId;
use governance::wire::live::LiveNews;
use serde::Deserialize;
use service::live::{Follow, news, sequence};
use service::{Caller, Error, System};
use tokio_util::sync::CancellationToken;

/// The interval for keep-alive comments, which stop proxies from closing an idle connection. The user's session is
/// rechecked at least this often.
const BEAT: Duration = Duration::from_secs(15);

/// The time that a browser waits before it reconnects.
const RETRY: Duration = Duration::from_secs(1);

/// The header in which a reconnecting browser sends the id of the last event that it received.
const LAST_EVENT: HeaderName = HeaderName::from_static("last-event-id");

/// The query parameters that an open page sends to `/live`.
#[derive(Debug, Deserialize)]
pub struct Page {
    /// The sequence number of the last event that the page has seen. If absent, only future events are sent.
    since: Option<i64>,
    /// The member that the page was rendered for. Defaults to the logged-in member. The two differ if someone else has
    /// since logged in with the same browser, or if the user switched organizations.
    member: Option<MemberId>,
}

impl Page {
    /// Returns the logged-in member. Fails with [`Error::Unauthenticated`] if the page was rendered for another member.
    async fn caller(&self, visit: &Visit) -> Result<Caller, Error> {
        let caller = visit.caller().await?;
        if self.member.is_none_or(|member| member == caller.member) { Ok(caller) } else { Err(Error::Unauthenticated) }
    }
}

/// Handles `GET /live`, which reports request events and the user's counters. With `Accept: text/event-stream`, streams
/// updates, resuming after `Last-Event-ID` or `?since=`. Otherwise, returns the updates since that event as JSON.
pub async fn follow(
    State(system): State<System>,
    State(closing): State<CancellationToken>,
    visit: Visit,
    headers: HeaderMap,
    Query(mut page): Query<Page>,
) -> Response {
    let given = |name: &HeaderName| headers.get(name).and_then(|value| value.to_str().ok());
    page.since = given(&LAST_EVENT).and_then(|id| id.parse().ok()).or(page.since);
    let streamed = given(&header::ACCEPT).is_some_and(|accept| accept.contains("text/event-stream"));
    let answer = if streamed { stream(system, closing, visit, page).await } else { once(&system, &visit, page).await };
    answer.unwrap_or_else(|error| {
        let refused = Refused::from(error);
        (StatusCode::from_u16(refused.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR), refused.message)
            .into_response()
    })
}

async fn once(system: &System, visit: &Visit, page: Page) -> Result<Response, Error> {
    let caller = page.caller(visit).await?;
    let since = match page.since {
        Some(since) => since,
        None => sequence(system, &caller).await?,
    };
    let news = news(system, &caller, since).await?;
    Ok(([(header::CACHE_CONTROL, "no-store")], Json(news)).into_response())
}

async fn stream(system: System, closing: CancellationToken, visit: Visit, page: Page) -> Result<Response, Error> {
    let follow = Follow::since(system, page.caller(&visit).await?, page.since).await?;
    let stream = Sse::new(told(follow, visit, closing));
    // Disable proxy buffering, which would hold back events.
    let unbuffered = (HeaderName::from_static("x-accel-buffering"), HeaderValue::from_static("no"));
    Ok(([unbuffered, (header::CACHE_CONTROL, HeaderValue::from_static("no-store"))], stream).into_response())
}

/// Streams one user's updates until the user is logged out or the server shuts down.
fn told(
    follow: Follow,
    visit: Visit,
    closing: CancellationToken,
) -> impl Stream<Item = Result<Event, Infallible>> + Send {
    unfold((follow, visit, closing), async |(mut follow, visit, closing)| {
        let news = closing.run_until_cancelled(follow.next(BEAT)).await?;
        if !visit.is_still_signed_in().await {
            return None;
        }
        let event = match news {
            Ok(Some(news)) => event(&news),
            Ok(None) => Event::default().comment("nothing new"),
            Err(Error::Unauthenticated) => return None,
            // End the stream. The browser reconnects and resumes after its last event.
            Err(error) => {
                error.log("failed to send live updates");
                return None;
            }
        };
        Some((Ok(event), (follow, visit, closing)))
    })
}

fn event(news: &LiveNews) -> Event {
    let event = Event::default().id(news.last.to_string()).retry(RETRY);
    event.json_data(news).unwrap_or_else(|_| Event::default().comment("unwritable"))
}
