//! Checks the configured keys against a database that may not be migrated yet.

use crate::Error;
use crate::store::Store;
use crate::store::database::secrets;

/// Fails with [`Error::Conflict`] if a stored secret can't be decrypted. It changes nothing.
pub async fn check_keys(store: &Store) -> Result<(), Error> {
    match secrets::count_unreadable(store).await? {
        0 => Ok(()),
        count => Err(Error::Conflict(t!(database.unreadable_secrets, count))),
    }
}
