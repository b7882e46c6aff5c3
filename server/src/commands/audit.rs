//! `server audit …`: prints the public key that auditors need from the operator.

use service::audit::installation_key;

use super::{CommandError, database, to_command_error};
use crate::config::Config;

/// Prints the public key that verifies the audit log's checkpoints, as PEM.
pub async fn print_public_key(config: &Config) -> Result<(), CommandError> {
    // In the wrong folder, a key would look right but verify nothing. Scripts can still read it before the first start.
    let missing = database::sqlite_path(&config.database_url).filter(|path| !path.exists());
    if let Some(path) = missing.filter(|_| config.audit_key_file.is_none()) {
        eprintln!("{}", t!(commands.key_of_new_database, path = path.display()));
    }
    database::with_system(config, async |system| {
        print!("{}", installation_key(system).await.map_err(to_command_error)?);
        Ok(())
    })
    .await
}
