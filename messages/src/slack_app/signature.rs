//! Verifies the signature of Slack's HTTP requests.

use super::MAX_CLICK_AGE;
use governance::Timestamp;
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

/// Checks the headers `X-Slack-Request-Timestamp` and `X-Slack-Signature` against the raw body, in constant time.
pub fn verify_signature(secret: &str, timestamp: &str, signature: &str, body: &[u8], now: Timestamp) -> bool {
    let sent_at = timestamp.parse().ok().and_then(|seconds| Timestamp::from_timestamp(seconds, 0));
    let signature = signature.strip_prefix("v0=").and_then(|digits| hex::decode(digits).ok());
    let (Some(sent_at), Some(signature), Ok(mac)) =
        (sent_at, signature, Hmac::<Sha256>::new_from_slice(secret.as_bytes()))
    else {
        return false;
    };
    let mac = mac.chain_update(format!("v0:{timestamp}:")).chain_update(body);
    (now - sent_at).abs() <= MAX_CLICK_AGE && mac.verify_slice(&signature).is_ok()
}
