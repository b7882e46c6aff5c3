//! Reads HTTP request bodies within a size limit and the memory budget.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use futures::StreamExt;
use service::System;
use service::cluster_gates::MAX_REVIEW_BYTES;
use service::memory::{Budget, Reservation};
use tokio::time::{Instant, timeout_at};

/// Smaller bodies never wait for memory. Most routes accept no more.
const MAX_UNCOUNTED_BYTES: usize = 1024 * 1024;

/// The time that a large body has to arrive, because it holds memory that others wait for.
const MAX_UPLOAD_TIME: Duration = Duration::from_secs(300);
/// An API server has given up by then.
const MAX_REVIEW_UPLOAD_TIME: Duration = Duration::from_secs(10);
/// The longest pause within a large body.
const MAX_UPLOAD_PAUSE: Duration = Duration::from_secs(20);

tokio::task_local! {
    /// The memory of the current request's body.
    static BODY_MEMORY: (Budget, RefCell<Vec<Reservation>>);
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BodyReadError {
    TooLarge,
    /// The stream failed before the body was complete.
    Interrupted,
    /// Other bodies held the memory for too long.
    Busy,
}

pub fn can_be_large(request: &Request) -> bool {
    request.body().size_hint().upper().is_none_or(|size| size > MAX_UNCOUNTED_BYTES as u64)
}

/// Middleware that keeps a body's memory reserved until the response is ready, because its parsed copy lives that long.
pub async fn hold_memory(State(system): State<Arc<System>>, request: Request, next: Next) -> Response {
    BODY_MEMORY.scope((system.memory().clone(), RefCell::default()), next.run(request)).await
}

/// Reads a whole body of at most `max_bytes`. A refused body is still drained, because browsers and most other
/// clients don't read the response until they've sent everything.
pub async fn read_with_limit(body: Body, max_bytes: usize) -> Result<Bytes, BodyReadError> {
    read(body, max_bytes, BodyKind::Other).await
}

/// Reads an admission review, which never waits for the bodies of other calls.
pub async fn read_review(body: Body) -> Result<Bytes, BodyReadError> {
    read(body, MAX_REVIEW_BYTES, BodyKind::Review).await
}

/// Reserves the memory that a body takes as a `serde_json::Value`.
pub async fn reserve_parsed(json: &[u8]) -> Result<(), BodyReadError> {
    let Some(budget) = current_budget() else { return Ok(()) };
    hold(budget.reserve_parsed(json).await.map_err(|_| BodyReadError::Busy)?.ok_or(BodyReadError::TooLarge)?);
    Ok(())
}

#[derive(Clone, Copy)]
enum BodyKind {
    Review,
    Other,
}

async fn read(body: Body, max_bytes: usize, kind: BodyKind) -> Result<Bytes, BodyReadError> {
    let announced = body.size_hint().upper().map(|size| usize::try_from(size).unwrap_or(usize::MAX));
    let is_too_large = announced.is_some_and(|size| size > max_bytes);
    let mut buffer = if is_too_large { Err(BodyReadError::TooLarge) } else { Ok(Vec::new()) };
    let max_time = if matches!(kind, BodyKind::Review) { MAX_REVIEW_UPLOAD_TIME } else { MAX_UPLOAD_TIME };
    let mut chunks = body.into_data_stream();
    let mut deadline = None;
    loop {
        if buffer.is_err() {
            deadline.get_or_insert_with(|| Instant::now() + max_time);
        }
        let chunk = match deadline.map(|at: Instant| at.min(Instant::now() + MAX_UPLOAD_PAUSE)) {
            Some(at) => match timeout_at(at, chunks.next()).await {
                Ok(chunk) => chunk,
                Err(_) => return Err(buffer.err().unwrap_or(BodyReadError::Interrupted)),
            },
            None => chunks.next().await,
        };
        let Some(chunk) = chunk.transpose().map_err(|_| BodyReadError::Interrupted)? else { break };
        let Ok(bytes) = &mut buffer else { continue };
        bytes.extend_from_slice(&chunk);
        if bytes.len() > max_bytes {
            buffer = Err(BodyReadError::TooLarge);
        } else if bytes.len() > MAX_UNCOUNTED_BYTES && deadline.is_none() {
            let size = announced.unwrap_or(max_bytes);
            match reserve(size, kind).await {
                Some(()) => bytes.reserve_exact(size.saturating_sub(bytes.len())),
                None => buffer = Err(BodyReadError::Busy),
            }
            deadline = Some(Instant::now() + max_time);
        }
    }
    buffer.map(Bytes::from)
}

async fn reserve(size: usize, kind: BodyKind) -> Option<()> {
    let budget = current_budget()?;
    let reservation = match kind {
        BodyKind::Review => budget.reserve_review_body(size).await,
        BodyKind::Other => budget.reserve_body(size).await,
    };
    reservation.map(hold).ok()
}

/// Returns `None` outside [`hold_memory`].
fn current_budget() -> Option<Budget> {
    BODY_MEMORY.try_with(|(budget, _)| budget.clone()).ok()
}

fn hold(reservation: Reservation) {
    BODY_MEMORY.with(|(_, held)| held.borrow_mut().push(reservation));
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::stream;
    use std::io;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    #[tokio::test]
    async fn oversized_body_that_stalls_is_still_refused() {
        let chunks = stream::iter([Ok::<_, io::Error>(vec![0; MAX_REVIEW_BYTES + 1])]).chain(stream::pending());
        assert_eq!(read_review(Body::from_stream(chunks)).await, Err(BodyReadError::TooLarge));
    }

    #[tokio::test]
    async fn oversized_body_is_drained() {
        let chunks_read = Arc::new(AtomicUsize::new(0));
        let counter = chunks_read.clone();
        let chunks = stream::iter(["ab", "cd", "ef"]).inspect(move |_| {
            counter.fetch_add(1, Ordering::Relaxed);
        });
        let body = Body::from_stream(chunks.map(Ok::<_, io::Error>));
        assert_eq!(read_with_limit(body, 3).await, Err(BodyReadError::TooLarge));
        assert_eq!(chunks_read.load(Ordering::Relaxed), 3);
        assert_eq!(read_with_limit(Body::from("abc"), 3).await, Ok("abc".into()));
        let broken = Body::from_stream(stream::iter([Ok("ab"), Err(io::Error::other("reset"))]));
        assert_eq!(read_with_limit(broken, 3).await, Err(BodyReadError::Interrupted));
    }
}
