//! Generates one-time codes, as an authenticator app does.

use governance::Timestamp;
use totp_rs::{Builder, Secret};

/// Returns the code for this Base32 secret at the given time.
pub fn totp_code(secret: &str, now: Timestamp) -> String {
    let totp = Builder::new().with_secret(Secret::try_from_base32(secret).unwrap()).build().unwrap();
    totp.generate(now.timestamp().try_into().unwrap()).to_string()
}
