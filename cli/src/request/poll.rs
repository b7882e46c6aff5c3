//! Long-polls a request for changes.

use crate::client::{CliFailure, Client};
use governance::StateName;
use governance::wire::requests::{RequestView, RequestWithContext};
use std::thread;
use std::time::{Duration, Instant};

/// The wait of one poll. Stays below the minute of silence after which proxies close connections.
const LONG_POLL_TIMEOUT: Duration = Duration::from_secs(25);
/// The wait while a request is executing or blocked. Executor progress and the end of a freeze don't wake a poll.
const SHORT_POLL_TIMEOUT: Duration = Duration::from_secs(5);
/// Prevents a busy loop if a proxy makes long polls return at once.
const MIN_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Returns the request once its state or reviews differ from `known`, or when the poll times out (after `max_wait` at
/// most).
///
/// Retries don't long-poll. So a recovered server is noticed at once, and a proxy that always cuts long polls can't
/// block progress.
pub fn poll(
    client: &Client,
    known: &RequestView,
    max_wait: Option<Duration>,
) -> Result<RequestWithContext, CliFailure> {
    let started_at = Instant::now();
    let reviews = known.reviews.len().to_string();
    let needs_short_poll = known.state == StateName::Executing || !known.blocked_by.is_empty();
    let timeout = if needs_short_poll { SHORT_POLL_TIMEOUT } else { LONG_POLL_TIMEOUT };
    let timeout = max_wait.map_or(timeout, |max_wait| max_wait.min(timeout)).as_secs().to_string();
    let query = [("wait", timeout.as_str()), ("while", known.state.into_str()), ("reviews", reviews.as_str())];
    let request: RequestWithContext = client.get_with_retry_query(&format!("/requests/{}", known.id), &query, &[])?;
    if request.state == known.state && request.reviews == known.reviews {
        thread::sleep(
            max_wait
                .map_or(MIN_POLL_INTERVAL, |max_wait| max_wait.min(MIN_POLL_INTERVAL))
                .saturating_sub(started_at.elapsed()),
        );
    }
    Ok(request)
}
