//! Generates secrets and hashes them for storage. Secrets are shown once, and only their hashes are stored.

use rand::distr::{Alphanumeric, SampleString};
use sha2::{Digest, Sha256};

/// Generates a secret of 32 letters and digits (190 bits).
pub fn random() -> String {
    Alphanumeric.sample_string(&mut rand::rng(), 32)
}

pub fn key() -> [u8; 32] {
    rand::random()
}

/// Returns the hash to store for a secret. A fast hash is enough, because 190 bits can't be brute-forced.
pub fn fingerprint(secret: &str) -> String {
    hex::encode(Sha256::digest(secret))
}
