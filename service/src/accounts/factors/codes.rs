//! Authenticator app codes (TOTP, RFC 6238) and recovery codes.

use crate::{Error, OrInternal, secret};
use governance::Timestamp;
use totp_rs::{Algorithm, Secret, TOTP};

const STEP: u64 = 30;

const DIGITS: usize = 6;

/// Generates a 160-bit TOTP secret, in base32.
pub(super) fn new_secret() -> String {
    Secret::Raw(secret::key()[..20].to_vec()).to_encoded().to_string()
}

/// Builds the `otpauth://` URI for the QR code. The label includes the server, because some apps replace an entry that
/// has the same label.
pub(super) fn address(secret: &str, email: &str, base_url: &str) -> String {
    // A colon ends the issuer in the label, so the colon before a port must go.
    let server = base_url.split_once("://").map_or(base_url, |(_, rest)| rest).replace(':', " ");
    let whose: String = format!("{email} ({server})").bytes().map(percent_encoded).collect();
    format!("otpauth://totp/Countersign:{whose}?secret={secret}&issuer=Countersign")
}

fn percent_encoded(byte: u8) -> String {
    if byte.is_ascii_alphanumeric() || b"-._~@".contains(&byte) {
        char::from(byte).to_string()
    } else {
        format!("%{byte:02X}")
    }
}

/// Returns the time step that `code` is valid for: the current, previous or next one. Returns `None` if the code is
/// wrong, or its step isn't later than `last_used_step`.
pub(super) fn step_of(secret: &str, code: &str, used: i64, now: Timestamp) -> Result<Option<i64>, Error> {
    let code: String = code.chars().filter(|c| !c.is_whitespace()).collect();
    let secret = Secret::Encoded(secret.to_owned()).to_bytes().or_internal()?;
    let totp = TOTP::new(Algorithm::SHA1, DIGITS, 0, STEP, secret).or_internal()?;
    let now = u64::try_from(now.timestamp()).or_internal()? / STEP;
    let mut steps = now.saturating_sub(1)..=now + 1;
    let step = steps.find(|step| i64::try_from(*step).is_ok_and(|step| step > used) && totp.check(&code, step * STEP));
    step.map(i64::try_from).transpose().or_internal()
}

const RECOVERY_CODES: usize = 10;

/// Letters and digits, without those that are easy to confuse.
const LETTERS: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// Generates recovery codes of 80 bits each, such as `k7mw-2hq9-x3ta-b8nr`.
pub(super) fn new_recovery_codes() -> Vec<String> {
    let letter = |byte: &u8| char::from(LETTERS[usize::from(*byte % 32)]);
    let group = |bytes: &[u8]| bytes.iter().map(letter).collect::<String>();
    let code = |_| secret::key()[..16].chunks(4).map(group).collect::<Vec<_>>().join("-");
    (0..RECOVERY_CODES).map(code).collect()
}

/// Hashes a recovery code for storage, ignoring case and separators.
pub(super) fn fingerprint(recovery_code: &str) -> String {
    secret::fingerprint(&letters_of(recovery_code))
}

pub(super) fn fingerprints(recovery_codes: &[String]) -> Vec<String> {
    recovery_codes.iter().map(|code| fingerprint(code)).collect()
}

/// Returns whether the input is too long for a TOTP code, and so must be a recovery code.
pub(super) fn is_recovery_code(typed: &str) -> bool {
    letters_of(typed).len() > DIGITS
}

fn letters_of(code: &str) -> String {
    code.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The test secret from RFC 6238, appendix B. The tests use the last six digits of the codes listed there.
    const SECRET: &str = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";

    fn at(seconds: i64) -> Timestamp {
        Timestamp::from_timestamp(seconds, 0).unwrap()
    }

    #[test]
    fn a_code_is_right_for_half_a_minute_before_and_after() {
        let step = |code: &str, seconds| step_of(SECRET, code, -1, at(seconds)).unwrap();
        assert_eq!(step("287082", 59), Some(1));
        assert_eq!(step("081804", 1_111_111_109), Some(37_037_036));
        assert_eq!(step("081 804", 1_111_111_109 + 30), Some(37_037_036));
        assert_eq!(step("081804", 1_111_111_109 + 60), None);
        assert_eq!(step("081805", 1_111_111_109), None);
        assert_eq!(step("", 59), None);
    }

    #[test]
    fn a_code_works_once() {
        assert_eq!(step_of(SECRET, "081804", 37_037_036, at(1_111_111_109)).unwrap(), None);
    }

    #[test]
    fn an_app_reads_whose_secret_it_is() {
        assert_eq!(new_secret().len(), 32);
        assert_eq!(
            address(SECRET, "a+x@b.test", "https://c.test:8443/cs"),
            format!(
                "otpauth://totp/Countersign:a%2Bx@b.test%20%28c.test%208443%2Fcs%29?secret={SECRET}&issuer=Countersign"
            )
        );
    }

    #[test]
    fn a_recovery_code_is_the_same_however_it_is_typed() {
        let codes = new_recovery_codes();
        assert_eq!((codes.len(), codes[0].len()), (10, 19));
        assert_eq!(fingerprint(&codes[0].to_uppercase().replace('-', " ")), fingerprint(&codes[0]));
        assert_ne!(fingerprint(&codes[0]), fingerprint(&codes[1]));
        assert!(is_recovery_code(&codes[0]) && !is_recovery_code("081 804"));
    }
}
