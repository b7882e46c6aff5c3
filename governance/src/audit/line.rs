//! Parses the lines that follow the header of an export.

use super::checkpoint::Checkpoint;
use super::entry::{CanonicalTarget, SealedEntry};
use super::export::MAX_DIGESTS_PER_LINE;
use super::hash::Hash;
use super::seal::{Erasure, RetainedHash, Seal};
use super::timestamp_format;
use super::unique_keys::UniqueValue;
use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, EventId, MemberId, OrganizationId, RequestId, TokenId};
use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Clone, Debug, PartialEq)]
pub enum Line {
    /// An event and its stored chain hash.
    Event(Box<SealedEntry>, Hash),
    /// Events that the export's filter excludes.
    Omitted(OmittedEvents),
    /// A signed checkpoint for the preceding event.
    Checkpoint(Checkpoint),
}

/// The digests of consecutive events that an export omits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OmittedEvents {
    /// The sequence number of the first omitted event.
    pub sequence: u64,
    /// Between 1 and [`MAX_DIGESTS_PER_LINE`] digests.
    pub digests: Vec<Hash>,
}

impl OmittedEvents {
    fn validate(self) -> Result<Self, String> {
        let count = self.digests.len();
        if (1..=MAX_DIGESTS_PER_LINE).contains(&count) {
            return Ok(self);
        }
        Err(t!(audit.digests_out_of_range, max = MAX_DIGESTS_PER_LINE, count))
    }
}

/// The error for text that isn't a valid export line.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{description}")]
pub struct BadLine {
    /// The error message.
    pub description: String,
    /// Whether the line is truncated.
    pub cut: bool,
}

/// All fields that a line can have. Using one struct for all kinds of lines means that each line is parsed only once.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
struct RawLine {
    actor: Option<MemberId>,
    at: Option<LineTimestamp>,
    detail: Option<UniqueValue>,
    id: Option<EventId>,
    kind: Option<String>,
    organization: Option<OrganizationId>,
    prominent: Option<bool>,
    request: Option<RequestId>,
    sequence: Option<u64>,
    session: Option<BreakGlassSessionId>,
    subject: Option<String>,
    target: Option<CanonicalTarget>,
    token: Option<TokenId>,
    version: Option<u8>,
    salt: Option<Hash>,
    erased: Option<Erasure>,
    hash: Option<Hash>,
    omitted: Option<OmittedEvents>,
    checkpoint: Option<Checkpoint>,
    unreadable: Option<ReportedDefect>,
}

/// A defect in the stored log that the server reported during the export.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ReportedDefect {
    #[serde(rename = "sequence")]
    _sequence: u64,
    /// The server's description of the defect.
    #[serde(rename = "says")]
    description: String,
}

#[derive(Deserialize)]
#[serde(transparent)]
struct LineTimestamp(#[serde(deserialize_with = "timestamp_format::deserialize")] Timestamp);

impl Line {
    /// Parses a line, with or without its trailing newline. Rejects duplicate keys.
    pub fn read(text: &[u8]) -> Result<Self, BadLine> {
        let raw: RawLine = serde_json::from_slice(text)
            .map_err(|error| BadLine { description: error.to_string(), cut: error.is_eof() && !text.is_empty() })?;
        raw.into_line().map_err(|description| BadLine { description, cut: false })
    }
}

impl RawLine {
    fn into_line(self) -> Result<Line, String> {
        let has_no_event_fields = !self.has_event_fields();
        match self {
            Self { unreadable: Some(defect), .. } => Err(defect.description),
            Self { omitted: None, checkpoint: None, .. } => self.into_event(),
            Self { omitted: Some(omitted_events), checkpoint: None, .. } if has_no_event_fields => {
                omitted_events.validate().map(Line::Omitted)
            }
            Self { checkpoint: Some(checkpoint), omitted: None, .. } if has_no_event_fields => {
                Ok(Line::Checkpoint(checkpoint))
            }
            Self { .. } => Err(t!(audit.several_lines).to_owned()),
        }
    }

    fn has_event_fields(&self) -> bool {
        [
            self.actor.is_some(),
            self.at.is_some(),
            self.detail.is_some(),
            self.id.is_some(),
            self.kind.is_some(),
            self.organization.is_some(),
            self.prominent.is_some(),
            self.request.is_some(),
            self.sequence.is_some(),
            self.session.is_some(),
            self.subject.is_some(),
            self.target.is_some(),
            self.token.is_some(),
            self.version.is_some(),
            self.salt.is_some(),
            self.erased.is_some(),
            self.hash.is_some(),
        ]
        .contains(&true)
    }

    fn into_event(self) -> Result<Line, String> {
        let seal = self.seal()?;
        let entry = SealedEntry {
            actor: self.actor,
            at: require_field(self.at, "at")?.0,
            detail: self.detail.map_or(Value::Null, |detail| detail.0),
            id: require_field(self.id, "id")?,
            kind: require_field(self.kind, "kind")?,
            organization: require_field(self.organization, "organization")?,
            prominent: require_field(self.prominent, "prominent")?,
            request: self.request,
            sequence: require_field(self.sequence, "sequence")?,
            session: self.session,
            subject: require_field(self.subject, "subject")?,
            target: self.target.map(Into::into),
            token: self.token,
            seal,
        };
        Ok(Line::Event(Box::new(entry), require_field(self.hash, "hash")?))
    }

    /// Derives the seal from the `version`, `salt` and `erased` fields.
    fn seal(&self) -> Result<Seal, String> {
        match (self.version, self.salt, self.erased) {
            (None, None, None) => Ok(Seal::Plain),
            (Some(2), Some(salt), None) => Ok(Seal::Salted(salt)),
            (None, None, Some(erasure @ Erasure { left: RetainedHash::Digest(_), .. }))
            | (Some(2), None, Some(erasure @ Erasure { left: RetainedHash::Words(_), .. })) => {
                Ok(Seal::Erased(erasure))
            }
            (Some(3..), ..) => Err(t!(audit.version_too_new).to_owned()),
            _ => Err(t!(audit.seal_mismatch).to_owned()),
        }
    }
}

fn require_field<T>(value: Option<T>, name: &str) -> Result<T, String> {
    value.ok_or_else(|| t!(audit.field_missing, name))
}
