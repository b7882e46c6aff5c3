//! Compares two payloads that each describe a state, such as the manifests of two releases.

use std::collections::{BTreeMap, BTreeSet};

use super::describe::shorten_to_tags;
use super::harmless::is_image_key;
use super::model::{ChangeAction, FieldChange, FieldValue, ObjectChange, PayloadChanges};
use super::summary::{Style, Summarized};
use super::version::{DIGEST_DIGITS, Version};
use super::{Goal, Reading, read_text, with_texts};
use governance::payloads::change_summary::{ChangeSummary, ImageChange, SummaryLine, VersionChange};
use governance::payloads::danger::{Danger, Dangers};
use governance::payloads::payload::Payload;

pub(crate) struct StateChanges {
    pub summary: ChangeSummary,
    /// The dangers that both states have.
    pub unchanged_dangers: Vec<SummaryLine>,
    pub image: Option<ImageChange>,
    pub version: Option<VersionChange>,
    pub change_count: usize,
    pub reading: Reading,
}

/// Reads a payload whose `before` is an earlier payload. Returns `None` unless they share an object or a top-level key.
/// `alone` is the reading of the payload without its `before`, if there is one already.
pub(crate) fn compare_states(payload: &Payload, alone: Option<&Reading>) -> Option<StateChanges> {
    with_texts(payload, |text, before, syntax| {
        let reading = Reading::from_texts(text, before, syntax, Goal::Comparison);
        let changes = &reading.changes;
        if !changes.has_common_part {
            return None;
        }
        let Summarized { mut summary, version, change_count } = changes.summarize(Style::Usual);
        // A Secret with hidden values isn't a new danger. Policies find it in the whole payload.
        summary.dangers = changes.dangers;
        let has_equal_texts = changes.edited_lines.as_ref().is_some_and(Vec::is_empty);
        if change_count == 0 && summary.notes.is_empty() && !has_equal_texts {
            summary.headline = t!(reader.only_layout).to_owned();
        }

        let whole = match alone.filter(|alone| alone.is_of_only(text, syntax)) {
            Some(alone) => alone.changes.clone(),
            None => read_text(text, None, syntax, Goal::Changes),
        };
        Some(StateChanges {
            summary,
            unchanged_dangers: unchanged_dangers(whole, changes),
            image: only_image_change(changes, version.as_ref()),
            version: version.map(|version| version.0),
            change_count,
            reading,
        })
    })
}

/// Lists the dangers of the `whole` payload that `changes` doesn't report, so that every danger is in one of the two.
fn unchanged_dangers(mut whole: PayloadChanges, changes: &PayloadChanges) -> Vec<SummaryLine> {
    let present = changes.objects.iter().filter(|object| object.action != ChangeAction::Destroy);
    let changed: BTreeMap<_, _> = present.map(|object| ((object.name.as_str(), object.line.number), object)).collect();
    whole.objects.retain_mut(|object| {
        if let Some(change) = changed.get(&(object.name.as_str(), object.line.number)) {
            remove_reported_dangers(object, change);
        }
        // The lines link to the new side of the diff.
        object.line.side = 'A';
        object.fields.iter_mut().for_each(|field| field.line.side = 'A');
        // The summary's note stands for these, because they can have changed.
        let is_hidden =
            changes.hidden_secrets.contains(&object.line.number) && object.all_dangers() == Danger::Secret.into();
        !is_hidden && !object.all_dangers().is_empty()
    });
    let mut lines = whole.summarize(Style::WithoutActions).summary.lines;
    lines.retain(|line| !line.dangers.is_empty());
    lines
}

fn remove_reported_dangers(object: &mut ObjectChange, change: &ObjectChange) {
    let includes = |reported: Dangers, found: Dangers| reported & found == found;
    if includes(change.all_dangers(), object.dangers) {
        object.dangers = Dangers::NONE;
    }
    if change.action == ChangeAction::Create {
        object.field_counts.retain(|dangers, _| !includes(change.all_dangers(), *dangers));
        return;
    }
    let is_reported = |field: &mut FieldChange| {
        let is_same = |other: &&FieldChange| {
            let is_in_file = other.is_embedded && other.path.starts_with(&format!("{}.", field.path));
            is_in_file || other.path == field.path && other.line.number == field.line.number
        };
        change.fields.iter().filter(is_same).any(|other| includes(other.dangers, field.dangers))
    };
    for field in object.fields.extract_if(.., is_reported) {
        object.field_counts.entry(field.dangers).and_modify(|count| *count -= 1);
    }
    object.field_counts.retain(|_, count| *count > 0);
}

/// Returns the change that all changed images share. For several different images, that can only be their tags.
fn only_image_change(changes: &PayloadChanges, version: Option<&Version>) -> Option<ImageChange> {
    let fields = changes.objects.iter().flat_map(|object| &object.fields);
    let images = Vec::from_iter(fields.filter(|field| field.key.as_deref().is_some_and(is_image_key)));
    if version.is_some_and(|version| !images.iter().all(|image| version.is_in(image))) {
        return None;
    }
    let mut pairs = BTreeSet::new();
    for field in &images {
        let (Some(FieldValue::Harmless(old)), Some(FieldValue::Harmless(new))) = (&field.old, &field.new) else {
            return None;
        };
        pairs.insert((old.as_str(), new.as_str()));
    }
    if pairs.len() > 1 {
        pairs = pairs.into_iter().map(|(old, new)| shorten_to_tags(old, new)).collect();
    }
    let (old, new) = pairs.pop_first()?;
    let (from, to) = shorten_images(old, new);
    pairs.is_empty().then_some(ImageChange { from, to, count: images.len() })
}

/// Leaves out the registry and the path if they stay the same, and cuts digests that differ in their first digits.
fn shorten_images(old: &str, new: &str) -> (String, String) {
    let (old, new) = match (old.rsplit_once('/'), new.rsplit_once('/')) {
        (Some((path, old)), Some((same, new))) if path == same => (old, new),
        _ => (old, new),
    };
    let cut = |image: &str| match image.split_once("@sha256:") {
        Some((name, digest)) if digest.len() > DIGEST_DIGITS => format!("{name}@sha256:{}…", &digest[..DIGEST_DIGITS]),
        _ => image.to_owned(),
    };
    if cut(old) == cut(new) { (old.to_owned(), new.to_owned()) } else { (cut(old), cut(new)) }
}
