//! Browser sessions: the cookie and the database store.
//!
//! A session expires 12 hours after its last use, and at most 7 days after it began. A single sign-on session expires
//! sooner, so that the provider checks the user again. A session that a browser gave to the command ends with that browser's.
//! Visitors only get a session once there is data to store.

use std::cell::Cell;
use std::collections::HashMap;

use app::session::{SessionUser, Visit};
use async_trait::async_trait;
use chrono::TimeDelta;
use governance::Timestamp;
use serde_json::Value;
use service::System;
use service::accounts::sessions;
use service::store::Outage;
use tower_sessions::cookie::SameSite;
use tower_sessions::cookie::time::{Duration, OffsetDateTime};
use tower_sessions::session::{Id, Record};
use tower_sessions::session_store::{Error, Result};
use tower_sessions::{Expiry, SessionManagerLayer, SessionStore};

use crate::config::Config;

/// A session expires after this long without use.
pub const IDLE_TIMEOUT: TimeDelta = TimeDelta::hours(12);
/// A session expires this long after it began, even if it's in use.
pub const MAX_SESSION_LIFETIME: TimeDelta = TimeDelta::days(7);
/// The idle timeout if no one is logged in. It's short, because such a session only carries a notice to the next page.
pub const ANONYMOUS_IDLE_TIMEOUT: TimeDelta = TimeDelta::hours(1);

/// Builds the layer that attaches a session to every HTTP request.
pub fn layer(config: &Config, system: &System) -> SessionManagerLayer<DatabaseSessionStore> {
    // Browsers let only this exact host set a `__Host-` cookie, and require the cookie's path to be `/`.
    let is_at_root_path = config.public_path().is_empty();
    let name = if config.is_https() && is_at_root_path { "__Host-countersign" } else { "countersign" };
    let sso_lifetime = TimeDelta::hours(config.single_sign_on.oidc_session_hours.into());
    SessionManagerLayer::new(DatabaseSessionStore { system: system.clone(), sso_lifetime })
        .with_name(name)
        .with_path("/")
        .with_secure(config.is_https())
        .with_http_only(true)
        .with_same_site(SameSite::Lax)
        .with_expiry(Expiry::OnInactivity(Duration::seconds(IDLE_TIMEOUT.num_seconds())))
}

#[derive(Clone, Debug)]
pub struct DatabaseSessionStore {
    system: System,
    /// The maximum lifetime of a session that began with single sign-on.
    sso_lifetime: TimeDelta,
}

#[async_trait]
impl SessionStore for DatabaseSessionStore {
    async fn create(&self, record: &mut Record) -> Result<()> {
        let now = self.system.now();
        while !sessions::create(&self.system, &self.build_row(record, now, now)?).await.map_err(to_store_error)? {
            record.id = Id::default();
        }
        Ok(())
    }

    async fn save(&self, record: &Record) -> Result<()> {
        // Don't recreate a session that was deleted in the meantime.
        let Some(before) = self.find(&record.id).await? else { return Ok(()) };
        match sessions::save(&self.system, &self.build_row(record, before.created_at, self.system.now())?).await {
            // If the database can't be written and only last-use data would be lost, let the user keep reading.
            Err(service::Error::Unavailable(_)) if is_already_stored(&before, record) => Ok(()),
            done => done.map_err(to_store_error),
        }
    }

    async fn load(&self, id: &Id) -> Result<Option<Record>> {
        let found = sessions::load_with_memberships(&self.system, &id.to_string()).await.map_err(to_store_error)?;
        let Some((found, memberships)) = found else { return Ok(None) };
        let mut data: HashMap<String, Value> =
            serde_json::from_slice(&found.data).map_err(|error| Error::Decode(error.to_string()))?;
        if let Some(parent) = data.get(Visit::PARENT_KEY).and_then(Value::as_str)
            && !sessions::is_active(&self.system, parent).await.map_err(to_store_error)?
        {
            return Ok(None);
        }

        let memberships = serde_json::to_value(memberships).map_err(|error| Error::Decode(error.to_string()))?;
        data.insert(Visit::MEMBERSHIPS_KEY.to_owned(), memberships);
        let expiry_date = OffsetDateTime::from_unix_timestamp(found.expires_at.timestamp())
            .map_err(|error| Error::Decode(error.to_string()))?;
        Ok(Some(Record { id: *id, data, expiry_date }))
    }

