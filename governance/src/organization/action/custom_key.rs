//! The key of a custom action.

use std::fmt;
use std::str::FromStr;

/// A key such as `terraform.apply`: dot-separated parts of lowercase letters, digits, `_` and `-`.
///
/// Stored inline so that `Action` can be `Copy`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CustomKey {
    /// Padded with zeros, so that keys sort like strings.
    bytes: [u8; Self::MAX_BYTES],
    length: u8,
}

impl CustomKey {
    pub const MAX_BYTES: usize = 48;

    /// A description of the key syntax that completes "must be …" in error messages.
    pub const RULE: &'static str = t!(actions.key_rule);

    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.bytes[..usize::from(self.length)]).unwrap_or_default()
    }
}

/// The error for text that isn't a valid custom action key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ParseCustomKeyError;

impl FromStr for CustomKey {
    type Err = ParseCustomKeyError;
    fn from_str(text: &str) -> Result<Self, ParseCustomKeyError> {
        let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"_-".contains(&byte);
        let is_valid_part = |is_valid_part: &str| !is_valid_part.is_empty() && is_valid_part.bytes().all(is_allowed);
        let starts_with_letter = text.starts_with(|letter: char| letter.is_ascii_lowercase());
        let length = u8::try_from(text.len()).map_err(|_| ParseCustomKeyError)?;
        if !starts_with_letter || text.len() > Self::MAX_BYTES || !text.split('.').all(is_valid_part) {
            return Err(ParseCustomKeyError);
        }
        let mut bytes = [0; Self::MAX_BYTES];
        bytes[..text.len()].copy_from_slice(text.as_bytes());
        Ok(Self { bytes, length })
    }
}

impl fmt::Display for CustomKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for CustomKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn key_must_be_dot_separated_lowercase_parts() {
        let longest = "a".repeat(CustomKey::MAX_BYTES);
        for good in ["terraform.apply", "feature-flag.change_2", "x", longest.as_str()] {
            assert_eq!(good.parse::<CustomKey>().map(|key| key.to_string()), Ok(good.to_owned()));
        }
        let too_long = "a".repeat(CustomKey::MAX_BYTES + 1);
        for bad in ["", ".", "a.", ".a", "a..b", "Terraform", "a b", "2a", "é", too_long.as_str()] {
            assert_eq!(bad.parse::<CustomKey>(), Err(ParseCustomKeyError), "{bad}");
        }
    }

    #[test]
    fn keys_sort_like_strings() {
        let mut keys = ["b", "a.b", "a", "a-b", "ab"];
        let mut parsed = keys.map(|key| key.parse::<CustomKey>().unwrap());
        keys.sort_unstable();
        parsed.sort_unstable();
        assert_eq!(parsed.map(|key| key.to_string()), keys);
    }
}
