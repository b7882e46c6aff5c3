//! Reads the revision that a form carries, so that it can't save over a newer change.

pub use crate::store::revisions::{Record, Revision};

use crate::{Caller, Error, System};

#[operation]
pub async fn current(system: &System, caller: &Caller, record: Record) -> Result<Revision, Error> {
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    Revision::load(&tx, caller, record).await
}
