//! `server copy`: copies all data to another database, such as from SQLite to PostgreSQL or back.

use service::copy;

use super::database::{self, DatabaseLockMode};
use super::{CommandError, secret_keys, to_command_error};
use crate::config::Config;

/// Creates the tables in the database at `to`, and copies the configured database into it. Fails without copying if the
/// target has data, or if either database is a SQLite file that a server is using.
pub async fn run(config: &Config, to: &str) -> Result<(), CommandError> {
    if to == config.database_url {
        return Err(t!(commands.same_database).into());
    }
    let _source_lock = database::acquire_lock(&config.database_url, DatabaseLockMode::Exclusive)?;
    let _target_lock = database::acquire_lock(to, DatabaseLockMode::Exclusive)?;
    prepare_target(to).await?;
    database::with_system(config, async |system| {
        let target = database::connect(to).await?;
        let copied = copy::copy_installation(&system.store, &target).await;
        target.close().await.map_err(to_command_error)?;
        let rows = copied.map_err(|error| t!(commands.nothing_copied, error = to_command_error(error)))?;
        println!("{}", t!(commands.copied, rows));
        secret_keys::print_location(config);
        Ok(())
    })
    .await
}

/// Creates the tables. Refuses to migrate a database of an earlier release, because it could contain data.
async fn prepare_target(url: &str) -> Result<(), CommandError> {
    let to_message = |error| t!(commands.cannot_prepare, error);
    database::ensure_file_exists(url)?;
    if migration::is_outdated(url).await.map_err(to_message)? {
        return Err(t!(commands.earlier_release).into());
    }
    Ok(migration::up(url).await.map_err(to_message)?)
}
