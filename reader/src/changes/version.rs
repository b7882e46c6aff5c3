//! Finds the new version of a release. It counts as one change, with the labels and annotations that follow it.
//!
//! - If several versions change in different ways, the one that explains the most fields leads. None does if an image
//!   moves to another repository.
//! - A label or an annotation follows the version if putting the new version for the old one gives exactly its new
//!   value. A selector never does. The request's page folds these labels away.
//! - Another label that changes in the same way in several places counts once.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::harmless::is_image_key;
use super::model::{ChangeAction, EditedLine, FieldChange, FieldValue, ObjectChange, PayloadChanges};
use governance::organization::people::summarize_names;
use governance::payloads::change_summary::{Image, ImageReference};
use governance::payloads::change_summary::{SummaryLine, VersionChange, phrases};
use governance::payloads::danger::Dangers;

/// A digest is shown with this many digits, as `docker images` does.
pub(super) const DIGEST_DIGITS: usize = 12;
/// Keys whose value is a version, besides those that end in `tag`.
const VERSION_KEYS: [&str; 3] = ["version", "appversion", "targetrevision"];
/// Only this many different versions are tried for the lead.
const MAX_CANDIDATES: usize = 20;
/// A line with more different values counts as unexplained.
const MAX_VALUES_IN_LINE: usize = 20;

pub(super) struct Version(pub VersionChange);

impl Version {
    /// Returns the version that explains the most fields. If two explain as many, neither stands for the release.
    pub fn find(changes: &PayloadChanges) -> Option<Self> {
        // An image from another repository matters more than any version.
        let is_replaced_image =
            |field: &FieldChange| is_image(field) && field.old.is_some() && field.new.is_some() && !has_new_tag(field);
        if !changes.compares_states() || updated_fields(changes).any(|(_, field)| is_replaced_image(field)) {
            return None;
        }
        let candidates: BTreeSet<VersionChange> =
            updated_fields(changes).filter_map(|(_, field)| version_in(field)).collect();
        if candidates.len() > MAX_CANDIDATES {
            return None;
        }
        let mut by_weight: BTreeMap<usize, Vec<Self>> = BTreeMap::new();
        for candidate in candidates.into_iter().map(Self) {
            let weight = updated_fields(changes).filter(|(_, field)| candidate.includes(field)).count();
            by_weight.entry(weight).or_default().push(candidate);
        }
        let (_, heaviest) = by_weight.pop_last()?;
        <[Self; 1]>::try_from(heaviest).ok().map(|[version]| version)
    }

    /// Whether the field holds the version, or follows it.
    pub fn includes(&self, field: &FieldChange) -> bool {
        self.is_in(field) || self.is_followed_by(field)
    }

    pub fn is_in(&self, field: &FieldChange) -> bool {
        version_in(field).is_some_and(|version| version == self.0)
    }

    /// Whether the field is a label whose new value is its old one with the new version put in. For 1.0.0 → 1.1.0,
    /// `shop-1.0.0` → `shop-1.1.0` follows, and `shop-1.0.0` → `store-1.1.0` doesn't.
    fn is_followed_by(&self, field: &FieldChange) -> bool {
        let Some((old, new)) = field.label.as_ref().and_then(|label| label.texts.as_ref()) else { return false };
        let VersionChange { from, to } = &self.0;
        // The tag `v1.0.0` is the version 1.0.0.
        let (from, to) = from.strip_prefix('v').zip(to.strip_prefix('v')).unwrap_or((from, to));
        // The version 1 isn't part of `10m` or `0.1`.
        let continues_number = |character: char| character.is_ascii_digit() || character == '.';
        let stands_alone = |(at, _): (usize, &str)| {
            let before = &old[..at];
            let after = &old[at + from.len()..];
            !before.ends_with(continues_number)
                && !after.starts_with(|next: char| continues_number(next) || next.is_alphabetic())
        };
        let is_plain = field.dangers.is_empty() && !field.is_embedded && !from.is_empty() && old != new;
        is_plain && old.match_indices(from).all(stands_alone) && old.replace(from, to) == *new
    }

