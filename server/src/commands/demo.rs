//! `server demo`: serves a demo organization. Anyone can sign in, so it only listens on loopback.

use std::num::NonZeroU32;
use std::path::Path;

use service::accounts::attempts::LoginLimits;
use service::store::demo::is_demo;

use super::database::{self, Hold};
use super::{Failure, explain, serve};
use crate::config::{Config, DATABASE_URL};
use crate::demo;
use crate::state::AppState;

/// Recreates the demo organization in the file `database`, and serves it.
pub async fn run(mut config: Config, database: &Path) -> Result<(), Failure> {
    only_here(&config)?;
    own_database(&config, database)?;
    let listener = serve::listen(&mut config).await?;
    config.database_url = database::address(database);
    // The demo has no identity provider. Its users log in with the passwords that it prints.
    config.single_sign_on.disable_passwords = false;
    let alone = database::hold(&config.database_url, Hold::Alone)?;
    only_a_demo(database).await?;
    database::remove(database)?;
    // Raise the login limits, because automated tests log in often.
    let often = NonZeroU32::new(10_000).unwrap_or(NonZeroU32::MAX);
    let system = database::open(&config).await?.with_login_limits(LoginLimits { account: often, address: often });
    let seeded = demo::seed(&system).await.map_err(explain)?;
    drop(alone);
    let _held = database::hold(&config.database_url, Hold::Shared)?;
    let note = seeded.note();
    serve::serve(listener, AppState::new(config, system).with_demo(seeded.logins), Some(note)).await
}

fn only_here(config: &Config) -> Result<(), Failure> {
    let metrics = config.metrics_listen.into_iter();
    match std::iter::once(config.listen).chain(metrics).find(|address| !address.ip().is_loopback()) {
        Some(address) => Err(t!(commands.demo_loopback_only, address).into()),
        None => Ok(()),
    }
}

/// Rejects a custom `DATABASE_URL`, so that operators never lose their real database or wonder which one is served.
fn own_database(config: &Config, database: &Path) -> Result<(), Failure> {
    if [DATABASE_URL, &database::address(database)].contains(&config.database_url.as_str()) {
        return Ok(());
    }
    Err(t!(commands.demo_own_database).into())
}

/// Fails unless the database is missing, empty or an earlier demo, because it's about to be erased. A demo is
/// recognized by the email domain of its users.
async fn only_a_demo(database: &Path) -> Result<(), Failure> {
    if std::fs::metadata(database).map_or(0, |file| file.len()) == 0 {
        return Ok(());
    }
    let refusal = || t!(commands.not_a_demo, path = database.display());
    let store = database::connect(&database::address(database)).await.map_err(|_| refusal())?;
    let tx = store.read().await.map_err(|_| refusal())?;
    let is_demo = is_demo(&tx, demo::DOMAIN).await;
    drop(tx);
    store.close().await.map_err(explain)?;
    if is_demo { Ok(()) } else { Err(refusal().into()) }
}
