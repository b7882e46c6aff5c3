//! What will change if a request is approved, and the digest that ties the claim to it.

mod bound;
mod json;
mod number;

pub use bound::{BoundFile, BoundInputs};
pub use json::{ExactJson, JsonError};

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use sha2::Digest as _;
use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

/// `sha256:` and 64 hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Digest([u8; 32]);

impl Digest {
    /// The digest of some bytes.
    pub fn of(bytes: impl AsRef<[u8]>) -> Self {
        Self(sha2::Sha256::digest(bytes).into())
    }

    /// Wraps a SHA-256 hash that was computed elsewhere, such as over a stream.
    pub const fn from_sha256(hash: [u8; 32]) -> Self {
        Self(hash)
    }
}

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "sha256:{}", hex::encode(self.0))
    }
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

/// The text is no digest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", t!(payloads.digest_invalid))]
pub struct BadDigest;

impl FromStr for Digest {
    type Err = BadDigest;
    fn from_str(text: &str) -> Result<Self, BadDigest> {
        let digits = text.strip_prefix("sha256:").ok_or(BadDigest)?;
        let mut bytes = [0; 32];
        hex::decode_to_slice(digits, &mut bytes).map_err(|_| BadDigest)?;
        Ok(Self(bytes))
    }
}

impl TryFrom<String> for Digest {
    type Error = BadDigest;
    fn try_from(text: String) -> Result<Self, BadDigest> {
        text.parse()
    }
}

impl From<Digest> for String {
    fn from(digest: Digest) -> Self {
        digest.to_string()
    }
}

/// A payload: JSON, or a text of some media type, each with an optional "before".
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Payload {
    Json {
        json: ExactJson,
        #[serde(skip_serializing_if = "Option::is_none")]
        before: Option<ExactJson>,
    },
    Text {
        #[serde(rename = "mediaType")]
        media_type: String,
        text: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        before: Option<String>,
    },
}

/// A payload as it is stored.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Stored {
    /// `null` is a payload, too.
    #[serde(default, deserialize_with = "given")]
    json: Option<ExactJson>,
    media_type: Option<String>,
    text: Option<String>,
    before: Option<ExactJson>,
}

fn given<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<ExactJson>, D::Error> {
    ExactJson::deserialize(deserializer).map(Some)
}

impl<'de> Deserialize<'de> for Payload {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Stored::deserialize(deserializer)? {
            Stored { json: Some(json), before, .. } => Ok(Self::Json { json, before }),
            Stored { media_type: Some(media_type), text: Some(text), before, .. } => {
                let before = before.map(|before| before.read()).transpose().map_err(D::Error::custom)?;
                Ok(Self::Text { media_type, text, before })
            }
            _ => Err(D::Error::custom(t!(payloads.shape_invalid))),
        }
    }
}

impl Payload {
    /// The media type: of the text, or JSON's.
    pub fn media_type(&self) -> &str {
        match self {
            Self::Json { .. } => "application/json",
            Self::Text { media_type, .. } => media_type,
        }
    }

    /// The SHA-256 of the text's UTF-8 bytes, or of the JSON in canonical form (docs/payload-digest.md). The "before"
    /// is not part of it.
    pub fn digest(&self) -> Digest {
        Digest::of(self.bytes())
    }

    /// The digest that earlier releases gave: they rounded the numbers of JSON. `None` where they refused the payload.
    pub fn rounded_digest(&self) -> Option<Digest> {
        match self {
            Self::Json { json, .. } => json.rounded().map(Digest::of),
            Self::Text { .. } => Some(self.digest()),
        }
    }

