//! Work that can take a while, where it keeps no other call waiting.

use crate::{Error, OrInternal};
use governance::Roster;

/// Up to how many members it takes less time to look at everyone than to wake another thread.
const FEW: usize = 30;

/// Does work on a thread of its own.
pub(crate) async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
    let span = tracing::Span::current();
    tokio::task::spawn_blocking(move || span.in_scope(work)).await.or_internal()
}

/// The same for work that takes long only with many members, such as finding who can finish a request.
pub(crate) async fn blocking_if_many<T: Send + 'static>(
    roster: &Roster,
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Error> {
    if roster.members().nth(FEW).is_none() { Ok(work()) } else { blocking(work).await }
}
