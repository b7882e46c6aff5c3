//! `server copy`: copies all data to another database, such as from SQLite to PostgreSQL or back.

use service::copy;

use super::database::{self, Hold};
use super::{Failure, explain};
use crate::config::Config;

/// Creates the tables in the database at `to`, and copies the configured database into it. Fails without copying if the
/// target has data, or if either database is a SQLite file that a server is using.
pub async fn run(config: &Config, to: &str) -> Result<(), Failure> {
    if let Some(from) = database::file(&config.database_url).filter(|from| !from.exists()) {
        return Err(t!(commands.no_database, path = from.display()).into());
    }
    if to == config.database_url {
        return Err(t!(commands.same_database).into());
    }
    let _from = database::hold(&config.database_url, Hold::Alone)?;
    let _to = database::hold(to, Hold::Alone)?;
    prepare(to).await?;
    database::with(config, async |system| {
        let target = database::connect(to).await?;
        let copied = copy::installation(&system.store, &target).await;
        target.close().await.map_err(explain)?;
        let rows = copied.map_err(|error| t!(commands.nothing_copied, error = explain(error)))?;
        println!("{}", t!(commands.copied, rows));
        Ok(())
    })
    .await
}

/// Creates the tables. Refuses to migrate a database of an earlier release, because it could contain data.
async fn prepare(url: &str) -> Result<(), Failure> {
    let failed = |error| t!(commands.cannot_prepare, error);
    database::make_file(url)?;
    if migration::is_outdated(url).await.map_err(failed)? {
        return Err(t!(commands.earlier_release).into());
    }
    Ok(migration::up(url).await.map_err(failed)?)
}
