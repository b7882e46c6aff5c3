//! Reads a payload by its structure, as a list of changes with their dangers (docs/guides/changes.md).
//!
//! | step | module |
//! |---|---|
//! | parse a format into objects with an old and a new [`tree`] | [`documents`], [`plan`], [`diff`], and [`sql`] for statements |
//! | mark the secrets in a tree | [`secrets`] |
//! | compare the trees, field by field | [`fields`], with the [`known`] rules, which [`dangers`] applies |
//! | describe the result with [`harmless`] values only | [`summary`], with [`describe`] for a field and [`version`] for a release |
//! | add the values that only the request's page can show | [`page`] |
//! | find the workloads that identify a release's base | [`outline`] |
//! | find the images that name a release's version | [`images`] |
//! | keep the result, with the secrets of both texts | [`reading`] |
//! | tell new dangers from those that the last deployment had, too | [`states`] |
//!
//! Time and memory are linear in the size of the payload. Whatever isn't understood, or has an unknown effect, becomes a
//! note, and policies then assume every danger that it could have.

mod chat_command;
mod command;
mod dangers;
mod describe;
mod diff;
mod documents;
mod fields;
mod harmless;
mod hooks;
mod images;
mod known;
mod label;
mod model;
mod other_tools;
mod outline;
mod page;
mod plan;
mod reading;
mod recreation;
mod secrets;
mod sql;
mod states;
mod summary;
mod tree;
mod version;
mod yaml;

use std::borrow::Cow;
use std::ops::Range;

use super::language::Language;
use super::pretty_json::{normalize_json_pair, pretty_print_json};
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::payload::Payload;
use governance::support::terminal::{strip_colours, style_code_len};

pub use chat_command::command_for_chat;
pub use command::hide_command_secrets;
pub use hooks::{HELM_COMMENT, without_version};
pub use label::LineKind;
pub use model::{ChangeAction, FieldChange, FieldValue, ObjectChange, PayloadChanges, PayloadLine, PlanSign, Section};
pub use page::PageSummary;
pub use reading::Reading;
pub use recreation::{SYNC_COMMENT, can_hold_data};
pub use secrets::{SECRET_MASK, is_secret_name, secrets_in_line};
pub(crate) use states::compare_states;

const MAX_EDITED_BYTES: usize = 512 * 1024;

/// Reads a payload. Line numbers refer to the text that the request's page shows, in which JSON is formatted.
pub fn read_changes(payload: &Payload) -> PayloadChanges {
    with_texts(payload, |text, before, syntax| read_text(text, before, syntax, Goal::Changes))
}

/// Whether a payload is the text of a Terraform or OpenTofu plan that was read in full, and says that nothing changes.
pub fn is_empty_plan(payload: &Payload) -> bool {
    with_texts(payload, |text, before, syntax| {
        let changes = read_text(text, before, syntax, Goal::Changes);
        // A refresh-only plan lists no changes either, but applying it updates the state.
        let says_so = text.lines().any(|line| line.starts_with("No changes. "));
        says_so && changes.format == PayloadFormat::Plan && changes.objects.is_empty() && changes.notes.is_empty()
    })
}

/// Whether a payload has no content. Helm's recipe writes its comment even if the rendering fails.
pub fn is_empty_payload(text: &str) -> bool {
    matches!(text.trim(), "" | HELM_COMMENT)
}

/// Calls `read` with the payload and its `before` as the page shows them, without colour codes.
fn with_texts<T>(payload: &Payload, read: impl FnOnce(&str, Option<&str>, Syntax) -> T) -> T {
    let media_type = payload.media_type().to_ascii_lowercase();
    let language = Language::from_media_type(&media_type);
    let (text, before) = displayed_texts(payload, language);
    let (text, before) = (strip_colours(&text), before.as_deref().map(strip_colours));
    read(&text, before.as_deref(), Syntax::new(&media_type, language))
}

/// Returns the sorted byte ranges of a text's secrets. No range spans a line break.
pub fn find_secrets(text: &str, language: Language) -> Vec<Range<usize>> {
    find_secrets_as(text, "", language)
}

/// The same for a text of a payload with this media type, which is read as [`read_changes`] reads it.
pub fn find_secrets_as(text: &str, media_type: &str, language: Language) -> Vec<Range<usize>> {
    let plain = strip_colours(text);
    let mut found =
        merge_ranges(read_text(&plain, None, Syntax::for_secrets(media_type, language), Goal::Secrets).secrets);
    if plain.len() < text.len() {
        restore_colour_offsets(text, &mut found);
    }
    found
}

/// Sorts ranges, and joins those that overlap.
fn merge_ranges(mut ranges: Vec<Range<usize>>) -> Vec<Range<usize>> {
    ranges.sort_unstable_by_key(|range| (range.start, range.end));
    ranges.dedup_by(|next, last| {
        let overlaps = next.start < last.end;
        if overlaps {
            last.end = last.end.max(next.end);
        }
        overlaps
    });
    ranges
}

/// Whether a request's page hides something in the payload or in its current version.
pub fn has_secrets(payload: &Payload) -> bool {
    let (media_type, (text, before)) = (payload.media_type(), payload.texts());
    let has_any =
        |text: &str| has_secrets_with(text, media_type, |language| find_secrets_as(text, media_type, language));
    has_any(&text) || before.is_some_and(|before| has_any(&before))
}

