//! Brings the stored secrets in line with the configured keys.

use crate::store::audit;
use crate::store::database::secrets;
use crate::store::organization::organizations;
use crate::system::AuditKey;
use crate::{Error, System};

/// Stores every secret under the current key, all or none, and returns how many changed. Also deletes the secret half
/// of an audit key that a key file has replaced. Call it at the start.
///
/// Fails with [`Error::Conflict`], and changes nothing, if a secret can't be decrypted.
#[operation]
pub async fn apply_keys(system: &System) -> Result<usize, Error> {
    let tx = system.store.read().await?;
    let outdated = secrets::find_outdated(&tx).await?;
    let drops_audit_key = matches!(system.audit_key(), AuditKey::External(_)) && audit::has_stored_secret(&tx).await?;
    drop(tx);
    let (count, unreadable) = (outdated.len(), outdated.iter().filter(|secret| !secret.is_readable()).count());
    if unreadable > 0 {
        return Err(Error::Conflict(t!(database.unreadable_secrets, count = unreadable)));
    }
    if count == 0 && !drops_audit_key {
        return Ok(0);
    }
    let tx = system.store.write().await?;
    organizations::lock_all(&tx).await?;
    for secret in outdated {
        secrets::rewrite(&tx, secret).await?;
    }
    if drops_audit_key {
        audit::delete_stored_secret(&tx).await?;
    }
    tx.commit().await?;
    system.store.rebuild_file().await;
    Ok(count)
}