    async fn delete(&self, id: &Id) -> Result<()> {
        sessions::delete(&self.system, &id.to_string()).await.map_err(to_store_error)
    }
}

impl DatabaseSessionStore {
    async fn find(&self, id: &Id) -> Result<Option<sessions::Record>> {
        sessions::load(&self.system, &id.to_string()).await.map_err(to_store_error)
    }

    /// Builds the database row for a session that was created at `created_at` and last used at `now`.
    fn build_row(&self, record: &Record, created_at: Timestamp, now: Timestamp) -> Result<sessions::Record> {
        let who =
            record.data.get(SessionUser::KEY).map(|who| serde_json::from_value::<SessionUser>(who.clone())).transpose();
        let signed_in = who.map_err(|error| Error::Encode(error.to_string()))?.map(|who| who.login);
        let idle = if signed_in.is_some() { IDLE_TIMEOUT } else { ANONYMOUS_IDLE_TIMEOUT };
        // Count the lifetime from the provider login, because passing a second factor later starts a new session.
        let provider_login_time =
            |provider: &Value| serde_json::from_value::<Timestamp>(provider["at"].clone()).unwrap_or(created_at);
        let end = record
            .data
            .get(Visit::PROVIDER_KEY)
            .map_or(created_at + MAX_SESSION_LIFETIME, |provider| provider_login_time(provider) + self.sso_lifetime);
        Ok(sessions::Record {
            key: sessions::key(&record.id.to_string()),
            // Link a pending second-factor session to its login, so that it ends with the login's other sessions.
            login: signed_in.or_else(|| record.data.get(Visit::SECOND_STEP_KEY).and_then(Visit::parse_pending_login)),
            data: serde_json::to_vec(&HashMap::<_, _>::from_iter(stored_entries(record)))
                .map_err(|error| Error::Encode(error.to_string()))?,
            created_at,
            expires_at: (now + idle).min(end),
        })
    }
}

fn stored_entries(record: &Record) -> impl Iterator<Item = (&String, &Value)> {
    record.data.iter().filter(|(name, _)| *name != Visit::MEMBERSHIPS_KEY)
}

/// Returns whether the stored session has all the data in `record`, ignoring the time and browser of its last use.
fn is_already_stored(stored: &sessions::Record, record: &Record) -> bool {
    let stored: HashMap<String, Value> = serde_json::from_slice(&stored.data).unwrap_or_default();
    let without_last_seen = |value: &Value| {
        let mut value = value.clone();
        if let Some(fields) = value.as_object_mut() {
            fields.remove("seen");
        }
        value
    };
    let mut entries = stored_entries(record).filter(|(name, _)| *name != Visit::BROWSER_KEY);
    entries.all(|(name, value)| stored.get(name).map(without_last_seen) == Some(without_last_seen(value)))
}

tokio::task_local! {
    /// The database outage, if any, that prevented loading or saving the current request's session. It's passed
    /// separately because session store errors are only strings.
    static OUTAGE: Cell<Option<Outage>>;
}

/// Runs a request, and also returns any database outage that its session store ran into.
pub async fn track_outage<T>(request: impl Future<Output = T>) -> (T, Option<Outage>) {
    let run = async {
        let response = request.await;
        (response, current_outage())
    };
    OUTAGE.scope(Cell::new(None), run).await
}

/// Returns the database outage that the current request's session store has run into so far, if any.
pub fn current_outage() -> Option<Outage> {
    OUTAGE.try_with(Cell::get).ok().flatten()
}

/// Converts a service error to a session store error, and records any outage for [`track_outage`].
fn to_store_error(error: service::Error) -> Error {
    if let service::Error::Unavailable(outage) = error {
        // The task-local isn't set outside a request, so ignore that error.
        let _ = OUTAGE.try_with(|cell| cell.set(Some(outage)));
    }
    let cause = std::error::Error::source(&error).map(ToString::to_string);
    Error::Backend(cause.unwrap_or_else(|| error.to_string()))
}
