//! Summarizes a payload's changes in a few lines for email and chat: "image 1.5.0 → 1.5.1", "password changed".
//!
//! Summaries are sent outside Countersign, so they name the changed keys but show only [harmless] values. Omitted
//! changes are counted.

mod harmless;
mod outline;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::compare::{DiffLine, Row, Rows, compare};
use super::language::Language;
use super::pretty_json::normalize_json_pair;
use super::secrets::find_secrets;
use super::{patch, terraform};
use crate::payload::Payload;
use crate::terminal::strip_colours;
use crate::visible::one_line;
use harmless::{is_always_safe, is_harmless, is_image_key, is_secret_list, is_setting_name, may_hold_secrets};
use outline::{Outline, OutlineEntry, unquoted};

/// Longer texts aren't compared, so that a summary takes milliseconds.
const MAX_LINES: usize = 2_000;
const MAX_VALUE_CHARS: usize = 60;
/// The number of characters shown before the first difference between two long values.
const CONTEXT_CHARS: usize = 8;

/// Returns up to `max_lines` lines that describe the changes from the current version, plus one that counts the rest. A
/// Terraform plan yields its totals. The result is empty if the payload is too long, or if it's neither a plan nor a
/// diff and has no current version.
pub fn summarize_changes(payload: &Payload, max_lines: usize) -> Vec<String> {
    let (text, language) = (payload.text(), Language::from_media_type(payload.media_type()));
    let text = strip_colours(&text);
    let totals: Vec<String> =
        terraform::totals(&text).map(str::to_owned).chain(terraform::totals_from_json(&text)).collect();
    let totals = totals.into_iter().map(|line| SummaryItem { rank: SummaryRank::Totals, line: Some(line) });
    let before = payload.before();
    let changes = match before.as_deref().map(strip_colours) {
        Some(before) => changes_between(&before, &text, language),
        None => changes_in_patch(&text, language),
    };
    render_summary(totals.chain(changes), max_lines)
}

fn changes_between(before: &str, text: &str, language: Language) -> Vec<SummaryItem> {
    let normalized = normalize_json_pair(before, text, language);
    let (old, new) = normalized.as_ref().map_or((before, text), |(old, new)| (old, new));
    if is_too_long(old) || is_too_long(new) {
        return Vec::new();
    }
    changes_in_rows(
        &Rows::Texts(compare(old, new, language, None)),
        &[find_secrets(old, language), find_secrets(new, language)],
    )
}

fn changes_in_patch(text: &str, language: Language) -> Vec<SummaryItem> {
    let may_be_diff = matches!(language, Language::Patch | Language::Text) && !is_too_long(text);
    let rows = may_be_diff.then(|| patch::parse(text, language != Language::Patch)).flatten();
    rows.map_or_else(Vec::new, |rows| {
        changes_in_rows(&Rows::Patch(rows), &[Vec::new(), find_secrets(text, Language::Patch)])
    })
}

fn is_too_long(text: &str) -> bool {
    text.bytes().filter(|byte| *byte == b'\n').count() > MAX_LINES
}

struct SummaryItem {
    rank: SummaryRank,
    /// `None` if the change can't be described safely, so it's only counted.
    line: Option<String>,
}

/// The sort order of a summary's lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum SummaryRank {
    Totals,
    Value,
    AddedOrRemoved,
    /// Last, because labels and annotations often repeat other changes.
    Label,
}