    /// Returns the version's one line: "Deployment api and Deployment worker: image 1.0.0 → 1.1.0".
    pub fn line(&self, changes: &PayloadChanges) -> SummaryLine {
        let holders = Vec::from_iter(updated_fields(changes).filter(|(_, field)| self.is_in(field)));
        let list = |names: BTreeSet<&str>| summarize_names(names.iter().copied(), names.len() as u64);
        let objects = list(holders.iter().map(|(object, _)| object.name.as_str()).collect());
        let fields = list(holders.iter().filter_map(|(_, field)| field.name.as_deref()).collect());
        let change = format!("{fields} {}", self.describe(changes));
        SummaryLine {
            text: if objects.is_empty() { change } else { phrases::several_objects(&objects, &change) },
            dangers: Dangers::NONE,
            line: holders.first().map(|(_, field)| field.line.to_string()).unwrap_or_default(),
            count: 1,
        }
    }

    /// Returns the labels and annotations that follow the version, with their objects.
    pub fn followers<'c>(
        &'c self,
        changes: &'c PayloadChanges,
    ) -> impl Iterator<Item = (&'c ObjectChange, &'c FieldChange)> {
        updated_fields(changes).filter(|(_, field)| self.is_followed_by(field))
    }

    /// Returns the headline of a release with this version and `others` further changes.
    pub fn headline(&self, changes: &PayloadChanges, others: usize) -> String {
        let version = match self.changed_images(changes) {
            Some(names) => format!("{names} {}", self.describe(changes)),
            None => self.describe(changes),
        };
        let headline = if others == 0 { version } else { t!(reader.version_and_others, version, count = others) };
        match others {
            _ if changes.is_partly_read => phrases::partly_read(&headline),
            0 if changes.has_hidden_values() => t!(reader.no_other_visible, version = headline),
            // The trees leave out comments and layout, so the texts themselves must agree.
            0 if explains_all_edits(changes, |field| self.includes(field)) => {
                t!(reader.only_version, version = headline)
            }
            0 => t!(reader.no_other_value, version = headline),
            _ => headline,
        }
    }

    /// Names the images that get this version, if the payload also has others.
    fn changed_images(&self, changes: &PayloadChanges) -> Option<String> {
        let all = &changes.images.0;
        let holders = updated_fields(changes).filter(|(_, field)| is_image(field) && self.is_in(field));
        let mut changed =
            BTreeSet::from_iter(holders.filter_map(|(_, field)| Some(Image::parse(old_and_new(field)?.1).name)));
        if changed.is_empty() {
            // Helm's values have the tag in a field of its own.
            let with_tag = all.iter().filter(|image| image.version.as_ref() == Some(&self.0.to));
            changed.extend(with_tag.map(|image| image.name.clone()));
        }

        let has_others = all.iter().any(|image| !changed.contains(&image.name));
        let has_names = !changed.is_empty() && !changed.contains("");
        (has_others && has_names).then(|| summarize_names(changed.iter().map(String::as_str), changed.len() as u64))
    }

    fn describe(&self, changes: &PayloadChanges) -> String {
        let version = format!("{} → {}", self.0.from, self.0.to);
        let holders = updated_fields(changes).filter(|(_, field)| self.is_in(field));
        let (staying, changing): (Vec<_>, Vec<_>) = holders.partition(|(_, field)| keeps_digest(field));
        match (staying.len(), changing.len()) {
            (0, _) => version,
            (_, 0) => t!(reader.same_digest, version),
            (count, _) => t!(reader.some_same_digests, version, count),
        }
    }
}

/// Whether an image keeps its digest. Only that is pulled, so a new tag changes nothing.
fn keeps_digest(field: &FieldChange) -> bool {
    let Some((old, new)) = old_and_new(field) else { return false };
    let [old, new] = [old, new].map(|text| ImageReference::parse(text).digest);
    old.is_some() && old == new
}

