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

use super::compare::{Row, Rows, Side, compare};
use super::language::Language;
use super::layout::laid_out_alike;
use super::secrets::secrets;
use super::{patch, terraform};
use crate::payload::Payload;
use crate::terminal::uncoloured;
use crate::visible::one_line;
use harmless::{is_harmless, is_image_key, is_name, is_switch, lists_secrets, may_hold_secrets};
use outline::{Entry, Outline, unquoted};

/// Longer texts aren't compared, so that a summary takes milliseconds.
const MAX_LINES: usize = 2_000;
const MAX_VALUE_CHARS: usize = 60;
/// The number of characters shown before the first difference between two long values.
const COMMON_START_CHARS: usize = 8;

/// Returns up to `max_lines` lines that describe the changes from the current version, plus one that counts the rest. A
/// Terraform plan yields its totals. The result is empty if the payload is too long, or if it's neither a plan nor a
/// diff and has no current version.
pub fn telling_changes(payload: &Payload, most: usize) -> Vec<String> {
    let (text, language) = (payload.text(), Language::of(payload.media_type()));
    let text = uncoloured(&text);
    let totals: Vec<String> =
        terraform::totals(&text).map(str::to_owned).chain(terraform::totals_of_json(&text)).collect();
    let totals = totals.into_iter().map(|line| Change { rank: Rank::Totals, line: Some(line) });
    let before = payload.before();
    let changes = match before.as_deref().map(uncoloured) {
        Some(before) => between(&before, &text, language),
        None => in_diff(&text, language),
    };
    lines(totals.chain(changes), most)
}

fn between(before: &str, text: &str, language: Language) -> Vec<Change> {
    let laid_out = laid_out_alike(before, text, language);
    let (old, new) = laid_out.as_ref().map_or((before, text), |(old, new)| (old, new));
    if is_long(old) || is_long(new) {
        return Vec::new();
    }
    changes(&Rows::Texts(compare(old, new, language, None)), &[secrets(old, language), secrets(new, language)])
}

fn in_diff(text: &str, language: Language) -> Vec<Change> {
    let may_be_diff = matches!(language, Language::Patch | Language::Text) && !is_long(text);
    let rows = may_be_diff.then(|| patch::parse(text, language != Language::Patch)).flatten();
    rows.map_or_else(Vec::new, |rows| changes(&Rows::Patch(rows), &[Vec::new(), secrets(text, Language::Patch)]))
}

fn is_long(text: &str) -> bool {
    text.bytes().filter(|byte| *byte == b'\n').count() > MAX_LINES
}

struct Change {
    rank: Rank,
    /// `None` if the change can't be described safely, so it's only counted.
    line: Option<String>,
}

/// The sort order of a summary's lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Totals,
    Value,
    AddedOrRemoved,
    /// Last, because labels and annotations often repeat other changes.
    Label,
}

/// Renders the summary. Merges identical changes, and counts those that have no description or exceed `max_lines`.
fn lines(changes: impl Iterator<Item = Change>, most: usize) -> Vec<String> {
    let (mut named, mut unnamed) = (Vec::<(Rank, String, usize)>::new(), 0);
    for Change { rank, line } in changes {
        match (named.iter().position(|(_, known, _)| Some(known) == line.as_ref()), line) {
            (Some(index), _) => named[index].2 += 1,
            (None, Some(line)) => named.push((rank, line, 1)),
            (None, None) => unnamed += 1,
        }
    }
    named.sort_by_key(|(rank, ..)| *rank);
    let count = unnamed + named.iter().skip(most).map(|(.., times)| times).sum::<usize>();
    let rest = if named.is_empty() { t!(payloads.changed_lines, count) } else { t!(payloads.and_more, count) };
    let shown = named.into_iter().take(most).map(|(_, line, times)| match times {
        1 => line,
        times => t!(payloads.repeated, change = line, count = times),
    });
    shown.chain((count > 0).then_some(rest)).collect()
}

