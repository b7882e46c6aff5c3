//! Long polling for a change of a request's state.

use super::show::{require_read_or_open_scope, show};
use crate::store::watch;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::requests::RequestView;
use governance::{StateName, Timestamp};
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

/// Waits until the request differs from `known`, or until `max_wait` (capped at [`MAX_WAIT`]) has passed. Returns a
/// finished request immediately. `shutdown` ends the wait early when the process is stopping. Fails if the token is
/// revoked meanwhile.
#[tracing::instrument(skip_all)]
pub async fn wait(
    system: &System,
    caller: &Caller,
    id: RequestId,
    known: KnownState,
    max_wait: Duration,
    shutdown: impl Future<Output = ()>,
) -> Result<RequestView, Error> {
    let subscription = system.watcher().subscribe(system, caller, id);
    let mut status = read_status(system, caller, id).await?;
    let known_state = known.state.unwrap_or(status.state);
    let timeout = tokio::time::sleep(max_wait.min(MAX_WAIT));
    tokio::pin!(timeout, shutdown);
    while status.state == known_state
        && !known_state.is_final()
        && known.reviews.is_none_or(|known| known == status.reviews)
    {
        tokio::select! {
            () = &mut timeout => break,
            () = &mut shutdown => break,
            () = subscription.wait_for_wakeup(status.deadline) => {}
        }
        status = read_status(system, caller, id).await?;
    }
    show(system, caller, id).await
}

/// The parts of a request that end a wait. The whole view costs more, so it's built once, at the end.
struct RequestStatus {
    state: StateName,
    reviews: usize,
    deadline: Option<Timestamp>,
}

async fn read_status(system: &System, caller: &Caller, id: RequestId) -> Result<RequestStatus, Error> {
    require_read_or_open_scope(caller)?;
    // No transaction is needed: a change in between wakes the poll again.
    let tx = system.store.read_autocommit().await?;
    tx.permissions(caller).await?;
    let (state, reviews) = watch::status(&tx, caller.reader(), id, system.now()).await?;
    Ok(RequestStatus { state: state.name_at(system.now()), reviews, deadline: state.deadline() })
}
