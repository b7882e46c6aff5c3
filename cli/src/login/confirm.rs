//! Step-up authentication: prompts for a second-factor code when the server requires one.

use super::secret;
use crate::client::{Client, Failure};
use serde_json::{Value, json};

/// Calls `operation`. If the server requires step-up authentication, prompts for a code and calls it again.
pub fn confirmed<T>(client: &Client, act: impl Fn() -> Result<T, Failure>) -> Result<T, Failure> {
    match act() {
        Err(refused) if asks_for_code(&refused) => {
            client.post::<Value>("/session/confirmation", &json!({ "code": code()? }))?;
            act()
        }
        done => done,
    }
}

pub(super) fn asks_for_code(refused: &Failure) -> bool {
    refused.code() == "step-up-required"
}

pub(super) fn code() -> Result<String, Failure> {
    secret::read(t!(login.code_prompt))
}