fn changes(rows: &Rows<'_>, secrets: &[Vec<Range<usize>>; 2]) -> Vec<Change> {
    let rows = || (0..rows.count()).map(|index| rows.row(index));
    let outline = |is_new: bool| {
        Outline::read(rows().filter_map(|row| match row {
            Row::Same(old, new) => Some(Some(if is_new { new } else { old })),
            Row::Changed(old, new) => if is_new { new } else { old }.map(Some),
            Row::Note(_) => Some(None),
        }))
    };
    let (old_outline, new_outline) = (outline(false), outline(true));
    let ambiguous = &old_outline.ambiguous_keys() | &new_outline.ambiguous_keys();
    let line = |side: Option<Side<'_>>, outline| Line::new(&side?, outline, &ambiguous, secrets);
    let mut pairs: Vec<_> = (rows())
        .filter_map(|row| match row {
            Row::Changed(old, new) => {
                Some(Pair { old: line(old, &old_outline), new: line(new, &new_outline), is_same: false })
            }
            Row::Same(old, new) => {
                let (old, new) = (line(Some(old), &old_outline)?, line(Some(new), &new_outline)?);
                (old.parents != new.parents).then_some(Pair { old: Some(old), new: Some(new), is_same: true })
            }
            Row::Note(_) => None,
        })
        .collect();
    pair_by_path(&mut pairs);
    let images = pairs.iter().filter_map(|pair| pair.new.as_ref()?.entry.key).filter(|key| is_image_key(key)).count();
    let changes = pairs.iter().flat_map(|pair| describe(pair.old.as_ref(), pair.new.as_ref(), images == 1));
    let files = rows().filter(|row| matches!(row, Row::Note(note) if is_change_of_file(note.text)));
    changes.chain(files.map(|_| Change { rank: Rank::AddedOrRemoved, line: None })).collect()
}

/// Whether a diff heading reports a change without changed lines, such as a rename or a binary file.
fn is_change_of_file(heading: &str) -> bool {
    let starts = ["Binary files ", "GIT binary patch", "rename to ", "copy to ", "new mode ", "Only in "];
    starts.iter().any(|start| heading.starts_with(start))
}

/// An old line and the new line that replaces it.
struct Pair<'a> {
    old: Option<Line<'a>>,
    new: Option<Line<'a>>,
    /// Whether both lines have the same text and differ only in their parents.
    is_same: bool,
}

