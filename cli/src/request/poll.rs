//! Long-polls a request for changes.

use crate::client::{Client, Failure};
use governance::StateName;
use governance::wire::requests::RequestView;
use std::thread;
use std::time::{Duration, Instant};

/// Short enough for proxies that close connections after a minute of silence.
const HOLD: Duration = Duration::from_secs(25);
/// Used while a request is executing or blocked, because executor progress and the end of a freeze don't wake a long
/// poll.
const UNHEARD: Duration = Duration::from_secs(5);
/// Prevents a busy loop if a proxy makes long polls return at once.
const LEAST: Duration = Duration::from_secs(1);

/// Returns the request once its state or reviews differ from `known`, or when the poll times out (after `max_wait` at
/// most).
///
/// Retries don't long-poll. So a recovered server is noticed at once, and a proxy that always cuts long polls can't
/// block progress.
pub fn poll(client: &Client, known: &RequestView, left: Option<Duration>) -> Result<RequestView, Failure> {
    let began = Instant::now();
    let reviews = known.reviews.len().to_string();
    let unheard = known.state == StateName::Executing || !known.blocked_by.is_empty();
    let hold = if unheard { UNHEARD } else { HOLD };
    let hold = left.map_or(hold, |left| left.min(hold)).as_secs().to_string();
    let query = [("wait", hold.as_str()), ("while", known.state.word()), ("reviews", reviews.as_str())];
    let request: RequestView = client.get_then(&format!("/requests/{}", known.id), &query, &[])?;
    if request.state == known.state && request.reviews == known.reviews {
        thread::sleep(left.map_or(LEAST, |left| left.min(LEAST)).saturating_sub(began.elapsed()));
    }
    Ok(request)
}
