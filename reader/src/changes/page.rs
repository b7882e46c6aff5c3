//! The summary on a request's page. The page shows the payload itself, so this can name values that no message does.

use super::model::{ChangeAction, FieldChange, FieldValue, ObjectChange, PayloadChanges, PrivateValues};
use super::summary::{Style, Summarized};
use super::version::explains_all_edits;
use super::{secrets, with_texts};
use governance::payloads::change_summary::{ChangeSummary, MAX_LINES, PayloadFormat, SummaryLine, phrases};
use governance::payloads::danger::{Dangers, Doubt};
use governance::payloads::payload::Payload;

/// Each value is checked against each secret, so both are limited.
const MAX_SECRETS: usize = 1_000;
const MAX_SECRET_BYTES: usize = 128 * 1024;
const MAX_SHOWN_FIELDS: usize = 500;

/// Never store or send this.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageSummary {
    /// Like [`PayloadChanges::summary`], with the short values that the page doesn't hide.
    pub summary: ChangeSummary,
    /// The first of the labels and annotations that follow the new version, and the number of all of them.
    pub followers: Vec<SummaryLine>,
    pub follower_count: usize,
    /// Whether the lines have every change with both of its values, so that the diff adds nothing.
    pub is_complete: bool,
    /// Whether the payload has parts that the lines can't stand for, such as SQL with an unknown effect.
    pub needs_reading: bool,
}

impl PayloadChanges {
    /// `payload` must be the one that was read.
    pub fn into_page_summary(mut self, payload: &Payload) -> PageSummary {
        // Without `before`, plain values are still listed one by one.
        let sets_values = self.format == PayloadFormat::Values && self.lacks_before;
        if self.compares_states() || sets_values {
            with_texts(payload, |text, before, _| self.show_private_values(text, before.unwrap_or_default()));
        }
        let Summarized { summary, version, .. } = self.summarize(Style::Usual);
        let mut followers = Vec::new();
        let mut follower_count = 0;
        for (object, field) in version.iter().flat_map(|version| version.followers(&self)) {
            follower_count += 1;
            if followers.len() >= MAX_LINES {
                continue;
            }
            let Some(changes) = field.describe(false) else { continue };
            let names = &object.name;
            let text = if names.is_empty() { changes } else { phrases::several_objects(names, &changes) };
            followers.push(SummaryLine { text, dangers: Dangers::NONE, line: field.line.to_string(), count: 1 });
        }
        let is_explained = |field: &FieldChange| {
            field.is_shown_in_full() || version.as_ref().is_some_and(|version| version.includes(field))
        };
        let is_listed = |object: &ObjectChange| {
            (sets_values || object.action == ChangeAction::Update) && object.fields.iter().all(is_explained)
        };
        let is_complete = !self.is_partly_read
            && !summary.lines.is_empty()
            && summary.more == 0
            && self.objects.iter().all(is_listed)
            && (sets_values || self.compares_states() && explains_all_edits(&self, is_explained));
        let has_unknown_effect = summary.doubt == Some(Doubt::Unreadable) && !summary.format.describes_state();
        let needs_reading = self.is_partly_read || has_unknown_effect;
        PageSummary { summary, followers, follower_count, is_complete, needs_reading }
    }

    /// Shows the values that share nothing with a secret of either text.
    fn show_private_values(&mut self, text: &str, before: &str) {
        let mut in_before = Vec::new();
        secrets::find_inline(before, 0, &mut in_before);
        if self.secrets.len() + in_before.len() > MAX_SECRETS {
            return;
        }
        let new = self.secrets.iter().filter_map(|range| text.get(range.clone()));
        let hidden: Vec<&str> = new.chain(in_before.into_iter().filter_map(|range| before.get(range))).collect();
        if hidden.iter().map(|secret| secret.len()).sum::<usize>() > MAX_SECRET_BYTES {
            return;
        }
        let is_hidden = |value: &FieldValue| match value {
            FieldValue::Private(value) => hidden.iter().any(|secret| secret.contains(value) || value.contains(secret)),
            _ => false,
        };
        let updated =
            self.objects.iter_mut().filter(|object| object.action == ChangeAction::Update || object.name.is_empty());
        for field in updated.flat_map(|object| &mut object.fields).take(MAX_SHOWN_FIELDS) {
            if field.private_values == PrivateValues::OnPage && !field.old.iter().chain(&field.new).any(is_hidden) {
                field.private_values = PrivateValues::Shown;
            }
        }
    }
}