/// Re-pairs lines that have the same key under the same parents. A line diff misses these pairs if two values are
/// swapped.
fn pair_by_path(pairs: &mut Vec<Pair<'_>>) {
    let mut unpaired = BTreeMap::new();
    let is_paired = |pair: &Pair| pair.old.as_ref().map(Line::path) == pair.new.as_ref().map(Line::path);
    for (index, pair) in pairs.iter().enumerate().filter(|(_, pair)| !is_paired(pair)) {
        if let Some(path) = pair.old.as_ref().and_then(Line::path) {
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
        .map(|(index, other)| Pair { old: pairs[other].old.take(), new: pairs[index].new.take(), is_same: false })
        .collect();
    // Lines below a renamed key don't count as separate changes.
    pairs.retain(|pair| !(pair.is_same && pair.old.is_some() && pair.new.is_some()));
    pairs.extend(matched);
}

/// A changed line, with the name and value that are safe to show.
struct Line<'a> {
    entry: &'a Entry<'a>,
    /// The original text of the line.
    raw: String,
    /// The parent keys, nearest first.
    parents: Vec<&'a str>,
    /// The display name: the key, prefixed with its parent if it's ambiguous. A line without a key uses its parent.
    name: Option<String>,
    /// The value, if it's harmless.
    value: Option<&'a str>,
}

impl<'a> Line<'a> {
    /// Returns `None` for a blank line or a lone bracket.
    fn new(
        side: &Side<'_>,
        outline: &'a Outline<'a>,
        ambiguous: &BTreeSet<&str>,
        secrets: &[Vec<Range<usize>>; 2],
    ) -> Option<Self> {
        let entry =
            outline.entry(side).filter(|entry| entry.is_in_text || !matches!(entry.text, "{" | "}" | "[" | "]"))?;
        let parents: Vec<&str> = outline.parents(entry).collect();
        let parent = parents.first().copied().filter(|parent| is_name(parent));
        let secret_list = parents.iter().rev().find(|parent| lists_secrets(parent) && is_name(parent));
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
                    is_switch(value) || !is_secret && name.as_ref().is_some_and(|name| is_harmless(name, value));
                is_shown.then_some(value)
            }
        };
        Some(Self { entry, raw: side.text.trim_end().to_owned(), parents, name, value })
    }

    fn path(&self) -> Option<(Vec<&'a str>, &'a str)> {
        Some((self.parents.clone(), self.entry.key?))
    }

    fn change(&self, rank: Rank, line: Option<String>) -> Change {
        let is_label = self.entry.key.is_some_and(|key| key.contains('/') || key == "apiVersion");
        Change { rank: if is_label { Rank::Label } else { rank }, line }
    }

    fn alone(&self, is_added: bool) -> Change {
        let line = self.name.as_ref().map(|name| {
            let value = self.value.map(shortened);
            if self.parents.iter().any(|parent| lists_secrets(parent)) {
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
        self.change(Rank::AddedOrRemoved, line)
    }
}

/// Describes the changes in one row. If `is_only_image` is true, shows only an image's tag instead of its full name.
fn describe(old: Option<&Line>, new: Option<&Line>, is_only_image: bool) -> Vec<Change> {
    let apart = || old.map(|old| old.alone(false)).into_iter().chain(new.map(|new| new.alone(true))).collect();
    let (Some(old), Some(new)) = (old, new) else { return apart() };
    let (was, is) = (old.entry, new.entry);
    if was.key != is.key || was.key.is_none() && old.name != new.name {
        return apart();
    }
    let is_same_value = was.value == is.value && was.is_item == is.is_item;
    let is_empty = |entry: &Entry| matches!(entry.value, "[]" | "{}" | "null");
    let line = match (&new.name, old.value.zip(new.value)) {
        // Ignore changes that only affect formatting, except in free text, where they can matter.
        _ if is_same_value && old.parents == new.parents && (is.key.is_some() || is.is_item || old.raw == new.raw) => {
            return Vec::new();
        }
        // The child lines are reported as separate changes.
        _ if was.has_children && is_empty(is) || is_empty(was) && is.has_children => return Vec::new(),
        (None, _) => None,
        (Some(name), _) if is_same_value && old.parents != new.parents => Some(t!(payloads.moved, name)),
        // Keep the quotes, because only they show that a number became a string.
        (Some(name), Some((from, to))) if from == to => Some(format!("{name} {}", from_to(was.value, is.value))),
        (Some(name), Some((from, to))) => {
            let (from, to) = if is_only_image && is_image_key(name) { tags(from, to) } else { (from, to) };
            Some(format!("{name} {}", from_to(from, to)))
        }
        (Some(name), None) => Some(match new.value.filter(|value| is_switch(value)) {
            Some(value) => t!(payloads.changed_to, name, value = shortened(value)),
            None => t!(payloads.changed, name),
        }),
    };
    vec![new.change(Rank::Value, line)]
}

/// Returns only the tags if both images have the same name. Otherwise returns the full references.
fn tags<'a>(from: &'a str, to: &'a str) -> (&'a str, &'a str) {
    let parts = |image: &'a str| image.rsplit_once(':').filter(|(_, tag)| !tag.contains('/'));
    match (parts(from), parts(to)) {
        (Some((name, from)), Some((same, to))) if name == same => (from, to),
        _ => (from, to),
    }
}

/// Formats "1.5.0 → 1.5.1". Truncates long values but keeps their first difference visible. Slicing by bytes is safe
/// because harmless values are ASCII.
fn from_to(from: &str, to: &str) -> String {
    let common = from.bytes().zip(to.bytes()).take_while(|(from, to)| from == to).count();
    let is_long = from.len().max(to.len()) > MAX_VALUE_CHARS;
    let cut = |value: &str| match common.saturating_sub(COMMON_START_CHARS) {
        skipped @ 1.. if is_long => shortened(&format!("…{}", &value[skipped..])),
        _ => shortened(value),
    };
    format!("{} → {}", cut(from), cut(to))
}

fn shortened(value: &str) -> String {
    if value.is_empty() { t!(payloads.empty_value).to_owned() } else { one_line(value, MAX_VALUE_CHARS) }
}
