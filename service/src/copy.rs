//! Moves an installation to another database: all that is in one is copied to the other, or nothing.

use crate::Error;
use crate::store::{Store, audit, copy, organizations};

/// Copies everything to a migrated database without data, and verifies the audit log there before it lasts. Nobody may
/// use either of the two meanwhile: what is written to the first is not in the second. Gives how many rows there are.
///
/// # Errors
/// [`Error::Conflict`] where there is data in the target, or the audit log isn't there as it was.
pub async fn installation(from: &Store, to: &Store) -> Result<u64, Error> {
    let (from, to) = (from.read().await?, to.write().await?);
    let rows = copy::everything(&from, &to).await?;
    for organization in organizations::all(&to).await? {
        let Some(fault) = audit::first_fault(&to, organization).await? else { continue };
        // A log that was broken before is copied with its fault, and stays so for all to see.
        if audit::first_fault(&from, organization).await?.as_ref() != Some(&fault) {
            return Err(Error::Conflict(t!(database.audit_log_differs, fault)));
        }
        tracing::warn!(%organization, %fault, "the audit log was already broken before the copy");
    }
    to.commit().await?;
    Ok(rows)
}