/// `find` gives the text's secrets in a language. The page can also show a text as a patch.
fn has_secrets_with(text: &str, media_type: &str, find: impl FnOnce(Language) -> Vec<Range<usize>>) -> bool {
    let as_patch = Syntax::for_secrets(media_type, Language::Patch);
    !find(Language::from_media_type(media_type)).is_empty()
        || !read_text(&strip_colours(text), None, as_patch, Goal::SecretsOutsideDocuments).secrets.is_empty()
}

/// Converts sorted ranges in the text without colour codes to ranges in `text`.
fn restore_colour_offsets(text: &str, ranges: &mut [Range<usize>]) {
    let codes = text.match_indices('\u{1b}').filter_map(|(at, _)| Some((at, style_code_len(&text[at..])?)));
    let (mut codes, mut skipped) = (codes.peekable(), 0);
    let mut restore = |offset: usize| {
        while let Some((_, length)) = codes.next_if(|(at, _)| at - skipped <= offset) {
            skipped += length;
        }
        offset + skipped
    };
    for range in ranges {
        *range = restore(range.start)..restore(range.end - 1) + 1;
    }
}

/// The reason for reading a text. Its secrets are found without comparing its fields, which is slow.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Goal {
    Changes,
    /// The changes since the last deployment.
    Comparison,
    Secrets,
    /// The secrets of a text that was already searched as JSON or YAML, if it's that.
    SecretsOutsideDocuments,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Syntax {
    Sql,
    /// A script isn't read, even if it looks like another format.
    Script,
    Detect(Language),
}

impl Syntax {
    fn new(media_type: &str, language: Language) -> Self {
        match language {
            _ if media_type.contains("sql") => Self::Sql,
            Language::Text if media_type.contains("script") || media_type.ends_with("sh") => Self::Script,
            language => Self::Detect(language),
        }
    }

    /// Secrets are also searched in scripts.
    fn for_secrets(media_type: &str, language: Language) -> Self {
        match Self::new(&media_type.to_ascii_lowercase(), language) {
            Self::Script => Self::Detect(language),
            syntax => syntax,
        }
    }
}

fn displayed_texts(payload: &Payload, language: Language) -> (Cow<'_, str>, Option<Cow<'_, str>>) {
    let (text, before) = payload.texts();
    let formatted = match &before {
        Some(before) => normalize_json_pair(before, &text, language).map(|(old, new)| (new, Some(old))),
        None if language == Language::Json && matches!(payload, Payload::Text { .. }) => {
            pretty_print_json(&text, false).map(|text| (text, None))
        }
        None => None,
    };
    formatted.map_or((text, before), |(text, before)| (text.into(), before.map(Cow::from)))
}

fn read_text(text: &str, before: Option<&str>, syntax: Syntax, goal: Goal) -> PayloadChanges {
    let mut changes = PayloadChanges::new(before.is_some());
    match syntax {
        Syntax::Sql => changes = sql::read(text, before),
        Syntax::Script => changes.add_note(t!(reader.unknown_format).to_owned()),
        Syntax::Detect(Language::Json | Language::Yaml) => documents::read(text, before, goal, &mut changes),
        Syntax::Detect(_) if plan::is_text_plan(text) => plan::read_text(text, &mut changes),
        Syntax::Detect(language) => {
            if diff::read(text, language != Language::Patch, &mut changes) {
                // The text was a diff.
            } else if sql::looks_like_sql(text) {
                changes = sql::read(text, before);
            } else if documents::looks_like_document(text) {
                if goal == Goal::SecretsOutsideDocuments {
                    return changes;
                }
                documents::read(text, before, goal, &mut changes);
            } else if !documents::read_variables(text, before, &mut changes) {
                changes.add_note(t!(reader.unknown_format).to_owned());
            }
        }
    }
    if is_empty_payload(text) {
        changes.notes.clear();
        changes.add_note(t!(reader.empty).to_owned());
    }
    if let Some(before) = before
        && changes.format.describes_state()
    {
        changes.edited_lines = edited_lines(before, text);
    }
    // In SQL, only the tokenizer can tell a string from the statements around it.
    if changes.format != PayloadFormat::Sql {
        secrets::find_inline(text, 0, &mut changes.secrets);
    }
    changes
}

fn edited_lines(before: &str, text: &str) -> Option<Vec<model::EditedLine>> {
    let before = lines_from_end(before).map(|(_, line)| line);
    let text = lines_from_end(text);
    let has_as_many = before.clone().count() == text.clone().count();
    let edited = before.zip(text).filter(|(old, (_, new))| old != new);
    let sizes = edited.clone().map(|(old, (_, new))| old.len() + new.len() + size_of::<model::EditedLine>());
    let is_short = sizes.sum::<usize>() <= MAX_EDITED_BYTES;
    let copy =
        |(old, (number, new)): (&str, (usize, &str))| model::EditedLine { number, old: old.into(), new: new.into() };
    (has_as_many && is_short).then(|| edited.map(copy).collect())
}

/// Returns the lines with their numbers, without the empty ones that end a document. `helm get manifest` prints more of those
/// than `helm template`.
fn lines_from_end(text: &str) -> impl Iterator<Item = (usize, &str)> + Clone {
    let lines = text.trim_end().lines();
    let numbers = 1..=lines.clone().count();
    let mut is_at_end = false;
    numbers.rev().zip(lines.rev()).filter(move |(_, line)| {
        let is_padding = is_at_end && line.is_empty();
        is_at_end = is_padding || *line == "---";
        !is_padding
    })
}

pub(super) use plan::is_text_plan;