    /// The bytes that the digest is of.
    pub fn bytes(&self) -> Cow<'_, [u8]> {
        match self {
            Self::Json { json, .. } => json.canonical().into_bytes().into(),
            Self::Text { text, .. } => text.as_bytes().into(),
        }
    }

    /// What stood there before, in the same form.
    pub fn before_bytes(&self) -> Option<Cow<'_, [u8]>> {
        match self {
            Self::Json { before, .. } => before.as_ref().map(|json| json.canonical().into_bytes().into()),
            Self::Text { before, .. } => before.as_ref().map(|text| text.as_bytes().into()),
        }
    }

    /// The payload as a text to read: JSON is indented, and a byte order mark is left out.
    pub fn text(&self) -> String {
        match self {
            Self::Json { json, .. } => json.indented(),
            Self::Text { text, .. } => without_mark(text).to_owned(),
        }
    }

    /// What stood there before, as a text to read.
    pub fn before(&self) -> Option<String> {
        match self {
            Self::Json { before, .. } => before.as_ref().map(ExactJson::indented),
            Self::Text { before, .. } => before.as_deref().map(|text| without_mark(text).to_owned()),
        }
    }

    /// The sizes of the payload and of its "before", in bytes and without the spaces of JSON: never more than was sent.
    pub fn sizes(&self) -> (usize, usize) {
        match self {
            Self::Json { json, before } => {
                (json.as_str().len(), before.as_ref().map_or(0, |before| before.as_str().len()))
            }
            Self::Text { text, before, .. } => (text.len(), before.as_ref().map_or(0, String::len)),
        }
    }
}

/// The text after the byte order mark with which some editors begin a file.
fn without_mark(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

/// The digest of a payload, or of the empty text when there is none.
pub fn digest(payload: Option<&Payload>) -> Digest {
    payload.map_or_else(|| Digest::of(""), Payload::digest)
}

/// The digest to compare with the approved one where a claim presents another: the approved one, if that is the rounded
/// digest of `payload` and the presented one its exact digest. Both are of the same content then.
pub fn same_content(approved: Digest, presented: Digest, payload: Option<&Payload>) -> Digest {
    let same = |payload: &Payload| payload.digest() == presented && payload.rounded_digest() == Some(approved);
    if approved != presented && payload.is_some_and(same) { approved } else { presented }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_payload_has_the_digest_of_the_empty_text() {
        let empty = "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
        assert_eq!(digest(None).to_string(), empty);
    }

    #[test]
    fn the_order_of_keys_and_the_spelling_of_numbers_do_not_change_a_digest() {
        let one = Payload::Json { json: serde_json::json!({"b": 1.0, "a": "é"}).into(), before: None };
        let other = Payload::Json { json: serde_json::json!({"a": "é", "b": 1}).into(), before: None };
        assert_eq!(one.digest(), other.digest());
        assert_eq!(one.digest(), Digest::of("{\"a\":\"é\",\"b\":1}"));
    }

    #[test]
    fn a_payload_survives_storage_with_every_digit() {
        let texts = [
            r#"{"json":{"id":900719925474099301,"large":1e400},"before":{"id":12345678901234567890123}}"#,
            r#"{"json":null}"#,
            r#"{"mediaType":"text/plain","text":"\ufeffa","before":"b"}"#,
            r#"{"mediaType":"text/plain","text":""}"#,
        ];
        for text in texts {
            let payload: Payload = serde_json::from_str(text).unwrap();
            let stored = serde_json::to_string(&payload).unwrap();
            assert_eq!(stored.replace('\u{feff}', r"\ufeff"), text);
            assert_eq!(serde_json::from_str::<Payload>(&stored).unwrap(), payload);
        }
        assert!(serde_json::from_str::<Payload>(r#"{"text":"a"}"#).is_err());
    }

    #[test]
    fn a_rounded_digest_is_taken_for_the_exact_one_of_the_same_payload_alone() {
        let payload = |id: &str| Payload::Json { json: format!(r#"{{"id":{id}}}"#).parse().unwrap(), before: None };
        let (one, other) = (payload("900719925474099301"), payload("900719925474099302"));
        let rounded = one.rounded_digest().unwrap();
        assert_eq!(rounded, Digest::of(r#"{"id":900719925474099300}"#));
        assert_eq!(other.rounded_digest(), Some(rounded));
        assert_eq!(same_content(rounded, one.digest(), Some(&one)), rounded, "opened before digits were kept");
        assert_eq!(same_content(rounded, other.digest(), Some(&one)), other.digest());
        assert_eq!(same_content(one.digest(), rounded, Some(&one)), rounded, "proves nothing");
        assert_eq!(same_content(rounded, one.digest(), None), one.digest());
    }

    #[test]
    fn a_digest_reads_back_and_nothing_else_does() {
        let digest = Digest::of("x");
        assert_eq!(digest.to_string().parse(), Ok(digest));
        assert_eq!("sha256:abc".parse::<Digest>(), Err(BadDigest));
        assert_eq!("e3b0c4".parse::<Digest>(), Err(BadDigest));
    }
}
