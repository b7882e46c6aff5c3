//! The audit log's hash chain, which proves the log's integrity and locates any tampering. `docs/reference/audit-format.md`
//! specifies the format, so that anyone can write a verifier.
//!
//! Each event has a digest `d`: the SHA-256 of its canonical form, with its content (subject and detail) replaced by a
//! salted hash. Personal data can therefore be erased without breaking the chain. An organization's chain is `h(n) =
//! SHA-256(h(n-1) ‖ d(n))` over the 64 raw bytes, with `h(0)` = 32 zero bytes. The two levels of hashing let a filtered
//! export replace omitted events with their digests. [`Checkpoint`]s sign `(organization, sequence, hash, time)`.
//! Sequence numbers start at 1 and have no gaps, so a signature also commits to the number of events.
//!
//! | item | purpose |
//! |---|---|
//! | [`Hash`], [`link`] | computing the next hash of the chain |
//! | [`SealedEntry`] | the hashed fields of an event, and their encoding |
//! | [`Entry`] | a version 1 entry, kept unchanged because a released migration uses it |
//! | [`Seal`], [`Erasure`] | hashing an event's content, and erasing it |
//! | [`Checkpoint`], [`SigningKey`], [`PublicKey`], [`TrustedKeys`] | signatures |
//! | [`Header`], [`Line`], [`Writer`] | the export format |
//! | [`SignedPayloads`] | the signature of a payload export |
//! | [`Chain`] | verifies database rows from a known position, for the server |
//! | [`Verifier`] | verifies an export line by line |
//! | [`ExportStream`] | feeds a file to a [`Verifier`], for the CLI and the browser |
//! | [`Fault`] | the first integrity error found |
//!
//! # Invariants
//!
//! - A [`Chain`] advances only over entries of its organization with consecutive sequence numbers and matching hashes.
//! - Diagnosing a fault never advances the chain. It stays just before the mismatched row.
//! - Memory use is bounded by [`LOOK_AHEAD`] rows, regardless of the log's length.

mod chain;
mod checkpoint;
mod diagnosis;
mod entry;
mod export;
mod fault;
mod hash;
mod key;
mod keys;
mod legacy_entry;
mod line;
mod payloads;
mod seal;
mod stream;
mod timestamp_format;
mod unique_keys;
mod verify;

pub use chain::{Chain, LOOK_AHEAD, Row};
pub use checkpoint::Checkpoint;
pub use entry::SealedEntry;
pub use export::{BadHeader, Format, Header, MAX_DIGESTS_PER_LINE, Writer};
pub use fault::{Fault, FaultKind};
pub use hash::{BadHash, Hash, link};
pub use key::{BadKey, KeyId, PublicKey, Signature, SigningKey};
pub use keys::TrustedKeys;
pub use legacy_entry::Entry;
pub use line::{BadLine, Line, OmittedEvents};
pub use payloads::SignedPayloads;
pub use seal::{Erasure, RetainedHash, Seal};
pub use stream::{CheckedExport, ExportStream, MAX_LINE_BYTES, UnreadableExport};
pub use unique_keys::UniqueValue;
pub use verify::{VerificationSummary, Verifier};
