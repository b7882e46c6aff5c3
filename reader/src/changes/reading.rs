//! Keeps what reading a payload has found, so that later steps needn't parse it again.

use std::ops::Range;

use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::payload::Payload;
use sha2::{Digest, Sha256};

use super::model::PayloadChanges;
use super::{Goal, Syntax, find_secrets_as, has_secrets_with, merge_ranges, read_text, with_texts};
use crate::Language;

/// The changes of a payload, and the secrets of its texts.
#[derive(Clone, Debug)]
pub struct Reading {
    pub changes: PayloadChanges,
    syntax: Syntax,
    /// The SHA-256 of the text that was read, and of its `before`. Pages also show JSON in other layouts.
    text: [u8; 32],
    before: Option<[u8; 32]>,
}

impl Reading {
    /// Reads a payload as [`read_changes`](super::read_changes) does.
    pub fn new(payload: &Payload) -> Self {
        with_texts(payload, |text, before, syntax| Self::from_texts(text, before, syntax, Goal::Changes))
    }

    /// Reads a payload whose `before` is the last deployment's. A hook Job with a new name counts as changed here, and not
    /// as removed and added.
    pub fn since_base(payload: &Payload) -> Self {
        with_texts(payload, |text, before, syntax| Self::from_texts(text, before, syntax, Goal::Comparison))
    }

    pub(super) fn from_texts(text: &str, before: Option<&str>, syntax: Syntax, goal: Goal) -> Self {
        Self { changes: read_text(text, before, syntax, goal), syntax, text: hash(text), before: before.map(hash) }
    }

    /// Whether this is the reading of this text without a `before`.
    pub(super) fn is_of_only(&self, text: &str, syntax: Syntax) -> bool {
        self.before.is_none() && self.syntax == syntax && self.text == hash(text)
    }

    /// Returns what [`find_secrets_as`] does. Parses the text only if it isn't one that was read.
    pub fn find_secrets(&self, text: &str, media_type: &str, language: Language) -> Vec<Range<usize>> {
        // The secrets of SQL depend on its `before`, and colour codes move them.
        let is_read_alike = self.syntax == Syntax::for_secrets(media_type, language)
            && self.changes.format != PayloadFormat::Sql
            && !text.contains('\u{1b}');
        let known = match is_read_alike.then(|| hash(text)) {
            Some(hash) if hash == self.text => Some(self.changes.secrets.clone()),
            // In other languages, the format of the payload's text decides how `before` is read.
            Some(hash) if Some(hash) == self.before && matches!(language, Language::Json | Language::Yaml) => {
                self.changes.secrets_in_before.clone()
            }
            _ => None,
        };
        known.map_or_else(|| find_secrets_as(text, media_type, language), merge_ranges)
    }

    /// Whether a request's page hides something in this text of a payload.
    pub fn has_secrets(&self, text: &str, media_type: &str) -> bool {
        has_secrets_with(text, media_type, |language| self.find_secrets(text, media_type, language))
    }

    /// Estimates the memory that this takes.
    pub fn approximate_bytes(&self) -> usize {
        const BYTES_PER_ENTRY: usize = 400;
        let PayloadChanges { objects, sections, signs, secrets, .. } = &self.changes;
        let fields: usize = objects.iter().map(|object| object.fields.len()).sum();
        let small_entries = sections.len() + signs.len() + 2 * secrets.len();
        (objects.len() + fields + small_entries / 4) * BYTES_PER_ENTRY + super::MAX_EDITED_BYTES
    }
}

fn hash(text: &str) -> [u8; 32] {
    Sha256::digest(text).into()
}