/// Renders the summary. Merges identical changes, and counts those that have no description or exceed `max_lines`.
fn render_summary(changes: impl Iterator<Item = SummaryItem>, max_lines: usize) -> Vec<String> {
    let (mut named, mut unnamed) = (Vec::<(SummaryRank, String, usize)>::new(), 0);
    for SummaryItem { rank, line } in changes {
        match (named.iter().position(|(_, known, _)| Some(known) == line.as_ref()), line) {
            (Some(index), _) => named[index].2 += 1,
            (None, Some(line)) => named.push((rank, line, 1)),
            (None, None) => unnamed += 1,
        }
    }
    named.sort_by_key(|(rank, ..)| *rank);
    let count = unnamed + named.iter().skip(max_lines).map(|(.., times)| times).sum::<usize>();
    let rest = if named.is_empty() { t!(payloads.changed_lines, count) } else { t!(payloads.and_more, count) };
    let rendered = named.into_iter().take(max_lines).map(|(_, line, times)| match times {
        1 => line,
        times => t!(payloads.repeated, change = line, count = times),
    });
    rendered.chain((count > 0).then_some(rest)).collect()
}

fn changes_in_rows(rows: &Rows<'_>, secrets: &[Vec<Range<usize>>; 2]) -> Vec<SummaryItem> {
    let rows = || (0..rows.count()).map(|index| rows.row(index));
    let outline = |is_new: bool| {
        Outline::parse(rows().filter_map(|row| match row {
            Row::Same(old, new) => Some(Some(if is_new { new } else { old })),
            Row::Changed(old, new) => if is_new { new } else { old }.map(Some),
            Row::Note(_) => Some(None),
        }))
    };
    let (old_outline, new_outline) = (outline(false), outline(true));
    let ambiguous = &old_outline.ambiguous_keys() | &new_outline.ambiguous_keys();
    let line = |side: Option<DiffLine<'_>>, outline| ChangedLine::new(&side?, outline, &ambiguous, secrets);
    let mut pairs: Vec<_> = (rows())
        .filter_map(|row| match row {
            Row::Changed(old, new) => {
                Some(ChangedLinePair { old: line(old, &old_outline), new: line(new, &new_outline), is_same: false })
            }
            Row::Same(old, new) => {
                let (old, new) = (line(Some(old), &old_outline)?, line(Some(new), &new_outline)?);
                (old.parents != new.parents).then_some(ChangedLinePair {
                    old: Some(old),
                    new: Some(new),
                    is_same: true,
                })
            }
            Row::Note(_) => None,
        })
        .collect();
    pair_by_path(&mut pairs);
    let images = pairs.iter().filter_map(|pair| pair.new.as_ref()?.entry.key).filter(|key| is_image_key(key)).count();
    let changes = pairs.iter().flat_map(|pair| describe_row(pair.old.as_ref(), pair.new.as_ref(), images == 1));
    let files = rows().filter(|row| matches!(row, Row::Note(note) if is_file_level_change(note.text)));
    changes.chain(files.map(|_| SummaryItem { rank: SummaryRank::AddedOrRemoved, line: None })).collect()
}

/// Whether a diff heading reports a change without changed lines, such as a rename or a binary file.
fn is_file_level_change(heading: &str) -> bool {
    let starts = ["Binary files ", "GIT binary patch", "rename to ", "copy to ", "new mode ", "Only in "];
    starts.iter().any(|start| heading.starts_with(start))
}

/// An old line and the new line that replaces it.
struct ChangedLinePair<'a> {
    old: Option<ChangedLine<'a>>,
    new: Option<ChangedLine<'a>>,
    /// Whether both lines have the same text and differ only in their parents.
    is_same: bool,
}

/// Re-pairs lines that have the same key under the same parents. A line diff misses these pairs if two values are
/// swapped.
fn pair_by_path(pairs: &mut Vec<ChangedLinePair<'_>>) {
    let mut unpaired = BTreeMap::new();
    let is_paired =
        |pair: &ChangedLinePair| pair.old.as_ref().map(ChangedLine::path) == pair.new.as_ref().map(ChangedLine::path);
    for (index, pair) in pairs.iter().enumerate().filter(|(_, pair)| !is_paired(pair)) {
        if let Some(path) = pair.old.as_ref().and_then(ChangedLine::path) {
            unpaired.entry(path).or_insert(index);
        }
    }
    let matches: Vec<_> = (pairs.iter().enumerate().filter(|(_, pair)| !is_paired(pair)))
        .filter_map(|(index, pair)| {
            let new = pair.new.as_ref()?;
            let other = unpaired.remove(&new.path()?)?;
            // A moved but unchanged value still counts as a change, because order can matter.
            let old = pairs[other].old.as_ref()?.entry;
            (old.value != new.entry.value || old.has_children && !old.is_item).then_some((index, other))
        })
        .collect();
    let matched: Vec<_> = (matches.into_iter())
        .map(|(index, other)| ChangedLinePair {
            old: pairs[other].old.take(),
            new: pairs[index].new.take(),
            is_same: false,
        })
        .collect();
    // Lines below a renamed key don't count as separate changes.
    pairs.retain(|pair| !(pair.is_same && pair.old.is_some() && pair.new.is_some()));
    pairs.extend(matched);
}

