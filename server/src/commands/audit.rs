//! `server audit …`: prints the public key that auditors need from the operator.

use service::audit::installation_key;

use super::{CommandError, database, to_command_error};
use crate::config::Config;

/// Prints the public key that verifies the audit log's checkpoints, as PEM.
pub async fn print_public_key(config: &Config) -> Result<(), CommandError> {
    database::with_system(config, async |system| {
        print!("{}", installation_key(system).await.map_err(to_command_error)?);
        Ok(())
    })
    .await
}
