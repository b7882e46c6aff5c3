//! Validates payloads against JSON Schemas. Both are user input, so validation has resource limits and runs on
//! dedicated threads.

mod budget;
mod check;
mod compile;
mod metered;
mod patterns;
#[cfg(test)]
mod tests;

use crate::{Error, OrInternal};
use governance::FieldErrors;
use governance::organization::action::ActionBody;
use governance::payloads::payload::Payload;
use std::sync::Arc;
use tokio::sync::{Semaphore, oneshot};

/// Limit on concurrent schema checks per process. Further calls wait.
const MAX_CONCURRENT_CHECKS: usize = 2;

/// Stack size of a validation thread. Only the pages in use take up memory.
const STACK_BYTES: usize = 32 * 1024 * 1024;

/// Validates schemas and payloads. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct SchemaChecker(Arc<Semaphore>);

impl Default for SchemaChecker {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(MAX_CONCURRENT_CHECKS)))
    }
}

impl SchemaChecker {
    /// Returns an error for `field` if the action's schema is invalid.
    pub(crate) async fn check_schema(&self, field: &str, action: &ActionBody) -> Result<FieldErrors, Error> {
        let schema = action.payload_schema.as_ref().filter(|schema| schema.is_object()).map(ToString::to_string);
        // `ActionBody::check` rejects a schema that is too long.
        let Some(schema) = schema.filter(|schema| schema.chars().count() <= ActionBody::MAX_SCHEMA_CHARS) else {
            return Ok(FieldErrors::default());
        };
        let fault = self.run(move || compile::compile(&schema).err()).await?;
        Ok(fault.map(|fault| FieldErrors::one(field, t!(actions.schema_invalid, fault))).unwrap_or_default())
    }

    /// Returns the payload if it matches the schema, or else the errors by field.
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
            // The thread owns the permit, because it keeps running if the caller is cancelled.
            let _permit = permit;
            let _ = sender.send(work());
        };
        std::thread::Builder::new().name("schema".into()).stack_size(STACK_BYTES).spawn(work).or_internal()?;
        result.await.or_internal()
    }
}

/// Merges schema errors into a validation result.
pub(crate) fn with_schema_errors<T>(
    result: Result<T, FieldErrors>,
    schema_errors: FieldErrors,
) -> Result<T, FieldErrors> {
    match result {
        Ok(value) => schema_errors.or(value),
        Err(mut errors) => {
            errors.0.extend(schema_errors.0);
            Err(errors)
        }
    }
}
