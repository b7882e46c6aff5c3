//! The key of a custom action.

use std::fmt;
use std::str::FromStr;

/// A key such as `terraform.apply`: dot-separated parts of lowercase letters, digits, `_` and `-`.
///
/// Stored inline so that `Action` can be `Copy`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CustomKey {
    /// Padded with zeros, so that keys sort like strings.
    bytes: [u8; Self::MOST],
    length: u8,
}

impl CustomKey {
    pub const MOST: usize = 48;

    /// A description of the key syntax that completes "must be …" in error messages.
    pub const RULE: &'static str = t!(actions.key_rule);

    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.bytes[..usize::from(self.length)]).unwrap_or_default()
    }
}

/// The error for text that isn't a valid custom action key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NoKey;

impl FromStr for CustomKey {
    type Err = NoKey;
    fn from_str(text: &str) -> Result<Self, NoKey> {
        let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"_-".contains(&byte);
        let part = |part: &str| !part.is_empty() && part.bytes().all(plain);
        let begins = text.starts_with(|letter: char| letter.is_ascii_lowercase());
        let length = u8::try_from(text.len()).map_err(|_| NoKey)?;
        if !begins || text.len() > Self::MOST || !text.split('.').all(part) {
            return Err(NoKey);
        }
        let mut bytes = [0; Self::MOST];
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
    fn a_key_is_plain_text_in_parts() {
        let longest = "a".repeat(CustomKey::MOST);
        for good in ["terraform.apply", "feature-flag.change_2", "x", longest.as_str()] {
            assert_eq!(good.parse::<CustomKey>().map(|key| key.to_string()), Ok(good.to_owned()));
        }
        let too_long = "a".repeat(CustomKey::MOST + 1);
        for bad in ["", ".", "a.", ".a", "a..b", "Terraform", "a b", "2a", "é", too_long.as_str()] {
            assert_eq!(bad.parse::<CustomKey>(), Err(NoKey), "{bad}");
        }
    }

    #[test]
    fn keys_are_sorted_like_texts() {
        let mut keys = ["b", "a.b", "a", "a-b", "ab"];
        let mut parsed = keys.map(|key| key.parse::<CustomKey>().unwrap());
        keys.sort_unstable();
        parsed.sort_unstable();
        assert_eq!(parsed.map(|key| key.to_string()), keys);
    }
}
