//! Authenticator app codes (TOTP, RFC 6238) and recovery codes.

use crate::{Error, OrInternal, secret};
use governance::Timestamp;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use totp_rs::{Builder, Secret};

const TOTP_STEP_SECONDS: u64 = 30;

const TOTP_DIGITS: usize = 6;

const ESCAPED_IN_LABEL: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~').remove(b'@');

/// Generates a 160-bit TOTP secret, in base32.
pub(super) fn new_secret() -> String {
    Secret::from(secret::key()[..20].to_vec()).to_base32()
}

/// Builds the `otpauth://` URI for the QR code. The label includes the server, because some apps replace an entry that
/// has the same label.
pub(super) fn provisioning_uri(secret: &str, email: &str, base_url: &str) -> String {
    // A colon ends the issuer in the label, so the colon before a port must go.
    let server = base_url.split_once("://").map_or(base_url, |(_, rest)| rest).replace(':', " ");
    let label = format!("{email} ({server})");
    let label = utf8_percent_encode(&label, ESCAPED_IN_LABEL);
    format!("otpauth://totp/Countersign:{label}?secret={secret}&issuer=Countersign")
}

/// Returns the time step that `code` is valid for: the current, previous or next one. Returns `None` if the code is
/// wrong, or its step isn't later than `last_used_step`.
pub(super) fn matching_step(
    secret: &str,
    code: &str,
    last_used_step: i64,
    now: Timestamp,
) -> Result<Option<i64>, Error> {
    let code: String = code.chars().filter(|c| !c.is_whitespace()).collect();
    let secret = Secret::try_from_base32(secret).or_internal()?;
    let totp =
        Builder::new().with_secret(secret).with_skew(0).with_step_duration(TOTP_STEP_SECONDS).build().or_internal()?;
    let now = u64::try_from(now.timestamp()).or_internal()? / TOTP_STEP_SECONDS;
    let mut steps = now.saturating_sub(1)..=now + 1;
    let step = steps.find(|step| {
        i64::try_from(*step).is_ok_and(|step| step > last_used_step)
            && totp.check(&code, step * TOTP_STEP_SECONDS).is_some()
    });
    step.map(i64::try_from).transpose().or_internal()
}

const RECOVERY_CODE_COUNT: usize = 10;

/// Letters and digits, without those that are easy to confuse.
const RECOVERY_CODE_ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// Generates recovery codes of 80 bits each, such as `k7mw-2hq9-x3ta-b8nr`.
pub(super) fn new_recovery_codes() -> Vec<String> {
    let letter = |byte: &u8| char::from(RECOVERY_CODE_ALPHABET[usize::from(*byte % 32)]);
    let group = |bytes: &[u8]| bytes.iter().map(letter).collect::<String>();
    let code = |_| secret::key()[..16].chunks(4).map(group).collect::<Vec<_>>().join("-");
    (0..RECOVERY_CODE_COUNT).map(code).collect()
}

/// Hashes a recovery code for storage, ignoring case and separators.
pub(super) fn fingerprint(recovery_code: &str) -> String {
    secret::fingerprint(&normalize_code(recovery_code))
}

pub(super) fn fingerprints(recovery_codes: &[String]) -> Vec<String> {
    recovery_codes.iter().map(|code| fingerprint(code)).collect()
}

/// Returns whether the input is too long for a TOTP code, and so must be a recovery code.
pub(super) fn is_recovery_code(typed: &str) -> bool {
    normalize_code(typed).len() > TOTP_DIGITS
}

fn normalize_code(code: &str) -> String {
    code.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The test secret from RFC 6238, appendix B. The tests use the last six digits of the codes listed there.
    const SECRET: &str = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";

    fn timestamp(seconds: i64) -> Timestamp {
        Timestamp::from_timestamp(seconds, 0).unwrap()
    }

    #[test]
    fn code_is_accepted_within_one_time_step() {
        let step = |code: &str, seconds| matching_step(SECRET, code, -1, timestamp(seconds)).unwrap();
        assert_eq!(step("287082", 59), Some(1));
        assert_eq!(step("081804", 1_111_111_109), Some(37_037_036));
        assert_eq!(step("081 804", 1_111_111_109 + 30), Some(37_037_036));
        assert_eq!(step("081804", 1_111_111_109 + 60), None);
        assert_eq!(step("081805", 1_111_111_109), None);
        assert_eq!(step("", 59), None);
    }

    #[test]
    fn code_cannot_be_reused() {
        assert_eq!(matching_step(SECRET, "081804", 37_037_036, timestamp(1_111_111_109)).unwrap(), None);
    }

    #[test]
    fn provisioning_uri_names_the_account_and_server() {
        assert_eq!(new_secret().len(), 32);
        assert_eq!(
            provisioning_uri(SECRET, "a+x@b.test", "https://c.test:8443/cs"),
            format!(
                "otpauth://totp/Countersign:a%2Bx@b.test%20%28c.test%208443%2Fcs%29?secret={SECRET}&issuer=Countersign"
            )
        );
    }

    #[test]
    fn recovery_code_ignores_case_and_separators() {
        let codes = new_recovery_codes();
        assert_eq!((codes.len(), codes[0].len()), (10, 19));
        assert_eq!(fingerprint(&codes[0].to_uppercase().replace('-', " ")), fingerprint(&codes[0]));
        assert_ne!(fingerprint(&codes[0]), fingerprint(&codes[1]));
        assert!(is_recovery_code(&codes[0]) && !is_recovery_code("081 804"));
    }
}
