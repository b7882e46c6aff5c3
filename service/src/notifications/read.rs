//! Marks the caller's notifications as read.

use super::own;
use crate::store::{Tx, notifications as store};
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::notifications::{ReadBody, Unread};

const MOST: usize = 500;

/// Marks some or all of the caller's notifications as read, and returns how many remain unread. Ignores IDs that aren't
/// the caller's. The body must have either `ids` or `all`.
#[tracing::instrument(skip_all)]
pub async fn mark_read(system: &System, caller: &Caller, body: &ReadBody) -> Result<Unread, Error> {
    own(caller)?;
    match (body.all, body.ids.as_slice()) {
        (false, []) => return Err(Error::field("ids", t!(requests.choose_ids_or_all))),
        (true, [_, ..]) => return Err(Error::field("ids", t!(requests.not_with_all))),
        (false, ids) if ids.len() > MOST => return Err(Error::field("ids", t!(errors.at_most, most = MOST))),
        (false, _) if body.until.is_some() => return Err(Error::field("until", t!(requests.only_with_all))),
        _ => {}
    }
    let tx = writing(system, caller).await?;
    if body.all {
        store::mark_all_read(&tx, caller, body.until, system.now()).await?;
    } else {
        store::mark_read(&tx, caller, &body.ids, system.now()).await?;
    }
    let unread = store::unread(&tx, caller, None).await?.notifications;
    tx.commit().await?;
    Ok(Unread { unread })
}

/// Marks the caller's notifications for a request as read, when they open its page. Writes nothing if none are unread
/// or the request doesn't exist.
#[tracing::instrument(skip_all)]
pub async fn open_request(system: &System, caller: &Caller, request: RequestId) -> Result<(), Error> {
    own(caller)?;
    let any = store::any_unread_of(&system.store.read().await?, caller, request).await?;
    if any {
        let tx = writing(system, caller).await?;
        store::mark_read_of(&tx, caller, request, system.now()).await?;
        tx.commit().await?;
    }
    Ok(())
}

/// Begins a transaction that changes the caller's notifications. It's serialized with transactions that write requests,
/// so that two that touch the same rows can't deadlock.
pub(super) async fn writing(system: &System, caller: &Caller) -> Result<Tx, Error> {
    let tx = system.store.write_as(caller).await?;
    Ok(tx)
}
