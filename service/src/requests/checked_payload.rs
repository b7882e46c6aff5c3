//! The payload of a new request, held against the schema of its action before anything is written: that can take long, and on
//! SQLite all who write would wait for it.

use crate::store::facts;
use crate::store::idempotency::recall;
use crate::{Caller, Error, Idempotency, System};
use governance::action::Actions;
use governance::payload::Payload;
use governance::wire::requests::{OpenBody, PayloadBody};
use governance::{Directory, FieldErrors, Permission};

/// A payload, and the schema that it was held against.
pub(super) struct CheckedPayload {
    pub schema: Option<String>,
    pub found: Result<Option<Payload>, FieldErrors>,
}

impl CheckedPayload {
    /// With the schema that the action has now.
    ///
    /// # Errors
    /// A missing permission; [`Error::Conflict`] for a key that was used for something else.
    pub async fn read(
        system: &System,
        caller: &Caller,
        body: &OpenBody,
        key: Option<&Idempotency>,
    ) -> Result<Self, Error> {
        // Built-in actions have none.
        if Actions::default().find(&body.action).is_ok() {
            return Self::of(system, body, None).await;
        }
        let tx = system.store.read().await?;
        tx.authorize(caller, Permission::RequestsOpen).await?;
        let directory = facts::directory(&tx, caller.organization).await?;
        // What the key opened before is given again, whatever the schema is now.
        let opened = recall(&tx, caller, key).await?.is_some();
        drop(tx);
        let schema = schema_for(body, &directory).filter(|_| !opened);
        Self::of(system, body, schema.map(str::to_owned)).await
    }

    /// With this schema.
    pub async fn of(system: &System, body: &OpenBody, schema: Option<String>) -> Result<Self, Error> {
        let payload = match body.payload.clone().map(PayloadBody::check).transpose() {
            Ok(payload) => payload,
            Err(errors) => return Ok(Self { schema, found: Err(errors) }),
        };
        let Some(text) = schema.clone() else { return Ok(Self { schema, found: Ok(payload) }) };
        let found = system.schemas().check_payload(text, payload).await?;
        Ok(Self { schema, found })
    }
}

/// The schema for payloads of the action that a body names, if it has one.
pub(super) fn schema_for<'a>(body: &OpenBody, directory: &'a Directory) -> Option<&'a str> {
    let actions = directory.actions();
    actions.own(actions.find(&body.action).ok()?)?.payload_schema.as_deref()
}
