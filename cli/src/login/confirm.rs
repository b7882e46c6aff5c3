//! Confirming with a code that one is there, where the server asks for that.

use super::secret;
use crate::client::{Client, Failure};
use serde_json::{Value, json};

/// Does what must perhaps be confirmed. If the server asks for that, this asks for a code, and does it again.
///
/// # Errors
/// As `act`; no code, or a wrong one.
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
