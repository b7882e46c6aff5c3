//! Payloads, which describe the change that a request would make, and the digests that tie a claim to the approved
//! payload.
//!
//! INVARIANT: payloads with different contents or bound files never share a digest. Early releases rounded JSON numbers
//! before hashing, and the requests that they stored keep that digest.

mod bound_inputs;
mod json;
mod number;

pub use bound_inputs::{BoundFile, BoundInputs};
pub use json::{ExactJson, JsonError, pretty_print_verbatim, quoted_string_end};

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use sha2::Digest as _;
use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

/// A SHA-256 hash, written as `sha256:` followed by 64 hexadecimal digits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Digest([u8; 32]);

impl Digest {
    /// Hashes `bytes` with SHA-256.
    pub fn compute(bytes: impl AsRef<[u8]>) -> Self {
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

/// The error for text that isn't a valid digest.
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

/// A JSON value, or a text with a media type. Either can include the previous content as `before`.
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

/// The stored form of a payload.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct StoredPayload {
    /// The JSON payload. An explicit `null` is a valid payload.
    #[serde(default, deserialize_with = "deserialize_present")]
    json: Option<ExactJson>,
    media_type: Option<String>,
    text: Option<String>,
    before: Option<ExactJson>,
}

/// Deserializes a field that is present as `Some`, even if its value is `null`.
fn deserialize_present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<ExactJson>, D::Error> {
    ExactJson::deserialize(deserializer).map(Some)
}

impl<'de> Deserialize<'de> for Payload {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match StoredPayload::deserialize(deserializer)? {
            StoredPayload { json: Some(json), before, .. } => Ok(Self::Json { json, before }),
            StoredPayload { media_type: Some(media_type), text: Some(text), before, .. } => {
                let before = before.map(|before| before.read()).transpose().map_err(D::Error::custom)?;
                Ok(Self::Text { media_type, text, before })
            }
            _ => Err(D::Error::custom(t!(payloads.shape_invalid))),
        }
    }
}

impl Payload {
    /// Returns the text's media type, or `application/json`.
    pub fn media_type(&self) -> &str {
        match self {
            Self::Json { .. } => "application/json",
            Self::Text { media_type, .. } => media_type,
        }
    }

    pub const fn has_before(&self) -> bool {
        matches!(self, Self::Json { before: Some(_), .. } | Self::Text { before: Some(_), .. })
    }

    /// Returns the payload with the content of `earlier` as its `before`. Returns `None` if their types differ, because
    /// the secrets of `earlier` could then go unrecognized.
    pub fn after(self, earlier: Self) -> Option<Self> {
        match (self, earlier) {
            (Self::Json { json, .. }, Self::Json { json: before, .. }) => {
                Some(Self::Json { json, before: Some(before) })
            }
            (Self::Text { media_type, text, .. }, Self::Text { media_type: same, text: before, .. })
                if media_type == same =>
            {
                Some(Self::Text { media_type, text, before: Some(before) })
            }
            _ => None,
        }
    }

    /// Returns the SHA-256 of the text's UTF-8 bytes, or of the canonical JSON (docs/reference/payload-digest.md). The digest
    /// doesn't cover `before`.
    pub fn digest(&self) -> Digest {
        Digest::compute(self.bytes())
    }

    /// Returns the bytes that the digest covers.
    pub fn bytes(&self) -> Cow<'_, [u8]> {
        match self {
            Self::Json { json, .. } => json.canonical().into_bytes().into(),
            Self::Text { text, .. } => text.as_bytes().into(),
        }
    }

    /// Returns the previous content in the same form as [`Self::bytes`].
    pub fn before_bytes(&self) -> Option<Cow<'_, [u8]>> {
        match self {
            Self::Json { before, .. } => before.as_ref().map(|json| json.canonical().into_bytes().into()),
            Self::Text { before, .. } => before.as_ref().map(|text| text.as_bytes().into()),
        }
    }

    /// Returns the payload for display, with JSON indented and without a byte order mark.
    pub fn text(&self) -> String {
        match self {
            Self::Json { json, .. } => json.indented(),
            Self::Text { text, .. } => strip_bom(text).to_owned(),
        }
    }

    /// Returns the previous content for display.
    pub fn before(&self) -> Option<String> {
        match self {
            Self::Json { before, .. } => before.as_ref().map(ExactJson::indented),
            Self::Text { before, .. } => before.as_deref().map(|text| strip_bom(text).to_owned()),
        }
    }

    /// Returns [`Self::text`] and [`Self::before`] without copying a text, which can be large.
    pub fn texts(&self) -> (Cow<'_, str>, Option<Cow<'_, str>>) {
        match self {
            Self::Json { .. } => (self.text().into(), self.before().map(Cow::from)),
            Self::Text { text, before, .. } => {
                (strip_bom(text).into(), before.as_deref().map(strip_bom).map(Cow::from))
            }
        }
    }

    /// Returns the sizes of the payload and of `before` in bytes. JSON whitespace isn't counted, so they never exceed
    /// what was sent.
    pub fn sizes(&self) -> (usize, usize) {
        match self {
            Self::Json { json, before } => {
                (json.as_str().len(), before.as_ref().map_or(0, |before| before.as_str().len()))
            }
            Self::Text { text, before, .. } => (text.len(), before.as_ref().map_or(0, String::len)),
        }
    }
}

/// Removes a leading byte order mark, which some editors add.
fn strip_bom(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

/// Returns the payload's digest, or the digest of the empty text if there's no payload.
pub fn digest(payload: Option<&Payload>) -> Digest {
    payload.map_or_else(|| Digest::compute(""), Payload::digest)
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
    fn digest_ignores_key_order_and_number_format() {
        let one = Payload::Json { json: serde_json::json!({"b": 1.0, "a": "é"}).into(), before: None };
        let other = Payload::Json { json: serde_json::json!({"a": "é", "b": 1}).into(), before: None };
        assert_eq!(one.digest(), other.digest());
        assert_eq!(one.digest(), Digest::compute("{\"a\":\"é\",\"b\":1}"));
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
    fn digest_round_trips_and_malformed_text_is_rejected() {
        let digest = Digest::compute("x");
        assert_eq!(digest.to_string().parse(), Ok(digest));
        assert_eq!("sha256:abc".parse::<Digest>(), Err(BadDigest));
        assert_eq!("e3b0c4".parse::<Digest>(), Err(BadDigest));
    }
}
