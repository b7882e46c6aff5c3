//! Standard Webhooks signatures: `v1,` plus the base64 of HMAC-SHA256 over `id.timestamp.body`. The caller supplies
//! randomness and the time.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;
use std::fmt;
use std::str::FromStr;
use zeroize::Zeroizing;

const SECRET_PREFIX: &str = "whsec_";
const SIGNATURE_PREFIX: &str = "v1,";

/// The secret that a webhook shares with its receiver: 24 to 64 bytes. It's redacted in `Debug` output and zeroed on
/// drop.
#[derive(Clone)]
pub struct WebhookSecret(Zeroizing<Vec<u8>>);

impl WebhookSecret {
    /// Creates a secret from 32 cryptographically random bytes.
    pub fn from_random(bytes: &[u8; 32]) -> Self {
        Self(Zeroizing::new(bytes.to_vec()))
    }

    /// Returns the secret as `whsec_` plus base64, for the receiver and for storage. `FromStr` parses this format.
    pub fn reveal(&self) -> Zeroizing<String> {
        Zeroizing::new(format!("{SECRET_PREFIX}{}", STANDARD.encode(&*self.0)))
    }

    /// Returns the message's signature as `v1,<base64>`.
    pub fn sign(&self, message: &WebhookMessage<'_>) -> String {
        format!("{SIGNATURE_PREFIX}{}", STANDARD.encode(self.mac(message).finalize().into_bytes()))
    }

    /// Verifies a `webhook-signature` header as a receiver does, in constant time. One signature in it must match this
    /// secret, and the message must be within `tolerance` seconds of `now` (Unix time). Standard Webhooks libraries
    /// allow five minutes. Signatures of other versions are ignored.
    pub fn verify(
        &self,
        message: &WebhookMessage<'_>,
        header: &str,
        now: i64,
        tolerance: u32,
    ) -> Result<(), WebhookSignatureError> {
        let age = now.saturating_sub(message.timestamp);
        if age > i64::from(tolerance) {
            return Err(WebhookSignatureError::TooOld);
        }
        if age < -i64::from(tolerance) {
            return Err(WebhookSignatureError::FromTheFuture);
        }
        let mac = self.mac(message);
        let mut signatures =
            header.split(' ').filter_map(|entry| STANDARD.decode(entry.strip_prefix(SIGNATURE_PREFIX)?).ok());
        let is_valid = |signature: Vec<u8>| mac.clone().verify_slice(&signature).is_ok();
        signatures.any(is_valid).then_some(()).ok_or(WebhookSignatureError::Mismatch)
    }

    fn mac(&self, message: &WebhookMessage<'_>) -> Hmac<Sha256> {
        // HMAC pads a key that is shorter than its 64-byte block with zeros (RFC 2104 §2).
        let mut block = Zeroizing::new([0; 64]);
        block.iter_mut().zip(self.0.iter()).for_each(|(to, from)| *to = *from);
        let mac = Hmac::<Sha256>::new((&*block).into());
        mac.chain_update(message.id).chain_update(format!(".{}.", message.timestamp)).chain_update(message.body)
    }
}

impl fmt::Debug for WebhookSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WebhookSecret(…)")
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", t!(webhooks.bad_secret))]
pub struct ParseSecretError;

impl FromStr for WebhookSecret {
    type Err = ParseSecretError;
    fn from_str(text: &str) -> Result<Self, ParseSecretError> {
        let bytes = text.strip_prefix(SECRET_PREFIX).and_then(|text| STANDARD.decode(text).ok()).map(Zeroizing::new);
        bytes.filter(|bytes| (24..=64).contains(&bytes.len())).map(Self).ok_or(ParseSecretError)
    }
}

/// The parts of a delivery that are signed.
#[derive(Clone, Copy, Debug)]
pub struct WebhookMessage<'a> {
    /// Stays the same across attempts. Must not contain a dot.
    pub id: &'a str,
    /// The Unix time of this attempt, in seconds.
    pub timestamp: i64,
    pub body: &'a [u8],
}

