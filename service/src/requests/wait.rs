//! Waiting for a request to change its state: the long poll.

use super::show::{may_follow, show};
use crate::store::requests;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::requests::RequestView;
use governance::{StateName, Timestamp};
use std::time::Duration;

/// The longest wait.
pub const LONGEST_WAIT: Duration = Duration::from_secs(60);

/// What the caller knows of a request.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KnownState {
    /// Its state; that of now, where absent.
    pub state: Option<StateName>,
    /// How many reviews there are; where absent, reviews that decide nothing are not waited for.
    pub reviews: Option<usize>,
}

/// Holds the answer until the request is otherwise than the caller knows, or `patience` (at most [`LONGEST_WAIT`]) is
/// over. A request that has ended is given at once. `closing` ends the wait early, when the process is about to end.
///
/// # Errors
/// Request not found; the token was revoked meanwhile.
#[tracing::instrument(skip_all)]
pub async fn wait(
    system: &System,
    caller: &Caller,
    id: RequestId,
    known: KnownState,
    patience: Duration,
    closing: impl Future<Output = ()>,
) -> Result<RequestView, Error> {
    let subscription = system.watcher().subscribe(system, caller, id);
    let mut status = read_status(system, caller, id).await?;
    let was = known.state.unwrap_or(status.state);
    let timeout = tokio::time::sleep(patience.min(LONGEST_WAIT));
    tokio::pin!(timeout, closing);
    while status.state == was && !was.is_final() && known.reviews.is_none_or(|known| known == status.reviews) {
        tokio::select! {
            () = &mut timeout => break,
            () = &mut closing => break,
            () = subscription.woken(status.deadline) => {}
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
    may_follow(caller)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let request = requests::read(&tx, caller.organization, id, system.now()).await?;
    let (state, reviews) = (request.state_at(system.now()), request.reviews.len());
    Ok(RequestStatus { state, reviews, deadline: request.state.deadline() })
}
