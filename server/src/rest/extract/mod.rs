//! Axum extractors for the REST handlers. Each rejects invalid input with a problem response.

mod authenticated;
mod id;
mod idempotency;
mod json;
mod query;
mod serde_errors;

pub use authenticated::Authenticated;
pub use id::{Id, IdAndNumber};
pub use idempotency::{IdempotencyHeader, IdempotencyKey};
pub use json::{BodyLimit, Json, JsonWithLog, OptionalJson};
pub use query::Query;
