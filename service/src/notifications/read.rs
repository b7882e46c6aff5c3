//! Marks the caller's notifications as read.

use super::reject_tokens;
use crate::store::Tx;
use crate::store::outgoing::notifications as store;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::notifications::{ReadBody, Unread};

const MAX_IDS_PER_CALL: usize = 500;

/// Marks some or all of the caller's notifications as read, and returns how many remain unread. Ignores IDs that aren't
/// the caller's. The body must have either `ids` or `all`.
#[operation]
pub async fn mark_read(system: &System, caller: &Caller, body: &ReadBody) -> Result<Unread, Error> {
    reject_tokens(caller)?;
    match (body.all, body.ids.as_slice()) {
        (false, []) => return Err(Error::field("ids", t!(requests.choose_ids_or_all))),
        (true, [_, ..]) => return Err(Error::field("ids", t!(requests.not_with_all))),
        (false, ids) if ids.len() > MAX_IDS_PER_CALL => {
            return Err(Error::field("ids", t!(errors.at_most, most = MAX_IDS_PER_CALL)));
        }
        (false, _) if body.until.is_some() => return Err(Error::field("until", t!(requests.only_with_all))),
        _ => {}
    }
    let tx = begin_write(system, caller).await?;
    if body.all {
        store::mark_all_read(&tx, caller, body.until, system.now()).await?;
    } else {
        store::mark_read(&tx, caller, &body.ids, system.now()).await?;
    }
    let unread = store::count_unread(&tx, caller, None, system.now()).await?.notifications;
    tx.commit().await?;
    Ok(Unread { unread })
}

/// Marks the caller's notifications for a request as read, when they open its page. Writes nothing if none are unread
/// or the request doesn't exist.
#[operation]
pub async fn mark_request_read(system: &System, caller: &Caller, request: RequestId) -> Result<(), Error> {
    reject_tokens(caller)?;
    let has_unread = store::has_unread_for_request(&system.store.read().await?, caller, request).await?;
    if has_unread {
        let tx = begin_write(system, caller).await?;
        store::mark_read_for_request(&tx, caller, request, system.now()).await?;
        tx.commit().await?;
    }
    Ok(())
}

/// Begins a transaction that changes the caller's notifications. It's serialized with transactions that write requests,
/// so that two that touch the same rows can't deadlock.
pub(super) async fn begin_write(system: &System, caller: &Caller) -> Result<Tx, Error> {
    let tx = system.store.write_as(caller).await?;
    Ok(tx)
}
