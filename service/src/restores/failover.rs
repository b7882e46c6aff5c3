//! Records a restore when PostgreSQL has lost commits, as after a failover to a lagging standby.

use super::record::record_in;
use crate::store::database::{restores, witness};
use crate::store::organization::organizations;
use crate::{Error, System};

/// Checks that the database still has the newest events that this process has seen, and returns whether it recorded a
/// restore. Call it every second. From the first call on, writes fail while a loss isn't recorded.
#[operation]
pub async fn record_if_log_went_back(system: &System) -> Result<bool, Error> {
    if !witness::watch(&system.store).await? {
        return Ok(false);
    }
    let tx = system.store.write_after_loss().await?;
    organizations::lock_all(&tx).await?;
    // The read can have gone to a standby, and the primary can still have everything.
    let Some(lost_at) = witness::find_loss(&tx, &system.store).await? else { return Ok(false) };
    // Every process notices the same loss.
    let is_new = !restores::is_recorded_after(&tx, lost_at).await?;
    if is_new {
        record_in(&tx, system, system.now()).await?;
    }
    tx.commit().await?;
    witness::forget(&system.store);
    tracing::error!(
        "the database has lost its newest changes. Earlier approvals are held until an admin confirms them"
    );
    Ok(is_new)
}
