//! Generates and validates the secrets of API tokens.

const PREFIX: &str = "csn_";

/// Returns whether a secret from the configuration has a valid length and characters.
pub(crate) fn is_valid_secret(secret: &str) -> bool {
    (20..=200).contains(&secret.len()) && secret.bytes().all(|byte| byte.is_ascii_graphic())
}

/// Returns the first characters of a secret, to recognize it by. A configured secret can be short, so it gets a shorter
/// prefix, which reveals less of it.
pub(super) fn display_prefix(secret: &str) -> String {
    secret.chars().take(if secret.starts_with(PREFIX) { 8 } else { 4 }).collect()
}

/// Generates a secret: `csn_`, 32 random letters and digits, and the checksum.
pub(crate) fn new() -> String {
    let random = format!("{PREFIX}{}", crate::secret::random());
    let checksum = base62(crc32fast::hash(random.as_bytes()));
    random + &checksum
}

/// Encodes a number as six base-62 digits.
fn base62(mut number: u32) -> String {
    const DIGITS: &[u8; 62] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    let mut text = ['0'; 6];
    for digit in text.iter_mut().rev() {
        *digit = char::from(DIGITS[(number % 62) as usize]);
        number /= 62;
    }
    text.iter().collect()
}
