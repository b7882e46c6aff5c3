//! `server audit …`: prints the data that auditors need from the operator.

use service::audit::installation_key;

use super::{Failure, database, explain};
use crate::config::Config;

/// Prints the public key that verifies the audit log's checkpoints, as PEM.
pub async fn key(config: &Config) -> Result<(), Failure> {
    database::with(config, async |system| {
        print!("{}", installation_key(system).await.map_err(explain)?);
        Ok(())
    })
    .await
}
