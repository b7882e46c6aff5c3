//! Validates a new request's payload against its action's schema before the write transaction begins. Validation can be
//! slow, and on SQLite it would block all writers.
//!
//! Each process runs two checks at once, and further requests with a schema wait. If listing a payload's errors would
//! take more than 16 MB, the refusal names no fields.

use crate::store::database::idempotency::find_created;
use crate::store::organization::facts;
use crate::{Caller, Error, Idempotency, System};
use governance::organization::action::Actions;
use governance::payloads::payload::Payload;
use governance::request::ACCESS_MEDIA_TYPE;
use governance::wire::requests::{OpenBody, PayloadBody};
use governance::{FieldErrors, Permission, Resources};

/// The result of validating a payload, and the schema that was used.
pub(in crate::requests) struct CheckedPayload {
    pub schema: Option<String>,
    /// The valid payload, if there is one, or the validation errors.
    pub result: Result<Option<Payload>, FieldErrors>,
}

impl CheckedPayload {
    /// Validates the payload against the action's current schema. Fails with [`Error::Conflict`] if the idempotency key
    /// was used for a different call.
    pub async fn with_current_schema(
        system: &System,
        caller: &Caller,
        body: &OpenBody,
        key: Option<&Idempotency>,
    ) -> Result<Self, Error> {
        // Built-in actions have no schema.
        if Actions::default().find(&body.action).is_ok() {
            return Self::with_schema(system, body, None).await;
        }
        let tx = system.store.read().await?;
        tx.authorize(caller, Permission::RequestsOpen).await?;
        let resources = facts::resources(&tx, caller.organization).await?;
        // A repeated call returns the request that its key opened, even if the schema has changed since.
        let opened = find_created(&tx, caller, key).await?.is_some();
        drop(tx);
        let schema = schema_for(body, &resources).filter(|_| !opened);
        Self::with_schema(system, body, schema.map(str::to_owned)).await
    }

    /// Validates the payload against `schema`.
    pub async fn with_schema(system: &System, body: &OpenBody, schema: Option<String>) -> Result<Self, Error> {
        let payload = match body.payload.clone().map(PayloadBody::check).transpose() {
            Ok(payload) => payload,
            Err(errors) => return Ok(Self { schema, result: Err(errors) }),
        };
        let Some(text) = schema.clone() else { return Ok(Self { schema, result: Ok(payload) }) };
        let found = system.schemas().check_payload(text, payload).await?;
        Ok(Self { schema, result: found })
    }
}

/// Returns the payload schema of the action that the body names, if it has one.
pub(in crate::requests) fn schema_for<'a>(body: &OpenBody, resources: &'a Resources) -> Option<&'a str> {
    // Access has a payload of its own kind.
    if body.payload.as_ref().is_some_and(|payload| payload.media_type.as_deref() == Some(ACCESS_MEDIA_TYPE)) {
        return None;
    }
    let actions = resources.actions();
    actions.custom_for(actions.find(&body.action).ok()?)?.payload_schema.as_deref()
}
