//! What the web layer keeps of a browser. It knows cookies and lifetimes; here are only records.

use super::browsers::KNOWN;
use crate::store::{account_links, known_browsers, sessions};
use crate::{Error, System};
use governance::ids::LoginId;

pub use crate::store::sessions::{Record, key};

/// Adds a session; false where its id is taken, for the web layer to choose another.
#[tracing::instrument(skip_all)]
pub async fn create(system: &System, record: &Record) -> Result<bool, Error> {
    let tx = system.store.write().await?;
    let created = sessions::insert(&tx, record).await?;
    tx.commit().await?;
    Ok(created)
}

/// The session, unless it has expired.
#[tracing::instrument(skip_all)]
pub async fn load(system: &System, id: &str) -> Result<Option<Record>, Error> {
    sessions::find(&system.store.read_single().await?, id, system.now()).await
}

/// Changes a session. One that was ended meanwhile stays ended, and the time of its creation stays.
#[tracing::instrument(skip_all)]
pub async fn save(system: &System, record: &Record) -> Result<(), Error> {
    let tx = system.store.write().await?;
    sessions::update(&tx, record).await?;
    tx.commit().await
}

/// Ends a session.
#[tracing::instrument(skip_all)]
pub async fn delete(system: &System, id: &str) -> Result<(), Error> {
    let tx = system.store.write().await?;
    sessions::delete(&tx, id).await?;
    tx.commit().await
}

/// Removes expired sessions, with one-time links that expired and browsers that weren't used for long; tells how many sessions
/// there were.
#[tracing::instrument(skip_all)]
pub async fn delete_expired(system: &System) -> Result<u64, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let count = sessions::delete_expired(&tx, now).await?;
    account_links::delete_expired(&tx, now).await?;
    known_browsers::forget(&tx, now - KNOWN).await?;
    tx.commit().await?;
    Ok(count)
}

/// Logs out everywhere, but for one session if it is named.
#[tracing::instrument(skip_all)]
pub async fn delete_of_login(system: &System, login: LoginId, except: Option<&str>) -> Result<(), Error> {
    let tx = system.store.write().await?;
    sessions::delete_of(&tx, login, except).await?;
    tx.commit().await
}

/// Ends one session of a login, by what it is kept under.
///
/// # Errors
/// [`Error::NotFound`] where it has ended already, or is someone else's.
#[tracing::instrument(skip_all)]
pub async fn end(system: &System, login: LoginId, key: &str) -> Result<(), Error> {
    let tx = system.store.write().await?;
    if !sessions::delete_one_of(&tx, login, key).await? {
        return Err(Error::NotFound(t!(errors.session)));
    }
    tx.commit().await
}

/// The live sessions of a login, the newest first.
#[tracing::instrument(skip_all)]
pub async fn list_of_login(system: &System, login: LoginId) -> Result<Vec<Record>, Error> {
    sessions::of_login(&system.store.read().await?, login, system.now()).await
}
