//! Generates one-time codes, as an authenticator app does.

use governance::Timestamp;
use totp_rs::{Algorithm, Secret, TOTP};

/// Returns the code for this Base32 secret at the given time.
pub fn totp_code(secret: &str, now: Timestamp) -> String {
    let secret = Secret::Encoded(secret.to_owned()).to_bytes().unwrap();
    let totp = TOTP::new(Algorithm::SHA1, 6, 0, 30, secret).unwrap();
    totp.generate(now.timestamp().try_into().unwrap())
}
