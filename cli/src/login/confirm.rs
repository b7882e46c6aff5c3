//! Step-up authentication: prompts for a second-factor code when the server requires one.

use super::secret;
use crate::client::{CliFailure, Client};
use serde_json::{Value, json};

/// Calls `operation`. If the server requires step-up authentication, prompts for a code and calls it again.
pub fn with_step_up<T>(client: &Client, operation: impl Fn() -> Result<T, CliFailure>) -> Result<T, CliFailure> {
    match operation() {
        Err(failure) if requires_step_up(&failure) => {
            client.post::<Value>("/session/confirmation", &json!({ "code": prompt_for_code()? }))?;
            operation()
        }
        result => result,
    }
}

pub(super) fn requires_step_up(failure: &CliFailure) -> bool {
    failure.code() == "step-up-required"
}

pub(super) fn prompt_for_code() -> Result<String, CliFailure> {
    secret::read(t!(login.code_prompt))
}
