//! The header of an audit log export, and the writer that produces exports.

use super::checkpoint::Checkpoint;
use super::entry::SealedEntry;
use super::hash::Hash;
use super::key::PublicKey;
use super::line::OmittedEvents;
use super::seal::Seal;
use super::timestamp_format;
use super::unique_keys;
use crate::Timestamp;
use crate::ids::OrganizationId;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The format version in an export's header. The newest is written, and all can be read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Format {
    /// All events have version 1.
    #[serde(rename = "countersign-audit-v1")]
    V1,
    /// Events have version 1 or 2, and their content can be erased.
    #[default]
    #[serde(rename = "countersign-audit-v2")]
    V2,
}

/// The maximum number of omitted events' digests on one line.
pub const MAX_DIGESTS_PER_LINE: usize = 500;

/// The first line of an export.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Header {
    pub format: Format,
    pub organization: OrganizationId,
    /// The name at the time of the export. Not signed.
    pub organization_name: String,
    /// The key for verifying checkpoints, unless the verifier has a trusted key.
    pub public_key: PublicKey,
    #[serde(with = "timestamp_format")]
    pub exported_at: Timestamp,
    /// The sequence number of the first exported event.
    pub first: u64,
    /// The chain hash before the first exported event.
    pub previous: Hash,
    /// The checkpoint of the newest event at export time. The export must reach this event without gaps.
    pub head: Checkpoint,
    /// The filter that was applied to the export, if any. Not signed.
    #[serde(deserialize_with = "unique_keys::deserialize")]
    pub filter: Value,
}

/// The error for a first line that isn't a valid header.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", t!(audit.header_missing, reason = .0))]
pub struct BadHeader(String);

impl Header {
    /// Parses the first line of an export.
    pub fn read(text: &[u8]) -> Result<Self, BadHeader> {
        serde_json::from_slice(text).map_err(|error| BadHeader(error.to_string()))
    }
}

/// Writes an export: the header, then events, digests and checkpoints in log order. Call [`Self::take`] periodically to
/// stream the output.
#[derive(Debug)]
pub struct Writer {
    out: Vec<u8>,
    pending_omitted: OmittedEvents,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum NonEventLine<'a> {
    Omitted(&'a OmittedEvents),
    Checkpoint(&'a Checkpoint),
    Unreadable {
        sequence: u64,
        #[serde(rename = "says")]
        description: &'a str,
    },
}

impl Writer {
    pub fn new(header: &Header) -> Self {
        let mut writer = Self { out: Vec::new(), pending_omitted: OmittedEvents { sequence: 0, digests: Vec::new() } };
        writer.write_line(to_json(header));
        writer
    }

    /// Writes an event with its salt or erasure record, and its chain hash as the last field.
    pub fn event(&mut self, entry: &SealedEntry, hash: Hash) {
        self.flush_omitted();
        let mut line = entry.export_json();
        line.pop();
        match &entry.seal {
            Seal::Plain => {}
            Seal::Salted(salt) => line.extend_from_slice(format!(",\"salt\":\"{salt}\"").as_bytes()),
            Seal::Erased(erasure) => {
                line.extend_from_slice(b",\"erased\":");
                line.extend(to_json(erasure));
            }
        }
        line.extend_from_slice(format!(",\"hash\":\"{hash}\"}}").as_bytes());
        self.write_line(line);
    }

    /// Writes only the digest of an event that the filter excludes.
    pub fn omit(&mut self, sequence: u64, digest: Hash) {
        if self.pending_omitted.digests.len() == MAX_DIGESTS_PER_LINE {
            self.flush_omitted();
        }
        if self.pending_omitted.digests.is_empty() {
            self.pending_omitted.sequence = sequence;
        }
        self.pending_omitted.digests.push(digest);
    }

    /// Reports a defect in the stored log: an event that can't be read and hashed, or events after the last sequence
    /// number. A verifier treats this line as a fault, but people can still read the lines after it.
    pub fn unreadable(&mut self, sequence: u64, message: &str) {
        self.flush_omitted();
        self.write_line(to_json(&NonEventLine::Unreadable { sequence, description: message }));
    }

    /// Writes the checkpoint of the last written or omitted event.
    pub fn checkpoint(&mut self, checkpoint: &Checkpoint) {
        self.flush_omitted();
        self.write_line(to_json(&NonEventLine::Checkpoint(checkpoint)));
    }

    /// Returns and clears the buffered output, which consists of complete lines.
    pub fn take(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.out)
    }

    /// Finishes the export and returns the remaining output.
    pub fn finish(&mut self) -> Vec<u8> {
        self.flush_omitted();
        self.take()
    }

    fn flush_omitted(&mut self) {
        if !self.pending_omitted.digests.is_empty() {
            self.write_line(to_json(&NonEventLine::Omitted(&self.pending_omitted)));
            self.pending_omitted.digests.clear();
        }
    }

    fn write_line(&mut self, line: Vec<u8>) {
        self.out.extend(line);
        self.out.push(b'\n');
    }
}

fn to_json(value: &impl Serialize) -> Vec<u8> {
    // Serialization fails only for values that JSON can't represent, and these types have none.
    serde_json::to_vec(value).unwrap_or_default()
}
