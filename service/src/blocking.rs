//! Runs slow synchronous work on blocking threads, so that it doesn't stall the async runtime.

use crate::{Error, OrInternal};
use governance::Roster;

/// Up to this many members, running the work inline is faster than waking another thread.
const MAX_INLINE_MEMBERS: usize = 30;

/// Runs `work` on a blocking thread, inside the current tracing span.
pub(crate) async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
    let span = tracing::Span::current();
    tokio::task::spawn_blocking(move || span.in_scope(work)).await.or_internal()
}

/// Runs `work` inline for a small roster, and on a blocking thread otherwise. Use it for work that grows with the
/// number of members, such as finding who can finish a request.
pub(crate) async fn blocking_if_many_members<T: Send + 'static>(
    roster: &Roster,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Error> {
    if roster.members().nth(MAX_INLINE_MEMBERS).is_none() { Ok(work()) } else { blocking(work).await }
}
