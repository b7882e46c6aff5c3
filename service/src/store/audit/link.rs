//! Gives new events their salts and hashes.

use super::{entry, hash_of};
use crate::store::Tx;
use crate::store::entities::events;
use crate::{Error, OrInternal, secret};
use governance::audit::{Hash, link};
use governance::ids::OrganizationId;

/// Sets the salts and hashes of new rows of an organization, which follow each other and the newest event. The
/// organization's counter is locked by this transaction, so nobody else appends in between. `newest` is the hash of the newest
/// event, if it's known already.
pub async fn link_new(
    tx: &Tx,
    organization: OrganizationId,
    newest: Option<Hash>,
    rows: &mut [events::Model],
) -> Result<(), Error> {
    let Some(first) = rows.first() else { return Ok(()) };
    let mut hash = match newest {
        Some(hash) => hash,
        // Where the newest event is gone or holds no hash, the log is broken, which is found and told.
        // Work goes on all the same.
        None => hash_of(tx, organization, first.sequence - 1).await?.unwrap_or(Hash::GENESIS),
    };
    for row in &mut *rows {
        row.salt = Some(Hash(secret::key()).to_string());
        hash = link(hash, entry(row).or_internal()?.digest());
        row.hash = hash.to_string();
    }
    Ok(())
}
