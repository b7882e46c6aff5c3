//! Idempotency keys, which make a repeated POST return the resource that the first one created.
//!
//! An operation that accepts a key runs inside [`retry_on_conflict`]. In its transaction, it calls [`find_created`]
//! before it creates the resource, and [`record_created`] afterwards.

use crate::store::entities::idempotency_keys;
use crate::store::{Tx, wait_until_durable};
use crate::{Caller, Error, OrInternal, System};
use governance::Timestamp;
use sea_orm::{ActiveModelTrait, EntityTrait, Set};
use serde::Serialize;
use sha2::{Digest, Sha256};
use uuid::Uuid;

/// A caller's idempotency key, with a fingerprint of the request body.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Idempotency {
    pub(in crate::store) key: String,
    fingerprint: String,
}

impl Idempotency {
    /// Pairs a key with a body. `kind` names the type of resource to create, so that a key never returns another type.
    ///
    /// Fails if the key is empty or longer than 255 bytes.
    pub fn new(key: &str, kind: &str, body: &impl Serialize) -> Result<Self, Error> {
        if key.is_empty() || key.len() > 255 {
            return Err(Error::field("Idempotency-Key", t!(errors.key_length)));
        }
        let body = serde_json::to_vec(body).or_internal()?;
        let fingerprint = hex::encode(Sha256::new().chain_update(kind).chain_update([0]).chain_update(body).finalize());
        Ok(Self { key: key.to_owned(), fingerprint })
    }
}

impl Idempotency {
    /// Derives a key from one rendering of a form and its content. Submitting the same content twice, such as by a
    /// double click or a reload, counts once. Different content gets a different key. Returns `None` if the form has no
    /// key.
    pub fn for_form(form: &str, kind: &str, body: &impl Serialize) -> Result<Option<Self>, Error> {
        if form.is_empty() {
            return Ok(None);
        }
        let Self { fingerprint, .. } = Self::new("form", &format!("{kind} by form {form}"), body)?;
        Ok(Some(Self { key: format!("form:{fingerprint}"), fingerprint }))
    }

    /// Returns the id of the resource that this key created earlier, for callers whose repeated operation was refused.
    /// Fails like [`find_created`].
    pub async fn created_id(&self, system: &System, caller: &Caller) -> Result<Option<Uuid>, Error> {
        find_created(&system.store.read().await?, caller, Some(self)).await
    }

    /// Like [`Self::created_id`], also if the key was used with another body.
    pub async fn used_for(&self, system: &System, caller: &Caller) -> Result<Option<Uuid>, Error> {
        let query = idempotency_keys::Entity::find_by_id((caller.organization.0, caller_id(caller), self.key.clone()));
        Ok(query.one(&*system.store.read().await?).await?.map(|row| row.resource_id))
    }
}

fn caller_id(caller: &Caller) -> Uuid {
    caller.token.as_ref().map_or(caller.member.0, |token| token.id.0)
}

/// Runs an operation that creates a resource, and retries it once if a concurrent call with the same key won. The retry
/// finds and returns the resource that the other call created.
pub async fn retry_on_conflict<T, F>(key: Option<&Idempotency>, attempt: impl Fn() -> F) -> Result<T, Error>
where
    F: Future<Output = Result<T, Error>>,
{
    // The other call's resource must be committed, so that later reads can see it.
    let (result, durable) = wait_until_durable(attempt()).await;
    durable?;
    match result {
        Err(Error::Conflict(_)) if key.is_some() => attempt().await,
        result => result,
    }
}

/// Returns the id of the resource that the key created earlier. Fails with [`Error::Conflict`] if the key was used with
/// a different body.
pub async fn find_created(tx: &Tx, caller: &Caller, key: Option<&Idempotency>) -> Result<Option<Uuid>, Error> {
    let Some(key) = key else { return Ok(None) };
    let id = (caller.organization.0, caller_id(caller), key.key.clone());
    let Some(row) = idempotency_keys::Entity::find_by_id(id).one(&**tx).await? else { return Ok(None) };
    if row.fingerprint != key.fingerprint {
        return Err(Error::Conflict(t!(errors.key_reused).to_owned()));
    }
    Ok(Some(row.resource_id))
}

/// Records the resource that the key created. Fails with [`Error::Conflict`] if a concurrent call recorded the key
/// first.
pub async fn record_created(
    tx: &Tx,
    caller: &Caller,
    key: Option<&Idempotency>,
    created: Uuid,
    now: Timestamp,
) -> Result<(), Error> {
    let Some(key) = key else { return Ok(()) };
    let row = idempotency_keys::ActiveModel {
        organization_id: Set(caller.organization.0),
        caller: Set(caller_id(caller)),
        idempotency_key: Set(key.key.clone()),
        fingerprint: Set(key.fingerprint.clone()),
        resource_id: Set(created),
        created_at: Set(now),
    };
    row.insert(&**tx).await?;
    Ok(())
}