impl WebhookMessage<'_> {
    /// Returns the delivery's headers, with one signature per secret. Pass the current secret first, and then the
    /// previous one while it's still valid.
    pub fn headers<'s>(&self, secrets: impl IntoIterator<Item = &'s WebhookSecret>) -> [(&'static str, String); 3] {
        let signatures = secrets.into_iter().map(|secret| secret.sign(self)).collect::<Vec<_>>().join(" ");
        [
            ("webhook-id", self.id.to_owned()),
            ("webhook-timestamp", self.timestamp.to_string()),
            ("webhook-signature", signatures),
        ]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WebhookSignatureError {
    #[error("{}", t!(webhooks.signature_too_old))]
    TooOld,
    #[error("{}", t!(webhooks.signature_from_future))]
    FromTheFuture,
    #[error("{}", t!(webhooks.signature_wrong))]
    Mismatch,
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEST_SECRET: &str = "whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD";
    const TEST_SIGNATURE: &str = "v1,tZ1I4/hDygAJgO5TYxiSd6Sd0kDW6hPenDe+bTa3Kkw=";
    const MESSAGE: WebhookMessage<'_> = WebhookMessage {
        id: "msg_27UH4WbU6Z5A5EzD8u03UvzRbpk",
        timestamp: 1_649_367_553,
        body: br#"{"email":"test@example.com","username":"test_user"}"#,
    };

    fn secret(text: &str) -> WebhookSecret {
        text.parse().unwrap()
    }

    #[test]
    fn signature_matches_the_published_test_vector() {
        assert_eq!(secret(TEST_SECRET).sign(&MESSAGE), TEST_SIGNATURE);
        assert_eq!(secret(TEST_SECRET).verify(&MESSAGE, TEST_SIGNATURE, MESSAGE.timestamp, 0), Ok(()));
    }

    #[test]
    fn modified_message_fails_verification() {
        let changed = [
            WebhookMessage { id: "msg_27UH4WbU6Z5A5EzD8u03UvzRbpl", ..MESSAGE },
            WebhookMessage { timestamp: MESSAGE.timestamp + 1, ..MESSAGE },
            WebhookMessage { body: br#"{"email":"test@example.com","username":"test_use"}"#, ..MESSAGE },
            WebhookMessage { body: b"", ..MESSAGE },
        ];
        for message in changed {
            assert_eq!(
                secret(TEST_SECRET).verify(&message, TEST_SIGNATURE, MESSAGE.timestamp, 300),
                Err(WebhookSignatureError::Mismatch)
            );
        }
        let other = WebhookSecret::from_random(&[7; 32]);
        assert_eq!(
            other.verify(&MESSAGE, TEST_SIGNATURE, MESSAGE.timestamp, 300),
            Err(WebhookSignatureError::Mismatch)
        );
    }

    #[test]
    fn header_can_hold_several_signatures_and_other_versions_are_ignored() {
        let verifies = |header: &str| secret(TEST_SECRET).verify(&MESSAGE, header, MESSAGE.timestamp, 300).is_ok();
        let bare = TEST_SIGNATURE.strip_prefix("v1,").unwrap();
        let wrong = WebhookSecret::from_random(&[7; 32]).sign(&MESSAGE);
        assert!(verifies(&format!("{wrong} {TEST_SIGNATURE}")));
        assert!(verifies(&format!("v1a,AAAA {TEST_SIGNATURE} v1,no-base64")));
        for header in ["", " ", "v1,", bare, &wrong, &format!("v2,{bare}"), &TEST_SIGNATURE[..TEST_SIGNATURE.len() - 4]]
        {
            assert!(!verifies(header), "{header}");
        }
    }

    #[test]
    fn the_current_and_the_previous_secret_both_sign() {
        let (current, previous) = (WebhookSecret::from_random(&[1; 32]), secret(TEST_SECRET));
        let [id, at, signature] = MESSAGE.headers([&current, &previous]);
        assert_eq!((id.0, id.1.as_str()), ("webhook-id", MESSAGE.id));
        assert_eq!(at, ("webhook-timestamp", "1649367553".to_owned()));
        assert_eq!(signature, ("webhook-signature", format!("{} {TEST_SIGNATURE}", current.sign(&MESSAGE))));
        for secret in [current, previous] {
            assert_eq!(secret.verify(&MESSAGE, &signature.1, MESSAGE.timestamp, 300), Ok(()));
        }
    }

    #[test]
    fn message_is_valid_only_within_the_tolerance() {
        let at = |now: i64| secret(TEST_SECRET).verify(&MESSAGE, TEST_SIGNATURE, now, 300);
        assert_eq!((at(MESSAGE.timestamp - 300), at(MESSAGE.timestamp + 300)), (Ok(()), Ok(())));
        assert_eq!(at(MESSAGE.timestamp + 301), Err(WebhookSignatureError::TooOld));
        assert_eq!(at(MESSAGE.timestamp - 301), Err(WebhookSignatureError::FromTheFuture));
        assert_eq!(at(i64::MAX), Err(WebhookSignatureError::TooOld));
        assert_eq!(at(i64::MIN), Err(WebhookSignatureError::FromTheFuture));
    }

    #[test]
    fn secret_has_24_to_64_bytes_and_round_trips() {
        let text = |bytes: usize| format!("whsec_{}", STANDARD.encode(vec![9; bytes]));
        for bytes in [24, 32, 63, 64] {
            assert_eq!(*secret(&text(bytes)).reveal(), text(bytes));
        }
        let bare = TEST_SECRET.strip_prefix("whsec_").unwrap();
        let bad = [text(23), text(65), String::new(), "whsec_".to_owned(), bare.to_owned(), format!("WHSEC_{bare}")];
        for text in bad.iter().map(String::as_str).chain(["whsec_C2FVsBQIhrscChlQIMV-b5sSYspob7oD"]) {
            assert_eq!(text.parse::<WebhookSecret>().unwrap_err(), ParseSecretError, "{text}");
        }
        assert_eq!(*WebhookSecret::from_random(&[9; 32]).reveal(), text(32));
    }

    #[test]
    fn debug_output_redacts_the_secret() {
        assert_eq!(format!("{:?}", secret(TEST_SECRET)), "WebhookSecret(…)");
    }

    #[test]
    fn full_block_key_matches_standard_hmac() {
        let long = secret(&format!("whsec_{}", STANDARD.encode([0xaa; 64])));
        let mut mac = Hmac::<Sha256>::new_from_slice(&[0xaa; 64]).unwrap();
        mac.update(b"a.1.b");
        let expected = format!("v1,{}", STANDARD.encode(mac.finalize().into_bytes()));
        assert_eq!(long.sign(&WebhookMessage { id: "a", timestamp: 1, body: b"b" }), expected);
    }
}
