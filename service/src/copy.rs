//! Copies an installation to another database in a single transaction.

use crate::Error;
use crate::store::database::copy;
use crate::store::organization::organizations;
use crate::store::{Store, audit};

/// Copies all data to a migrated, empty database, and verifies the copied audit log before committing. Returns the
/// number of rows. Neither database can be in use meanwhile, because concurrent writes to the source aren't copied.
///
/// Fails with [`Error::Conflict`] if the target has data, or if the copied audit log differs from the source.
pub async fn copy_installation(from: &Store, to: &Store) -> Result<u64, Error> {
    let (from, to) = (from.for_long_work().read().await?, to.for_long_work().write().await?);
    let rows = copy::copy_all_tables(&from, &to).await?;
    for organization in organizations::list_ids(&to).await? {
        let Some(fault) = audit::first_fault(&to, organization).await? else { continue };
        // A log that was already broken is copied unchanged, so that its fault stays visible.
        if audit::first_fault(&from, organization).await?.as_ref() != Some(&fault) {
            return Err(Error::Conflict(t!(database.audit_log_differs, fault)));
        }
        tracing::warn!(%organization, %fault, "the audit log was already broken before the copy");
    }
    to.commit().await?;
    Ok(rows)
}
