//! Long polling for a change of a request's state.

use crate::requests::reading::show::{read_for_poll, require_read_or_open_scope};
use crate::store::requests::watch::{self, RequestStatus};
use crate::{Caller, Error, System};
use governance::StateName;
use governance::ids::RequestId;
use governance::wire::requests::RequestWithContext;
use std::time::Duration;

pub const MAX_WAIT: Duration = Duration::from_secs(60);

/// The state of a request as the caller last saw it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KnownState {
    /// The known state. Defaults to the current one.
    pub state: Option<StateName>,
    /// The known number of reviews. If `None`, reviews that don't change the state don't end the wait.
    pub reviews: Option<usize>,
}

/// Waits until the request differs from `known`, a newer release overtakes it, or `max_wait` (capped at [`MAX_WAIT`])
/// has passed. Returns a finished request immediately. `shutdown` ends the wait early when the process is stopping.
/// Fails if the token is revoked meanwhile. The context has only what needs no query.
#[tracing::instrument(skip_all)]
pub async fn wait(
    system: &System,
    caller: &Caller,
    id: RequestId,
    known: KnownState,
    max_wait: Duration,
    shutdown: impl Future<Output = ()>,
) -> Result<RequestWithContext, Error> {
    let subscription = system.watcher().subscribe(system, caller, id);
    let mut status = read_status(system, caller, id).await?;
    let known_state = known.state.unwrap_or(status.state.name_at(system.now()));
    let was_overtaken = status.is_overtaken;
    let timeout = tokio::time::sleep(max_wait.min(MAX_WAIT));
    tokio::pin!(timeout, shutdown);
    while status.state.name_at(system.now()) == known_state
        && !known_state.is_final()
        && known.reviews.is_none_or(|known| known == status.reviews)
        && status.is_overtaken == was_overtaken
    {
        tokio::select! {
            () = &mut timeout => break,
            () = &mut shutdown => break,
            () = subscription.wait_for_wakeup(status.state.deadline()) => {}
        }
        status = read_status(system, caller, id).await?;
    }
    read_for_poll(system, caller, id).await
}

/// The whole view costs more, so it's built once, at the end.
async fn read_status(system: &System, caller: &Caller, id: RequestId) -> Result<RequestStatus, Error> {
    require_read_or_open_scope(caller)?;
    // No transaction is needed: a change in between wakes the poll again.
    let tx = system.store.read_autocommit().await?;
    tx.permissions(caller).await?;
    watch::status(&tx, caller.reader(), id, system.now()).await
}
