//! Adds salts and chained hashes to new events.

use super::{parse_entry, stored_hash};
use crate::store::Tx;
use crate::store::entities::events;
use crate::{Error, OrInternal, secret};
use governance::audit::{Hash, link};
use governance::ids::OrganizationId;

/// Sets the salts and hashes of consecutive new rows that follow the organization's newest event. `newest` is that
/// event's hash, if already known.
///
/// The transaction must hold the lock on the organization's event counter, so that no one else appends in between.
pub async fn hash_new_rows(
    tx: &Tx,
    organization: OrganizationId,
    newest: Option<Hash>,
    rows: &mut [events::Model],
) -> Result<(), Error> {
    let Some(first) = rows.first() else { return Ok(()) };
    let mut hash = match newest {
        Some(hash) => hash,
        // If the previous event or its hash is missing, the log is broken. Verification reports that, and appending
        // still works.
        None => stored_hash(tx, organization, first.sequence - 1).await?.unwrap_or(Hash::GENESIS),
    };
    for row in &mut *rows {
        row.salt = Some(Hash(secret::key()).to_string());
        hash = link(hash, parse_entry(row).or_internal()?.digest());
        row.hash = hash.to_string();
    }
    Ok(())
}
