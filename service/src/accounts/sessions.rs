//! Stores browser session records. The web layer handles cookies and lifetimes.

use super::browsers::KNOWN_BROWSER_TTL;
use crate::store::identity::{account_links, known_browsers, sessions};
use crate::store::organization::memberships::Memberships;
use crate::{Error, System};
use governance::ids::LoginId;

pub use crate::store::identity::sessions::{Record, key};

/// Inserts a session. Returns `false` if its id is taken, so that the web layer can choose another.
#[operation]
pub async fn create(system: &System, record: &Record) -> Result<bool, Error> {
    let tx = system.store.write().await?;
    let created = sessions::insert(&tx, record).await?;
    tx.commit().await?;
    Ok(created)
}

/// Loads a session, unless it has expired.
#[operation]
pub async fn load(system: &System, id: &str) -> Result<Option<Record>, Error> {
    sessions::find(&system.store.read_autocommit().await?, id, system.now()).await
}

/// Like [`load`], with the memberships of the session's login, which nearly every call needs next.
#[operation]
pub async fn load_with_memberships(system: &System, id: &str) -> Result<Option<(Record, Memberships)>, Error> {
    sessions::find_with_memberships(&system.store.read_autocommit().await?, id, system.now()).await
}

/// Whether the session with this storage key is still active.
#[operation]
pub async fn is_active(system: &System, key: &str) -> Result<bool, Error> {
    sessions::exists(&system.store.read_autocommit().await?, key, system.now()).await
}

/// Updates a session, keeping its creation time. A session that has ended in the meantime isn't restored.
#[operation]
pub async fn save(system: &System, record: &Record) -> Result<(), Error> {
    let tx = system.store.write().await?;
    sessions::update(&tx, record).await?;
    tx.commit().await
}

#[operation]
pub async fn delete(system: &System, id: &str) -> Result<(), Error> {
    let tx = system.store.write().await?;
    sessions::delete(&tx, id).await?;
    tx.commit().await
}

/// Purges expired sessions, expired one-time links and long-unused browsers. Returns the number of sessions purged.
#[operation]
pub async fn delete_expired(system: &System) -> Result<u64, Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let count = sessions::delete_expired(&tx, now).await?;
    account_links::delete_expired(&tx, now).await?;
    known_browsers::purge(&tx, now - KNOWN_BROWSER_TTL).await?;
    tx.commit().await?;
    Ok(count)
}

/// Ends all of a login's sessions, other than `except`.
#[operation]
pub async fn delete_of_login(system: &System, login: LoginId, except: Option<&str>) -> Result<(), Error> {
    let tx = system.store.write().await?;
    sessions::delete_all_for_login(&tx, login, except).await?;
    tx.commit().await
}

/// Ends one of a login's sessions, identified by its storage key. Fails with [`Error::NotFound`] if it has already
/// ended or belongs to another login.
#[operation]
pub async fn end(system: &System, login: LoginId, key: &str) -> Result<(), Error> {
    let tx = system.store.write().await?;
    if !sessions::delete_by_key(&tx, login, key).await? {
        return Err(Error::NotFound(t!(errors.session)));
    }
    tx.commit().await
}

/// Lists a login's active sessions, newest first.
#[operation]
pub async fn list_of_login(system: &System, login: LoginId) -> Result<Vec<Record>, Error> {
    sessions::for_login(&system.store.read().await?, login, system.now()).await
}
