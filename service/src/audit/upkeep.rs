//! Incrementally verifies and signs the audit logs of all organizations. A worker runs this every minute.

use super::key::{SigningKeyUnavailable, try_signing_key};
use super::verification::run_round;
use crate::store::organization::organizations;
use crate::{Error, System};

/// Number of old events per log that one round verifies again, as part of a sweep over the whole log.
const SWEEP_BATCH_SIZE: u64 = 1_000;

/// Runs one verification round for every organization. A failure in one organization is logged and doesn't affect the
/// others. A missing signing key is logged, and verification continues without signing.
#[operation]
pub async fn run(system: &System) -> Result<(), Error> {
    let key = try_signing_key(system).await?;
    if let Err(SigningKeyUnavailable(why)) = &key {
        tracing::error!(why, "failed to sign the audit log: no signing key is available");
    }
    let key = key.ok();
    let all = organizations::list_ids(&system.store.read().await?).await?;
    for organization in all {
        if let Err(error) = run_round(system, organization, SWEEP_BATCH_SIZE, key.as_ref()).await {
            let error = &error as &dyn std::error::Error;
            tracing::error!(%organization, error, "failed to verify an audit log");
        }
    }
    super::checked_logs::drop_outdated(system).await?;
    super::record_baselines(system).await
}