/// Whether the two texts differ only in the values of the chosen fields.
pub(super) fn explains_all_edits(changes: &PayloadChanges, is_chosen: impl Fn(&FieldChange) -> bool) -> bool {
    let mut by_line: BTreeMap<usize, BTreeSet<(&str, &str)>> = BTreeMap::new();
    for (_, field) in updated_fields(changes).filter(|(_, field)| is_chosen(field)) {
        by_line.entry(field.line.number).or_default().extend(old_and_new(field));
    }
    let is_explained = |line: &EditedLine| {
        let mut values = Vec::from_iter(by_line.get(&line.number).into_iter().flatten().take(MAX_VALUES_IN_LINE));
        // `shop:1.0` goes before the `1.0` in it.
        values.sort_by_key(|(old, _)| Reverse(old.len()));
        let old = values.iter().fold(line.old.clone(), |rest, (old, _)| rest.replace(old, "\n"));
        let new = values.iter().fold(line.new.clone(), |rest, (_, new)| rest.replace(new, "\n"));
        old == new
    };
    changes.edited_lines.as_ref().is_some_and(|edited| edited.iter().all(is_explained))
}

fn old_and_new(field: &FieldChange) -> Option<(&str, &str)> {
    fn text(value: Option<&FieldValue>) -> Option<&str> {
        match value? {
            FieldValue::Harmless(text) | FieldValue::Private(text) => Some(text),
            FieldValue::Secret => None,
        }
    }
    match field.label.as_ref().and_then(|label| label.texts.as_ref()) {
        Some((old, new)) => Some((old, new)),
        None => text(field.old.as_ref()).zip(text(field.new.as_ref())),
    }
}

fn updated_fields(changes: &PayloadChanges) -> impl Iterator<Item = (&ObjectChange, &FieldChange)> {
    let updated = changes.objects.iter().filter(|object| object.action == ChangeAction::Update);
    updated.flat_map(|object| object.fields.iter().map(move |field| (object, field)))
}

fn is_image(field: &FieldChange) -> bool {
    field.key.as_deref().is_some_and(|key| is_image_key(&key.to_ascii_lowercase()))
}

pub(super) fn has_new_tag(field: &FieldChange) -> bool {
    is_image(field) && version_in(field).is_some()
}

/// Returns the old and the new version, if the field changes nothing else.
fn version_in(field: &FieldChange) -> Option<VersionChange> {
    let (Some(FieldValue::Harmless(old)), Some(FieldValue::Harmless(new))) = (&field.old, &field.new) else {
        return None;
    };
    if !field.dangers.is_empty() || field.is_embedded || field.label.is_some() || field.name.is_none() {
        return None;
    }
    let key = field.key.as_deref()?.to_ascii_lowercase();
    let (from, to) = if is_image_key(&key) {
        image_versions(old, new)?
    } else if (key.ends_with("tag") || VERSION_KEYS.contains(&&*key)) && !selects_pods(field) {
        (old.clone(), new.clone())
    } else {
        return None;
    };
    (!from.is_empty() && !to.is_empty() && from != to).then_some(VersionChange { from, to })
}

/// The `version` of a selector decides where traffic goes, so it's a change of its own.
fn selects_pods(field: &FieldChange) -> bool {
    let path = field.path.to_ascii_lowercase();
    path.contains("selector") || path.contains("labels")
}

/// Returns the tags of two images from one repository, or else their digests.
fn image_versions(old: &str, new: &str) -> Option<(String, String)> {
    let [old, new] = [old, new].map(ImageReference::parse);
    if old.repository != new.repository || old.digest.is_some() != new.digest.is_some() {
        return None;
    }
    if old.tag != new.tag {
        return Some((old.tag?.to_owned(), new.tag?.to_owned()));
    }
    let shorten = |digest: &str| Some(format!("sha256:{}…", digest.get(..DIGEST_DIGITS)?));
    shorten(old.digest?).zip(shorten(new.digest?))
}
