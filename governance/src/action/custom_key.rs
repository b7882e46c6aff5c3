//! The key of an action that an organization defined itself.

use std::fmt;
use std::str::FromStr;

/// A key such as `terraform.apply`: lower-case letters, digits, `_` and `-`, in parts that dots separate.
///
/// Copied like a number, so that actions are.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CustomKey {
    /// Zeros follow the text, so that keys are sorted like texts.
    bytes: [u8; Self::MOST],
    length: u8,
}

impl CustomKey {
    /// How long a key can be.
    pub const MOST: usize = 48;

    /// What a key can be, to follow "must be".
    pub const RULE: &'static str = t!(actions.key_rule);

    /// The key as a text.
    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.bytes[..usize::from(self.length)]).unwrap_or_default()
    }
}

/// The text can't be the key of an action.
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
