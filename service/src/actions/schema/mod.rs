//! JSON Schemas for payloads. Users write both, so all work on them has limits, and runs on threads of its own.

mod budget;
mod check;
mod compile;
mod metered;
mod patterns;
#[cfg(test)]
mod tests;

use crate::{Error, OrInternal};
use governance::FieldErrors;
use governance::action::ActionBody;
use governance::payload::Payload;
use std::sync::Arc;
use tokio::sync::{Semaphore, oneshot};

/// How many schemas a process works on at once. Other calls wait for their turn.
const MAX_CONCURRENT: usize = 2;

/// Only the pages that are used take memory.
const STACK_BYTES: usize = 32 * 1024 * 1024;

/// Runs the checks of schemas and payloads; cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct SchemaChecker(Arc<Semaphore>);

impl Default for SchemaChecker {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(MAX_CONCURRENT)))
    }
}

impl SchemaChecker {
    /// Returns an error for `field` if the action has a schema that can't be used.
    pub(crate) async fn check_schema(&self, field: &str, action: &ActionBody) -> Result<FieldErrors, Error> {
        let schema = action.payload_schema.as_ref().filter(|schema| schema.is_object()).map(ToString::to_string);
        // `ActionBody::check` refuses one that is too long.
        let Some(schema) = schema.filter(|schema| schema.chars().count() <= ActionBody::LONGEST_SCHEMA) else {
            return Ok(FieldErrors::default());
        };
        let fault = self.run(move || compile::compile(&schema).err()).await?;
        Ok(fault.map(|fault| FieldErrors::one(field, t!(actions.schema_invalid, fault))).unwrap_or_default())
    }

    /// Returns the payload if it matches the schema, and otherwise the fields that don't.
    pub(crate) async fn check_payload(
        &self,
        schema: String,
        payload: Option<Payload>,
    ) -> Result<Result<Option<Payload>, FieldErrors>, Error> {
        self.run(move || check::check(&schema, payload.as_ref()).map(|()| payload)).await
    }

    async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
        let permit = self.0.clone().acquire_owned().await.or_internal()?;
        let (sender, result) = oneshot::channel();
        let work = move || {
            // The thread holds the permit, because it goes on when the caller hangs up.
            let _permit = permit;
            let _ = sender.send(work());
        };
        std::thread::Builder::new().name("schema".into()).stack_size(STACK_BYTES).spawn(work).or_internal()?;
        result.await.or_internal()
    }
}

/// Adds the faults of schemas to the errors of a result.
pub(crate) fn with_faults<T>(result: Result<T, FieldErrors>, faults: FieldErrors) -> Result<T, FieldErrors> {
    match result {
        Ok(value) => faults.or(value),
        Err(mut errors) => {
            errors.0.extend(faults.0);
            Err(errors)
        }
    }
}
