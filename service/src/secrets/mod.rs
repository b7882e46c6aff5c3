//! The encryption of stored secrets (docs/operation/operation.md). These operations are for the server's administrator.

mod apply_keys;
mod check_keys;
mod reset;

pub use crate::store::SecretKeys;
pub use apply_keys::apply_keys;
pub use check_keys::check_keys;
pub use reset::reset;

/// Returns a random key, as a line of a key file.
pub fn new_key() -> secrecy::SecretString {
    hex::encode(crate::secret::key()).into()
}