/// A changed line, with the name and value that are safe to show.
struct ChangedLine<'a> {
    entry: &'a OutlineEntry<'a>,
    /// The original text of the line.
    raw: String,
    /// The parent keys, nearest first.
    parents: Vec<&'a str>,
    /// The display name: the key, prefixed with its parent if it's ambiguous. A line without a key uses its parent.
    name: Option<String>,
    /// The value, if it's harmless.
    value: Option<&'a str>,
}

impl<'a> ChangedLine<'a> {
    /// Returns `None` for a blank line or a lone bracket. `ambiguous` holds the keys that occur under several parents.
    fn new(
        side: &DiffLine<'_>,
        outline: &'a Outline<'a>,
        ambiguous: &BTreeSet<&str>,
        secrets: &[Vec<Range<usize>>; 2],
    ) -> Option<Self> {
        let entry =
            outline.entry(side).filter(|entry| entry.is_in_text || !matches!(entry.text, "{" | "}" | "[" | "]"))?;
        let parents: Vec<&str> = outline.parents(entry).collect();
        let parent = parents.first().copied().filter(|parent| is_setting_name(parent));
        let secret_list = parents.iter().rev().find(|parent| is_secret_list(parent) && is_setting_name(parent));
        let name = match (entry.key, parent) {
            _ if secret_list.is_some() => secret_list.map(|list| (*list).to_owned()),
            (Some("value"), Some(parent)) | (None, Some(parent)) => Some(parent.to_owned()),
            (Some(key), Some(parent)) if key == "enabled" || ambiguous.contains(key) => Some(format!("{parent}.{key}")),
            (key, _) => key.map(str::to_owned),
        };
        let value = match unquoted(entry.value) {
            _ if entry.has_children || entry.is_in_text || entry.key.is_none() && !entry.is_item => None,
            "" if entry.value.is_empty() => Some("null"),
            value => {
                let is_secret = !side.secrets(secrets).is_empty()
                    || entry.key.iter().chain(&parents).any(|name| may_hold_secrets(name));
                let is_shown =
                    is_always_safe(value) || !is_secret && name.as_ref().is_some_and(|name| is_harmless(name, value));
                is_shown.then_some(value)
            }
        };
        Some(Self { entry, raw: side.text.trim_end().to_owned(), parents, name, value })
    }

    fn path(&self) -> Option<(Vec<&'a str>, &'a str)> {
        Some((self.parents.clone(), self.entry.key?))
    }

    fn to_summary_item(&self, rank: SummaryRank, line: Option<String>) -> SummaryItem {
        let is_label = self.entry.key.is_some_and(|key| key.contains('/') || key == "apiVersion");
        SummaryItem { rank: if is_label { SummaryRank::Label } else { rank }, line }
    }

    fn describe_added_or_removed(&self, is_added: bool) -> SummaryItem {
        let line = self.name.as_ref().map(|name| {
            let value = self.value.map(format_value);
            if self.parents.iter().any(|parent| is_secret_list(parent)) {
                return t!(payloads.changed, name);
            }
            if self.entry.key.is_some() {
                let change = if is_added { t!(payloads.added) } else { t!(payloads.removed) };
                return value.map_or_else(|| format!("{change} {name}"), |value| format!("{change} {name}: {value}"));
            }
            if !self.entry.is_item || self.entry.is_in_text {
                return t!(payloads.changed, name);
            }
            let item = value.unwrap_or_else(|| t!(payloads.an_item).to_owned());
            if is_added { t!(payloads.added_to, item, name) } else { t!(payloads.removed_from, item, name) }
        });
        self.to_summary_item(SummaryRank::AddedOrRemoved, line)
    }
}

