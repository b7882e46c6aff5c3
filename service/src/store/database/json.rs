//! Converts structured values to and from JSON text columns.

use crate::{Error, OrInternal};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub fn serialize<T: Serialize>(value: &T) -> Result<String, Error> {
    serde_json::to_string(value).or_internal()
}

pub fn deserialize<T: DeserializeOwned>(text: &str) -> Result<T, Error> {
    serde_json::from_str(text).or_internal()
}

/// Parses a value that is stored as a bare string without JSON quotes, such as a state or a mode.
pub fn parse_variant<T: DeserializeOwned>(text: &str) -> Result<T, Error> {
    serde_json::from_value(serde_json::Value::String(text.to_owned())).or_internal()
}