/// Describes the changes in one row. If `is_only_image` is true, shows only an image's tag instead of its full name.
fn describe_row(old: Option<&ChangedLine>, new: Option<&ChangedLine>, is_only_image: bool) -> Vec<SummaryItem> {
    let separately = || {
        old.map(|old| old.describe_added_or_removed(false))
            .into_iter()
            .chain(new.map(|new| new.describe_added_or_removed(true)))
            .collect()
    };
    let (Some(old), Some(new)) = (old, new) else { return separately() };
    let (old_entry, new_entry) = (old.entry, new.entry);
    if old_entry.key != new_entry.key || old_entry.key.is_none() && old.name != new.name {
        return separately();
    }
    let is_same_value = old_entry.value == new_entry.value && old_entry.is_item == new_entry.is_item;
    let is_empty = |entry: &OutlineEntry| matches!(entry.value, "[]" | "{}" | "null");
    let line = match (&new.name, old.value.zip(new.value)) {
        // Ignore changes that only affect formatting, except in free text, where they can matter.
        _ if is_same_value
            && old.parents == new.parents
            && (new_entry.key.is_some() || new_entry.is_item || old.raw == new.raw) =>
        {
            return Vec::new();
        }
        // The child lines are reported as separate changes.
        _ if old_entry.has_children && is_empty(new_entry) || is_empty(old_entry) && new_entry.has_children => {
            return Vec::new();
        }
        (None, _) => None,
        (Some(name), _) if is_same_value && old.parents != new.parents => Some(t!(payloads.moved, name)),
        // Keep the quotes, because only they show that a number became a string.
        (Some(name), Some((from, to))) if from == to => {
            Some(format!("{name} {}", format_value_change(old_entry.value, new_entry.value)))
        }
        (Some(name), Some((from, to))) => {
            let (from, to) = if is_only_image && is_image_key(name) { shorten_to_tags(from, to) } else { (from, to) };
            Some(format!("{name} {}", format_value_change(from, to)))
        }
        (Some(name), None) => Some(match new.value.filter(|value| is_always_safe(value)) {
            Some(value) => t!(payloads.changed_to, name, value = format_value(value)),
            None => t!(payloads.changed, name),
        }),
    };
    vec![new.to_summary_item(SummaryRank::Value, line)]
}

/// Returns only the tags if both images have the same name. Otherwise returns the full references.
fn shorten_to_tags<'a>(from: &'a str, to: &'a str) -> (&'a str, &'a str) {
    let parts = |image: &'a str| image.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
    match (parts(from), parts(to)) {
        (Some((name, from)), Some((same, to))) if name == same => (from, to),
        _ => (from, to),
    }
}

/// Formats "1.5.0 → 1.5.1". Truncates long values but keeps their first difference visible. Slicing by bytes is safe
/// because harmless values are ASCII.
fn format_value_change(from: &str, to: &str) -> String {
    let common = from.bytes().zip(to.bytes()).take_while(|(from, to)| from == to).count();
    let is_long = from.len().max(to.len()) > MAX_VALUE_CHARS;
    let cut = |value: &str| match common.saturating_sub(CONTEXT_CHARS) {
        skipped @ 1.. if is_long => format_value(&format!("…{}", &value[skipped..])),
        _ => format_value(value),
    };
    format!("{} → {}", cut(from), cut(to))
}

fn format_value(value: &str) -> String {
    if value.is_empty() { t!(payloads.empty_value).to_owned() } else { one_line(value, MAX_VALUE_CHARS) }
}
