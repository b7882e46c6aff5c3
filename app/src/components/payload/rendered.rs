//! Prepares one part (page) of a payload for display. The result has a bounded size, however large the payload is.

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::time::{Duration, Instant};

use governance::Payload;
use governance::payloads::change_summary::{ChangeSummary, PayloadFormat};
use governance::support::terminal::{TerminalStyle, strip_colours};
use reader::{
    Language, PageSummary, PayloadChanges, PlanSign, Reading, Rows, compare, find_secrets_as, normalize_json_pair,
    patch, pretty_print_json, secrets_in_line,
};

use super::entries::{DiffEntry, diff_entries, row_headings};
use super::folds::{fold_ends, line_depths};
use super::options::{LineRef, PayloadLayout, ViewerOptions};
use super::parts::{LineSize, PartBoundaries, RowPosition, piece_count, piece_range};
use super::row_renderer::DiffRowRenderer;
use super::segments::{LineAnnotations, StyledSegment, styled_segments};
use super::syntax::{BlockScalarTracker, tokenize};
use crate::components::requests::hidden_chars::count_hidden_chars;

/// One part of a payload or diff, ready to be turned into HTML.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenderedPayload {
    /// The options used. A layout that the payload doesn't support is replaced by the default.
    pub options: ViewerOptions,
    pub media_type: String,
    /// The number of invisible characters in the whole payload.
    pub invisible_chars: usize,
    /// The available layouts, with their labels. Empty if there is only one.
    pub layouts: Vec<(&'static str, PayloadLayout)>,
    pub body: RenderedPayloadBody,
    /// The one-based number of this part.
    pub part: usize,
    pub part_count: usize,
    /// The first and last line of this part, and the total number of lines.
    pub lines: (usize, usize, usize),
    /// Whether there is an earlier text to compare with.
    pub has_before: bool,
    /// Whether the payload is shown without a diff, because it has too many lines.
    pub too_large_to_diff: bool,
    /// The predominant line ending before and after, if it changed.
    pub line_ends: Option<(&'static str, &'static str)>,
    /// Whether the payload contains secrets. They are masked unless the options reveal them.
    pub has_secrets: bool,
    /// The summary of the payload as it reads now. `None` for a diff between two payloads.
    pub summary: Option<ChangeSummary>,
    /// The same with the values that only this page can name.
    pub page_summary: Option<PageSummary>,
    /// The names of the objects with a danger.
    pub dangerous_objects: HashSet<String>,
}

/// The content of one part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RenderedPayloadBody {
    /// The old and the new text have the same content.
    Same { formatting_differs: bool },
    /// A single text.
    Lines(Vec<RenderedLine>),
    /// A diff.
    Rows(Vec<DiffRowGroup>),
}

/// A line, or a piece of a long line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenderedLine {
    /// The one-based line number, or `None` for a continuation piece.
    pub number: Option<usize>,
    pub segments: Vec<StyledSegment>,
    /// The index in this part of the first later line that doesn't fold under this line.
    pub fold_end: usize,
    /// Whether the URL points to this line.
    pub is_target: bool,
    /// The name of the object that starts at this line.
    pub heading: Option<String>,
    pub sign: Option<PlanSign>,
    /// Whether the lines below start folded, because they describe no change.
    pub is_preamble: bool,
}

/// Consecutive diff rows that are either all folded or all visible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiffRowGroup {
    /// The name of the object that starts with this group.
    pub heading: Option<String>,
    pub folded: bool,
    pub rows: Vec<RenderedDiffRow>,
}

impl DiffRowGroup {
    /// A folded group takes one row, and a changed line can take two.
    pub fn visible_rows(&self) -> usize {
        let height =
            |row: &RenderedDiffRow| if matches!(row, RenderedDiffRow::Changed(Some(_), Some(_))) { 2 } else { 1 };
        if self.folded { 1 } else { self.rows.iter().map(height).sum() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RenderedDiffRow {
    Same(DiffCell, DiffCell),
    Changed(Option<DiffCell>, Option<DiffCell>),
    /// A line of a patch that isn't content, such as a file or hunk header.
    Note(DiffCell),
    /// The number of omitted unchanged lines, and the URL that shows them.
    Gap(usize, String),
}

impl RenderedDiffRow {
    /// Returns whether the URL points to a line in this row.
    pub fn contains_target(&self) -> bool {
        self.has_cell(|cell| cell.is_target)
    }

    fn has_cell(&self, is: impl Fn(&DiffCell) -> bool) -> bool {
        match self {
            Self::Same(one, other) => is(one) || is(other),
            Self::Changed(one, other) => one.iter().chain(other).any(is),
            Self::Note(cell) => is(cell),
            Self::Gap(..) => false,
        }
    }
}

/// A line, or a piece of a long line, on one side of a diff.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DiffCell {
    /// The line number, or `None` for continuation pieces and notes.
    pub number: Option<usize>,
    /// The element id, or `None` for continuation pieces.
    pub id: Option<String>,
    pub segments: Vec<StyledSegment>,
    /// Whether the URL points to this line.
    pub is_target: bool,
}

/// A longer text would push the checks off the first screen.
const MAX_UNFOLDED_ROWS: usize = 12;
/// Longer texts aren't diffed, because that would take too much memory.
const MAX_DIFF_LINES: usize = 400_000;
/// The time to search for a minimal diff before accepting a larger one.
const DIFF_TIMEOUT: Duration = Duration::from_millis(300);

const DIFF_LAYOUTS: [(&str, PayloadLayout); 2] =
    [(t!(payload.view_unified), PayloadLayout::Changes), (t!(payload.view_side_by_side), PayloadLayout::Split)];

impl RenderedPayload {
    /// Renders the part that `options` selects. Can take a few hundred milliseconds for a large payload.
    pub fn new(payload: &Payload, options: ViewerOptions) -> Self {
        let reading = if options.base.is_some() { Reading::since_base(payload) } else { Reading::new(payload) };
        Self::from_reading(payload, &reading, options)
    }

    /// Like [`Self::new`], for a payload that was already read.
    pub(super) fn from_reading(payload: &Payload, reading: &Reading, options: ViewerOptions) -> Self {
        let (text, before) = payload.texts();
        let (text, before) = (&*text, before.as_deref());
        let language = Language::from_media_type(payload.media_type());
        let laid_out = match payload {
            Payload::Text { .. } if language == Language::Json => pretty_print_json(text, false),
            _ => None,
        };
        let laid_out = laid_out.filter(|laid_out| laid_out.trim_end() != text.trim_end());
        let strict = language != Language::Patch;
        // Strip ANSI colours, because a diff gets the viewer's own colours.
        let plain = strip_colours(text);
        let patch = match (&before, language) {
            (None, Language::Patch | Language::Text) if !exceeds_diff_limit(text) => patch::parse(&plain, strict),
            _ => None,
        };
        let mut views = match (&before, &patch) {
            (None, None) => vec![(t!(payload.view_laid_out), PayloadLayout::Changes)],
            (Some(_), _) => [&DIFF_LAYOUTS[..], &[(t!(payload.view_whole), PayloadLayout::Whole)]].concat(),
            (None, Some(_)) => [&DIFF_LAYOUTS[..], &[(t!(payload.view_text), PayloadLayout::Whole)]].concat(),
        };
        if laid_out.is_some() {
            views.push((t!(payload.view_as_sent), PayloadLayout::AsSubmitted));
        }
        let mut options = options;
        if !views.iter().any(|(_, view)| *view == options.view) {
            options.view = PayloadLayout::Changes;
        }
        if views.len() == 1 {
            views.clear();
        }
        let changes = &reading.changes;
        let find_secrets = |text: &str, language| reading.find_secrets(text, payload.media_type(), language);
        let dangerous = changes.objects.iter().filter(|object| !object.all_dangers().is_empty());
        let empty = Self {
            summary: Some(changes.summary()),
            dangerous_objects: dangerous.map(|object| object.name.clone()).collect(),
            invisible_chars: count_hidden_chars(text) + before.map_or(0, count_hidden_chars),
            layouts: views,
            has_before: before.is_some(),
            ..Self::empty(payload.media_type(), options)
        };
        let read_as = if patch.is_some() { Language::Patch } else { language };
        // The reader's line numbers don't fit JSON that is formatted in another way.
        let is_reformatted = empty.options.view == PayloadLayout::AsSubmitted
            || empty.options.view == PayloadLayout::Whole && language == Language::Json;
        let unread = PayloadChanges::default();
        let changes = if is_reformatted { &unread } else { changes };
        let rendered = match (empty.options.view, before, patch) {
            (PayloadLayout::Changes | PayloadLayout::Split, Some(before), _) => {
                empty.with_diff(before, text, language, changes, find_secrets)
            }
            (PayloadLayout::Changes | PayloadLayout::Split, None, Some(rows)) => {
                empty.with_rows(&Rows::Patch(rows), [Vec::new(), find_secrets(&plain, Language::Patch)], changes)
            }
            (PayloadLayout::AsSubmitted, ..) => {
                empty.with_lines(text, Language::Text, &find_secrets(text, read_as), changes)
            }
            _ => {
                let has_own_colours = read_as == Language::Patch || changes.format == PayloadFormat::Plan;
                let text = laid_out.as_deref().unwrap_or(if has_own_colours { &plain } else { text });
                empty.with_lines(text, language, &find_secrets(text, read_as), changes)
            }
        };
        Self { page_summary: Some(reading.changes.clone().into_page_summary(payload)), ..rendered }
    }

    /// Whether the request's page starts with the text unfolded. It stays folded if the summary has every change, or if
    /// the summary has some and the text is long. It's never folded over a warning.
    pub fn starts_open(&self) -> bool {
        let Some(page) = &self.page_summary else { return true };
        let is_unread = page.summary.lines.is_empty() || page.summary.format == PayloadFormat::Text;
        let is_asked_for = !self.options.is_default();
        let is_short = self.part_count == 1 && self.visible_rows() <= MAX_UNFOLDED_ROWS;
        let has_warning = page.needs_reading || self.too_large_to_diff || self.invisible_chars > 0;
        is_asked_for || is_unread || has_warning || is_short && !page.is_complete
    }

    fn visible_rows(&self) -> usize {
        match &self.body {
            RenderedPayloadBody::Same { .. } => 0,
            RenderedPayloadBody::Lines(lines) => lines.len(),
            RenderedPayloadBody::Rows(groups) => groups.iter().map(DiffRowGroup::visible_rows).sum(),
        }
    }

    /// Renders the diff between two payloads.
    pub fn from_diff(before: Option<&Payload>, after: Option<&Payload>, options: ViewerOptions) -> Self {
        let media_type = after.or(before).map(Payload::media_type).unwrap_or_default();
        let (old, new) = (before.map(Payload::texts), after.map(Payload::texts));
        let old = old.as_ref().map_or("", |(text, _)| text);
        let new = new.as_ref().map_or("", |(text, _)| text);
        let mut options = options;
        if !DIFF_LAYOUTS.iter().any(|(_, view)| *view == options.view) {
            options.view = PayloadLayout::Changes;
        }
        let empty = Self {
            invisible_chars: count_hidden_chars(old) + count_hidden_chars(new),
            layouts: DIFF_LAYOUTS.to_vec(),
            has_before: true,
            ..Self::empty(media_type, options)
        };
        let find_secrets = |text: &str, language| find_secrets_as(text, media_type, language);
        empty.with_diff(old, new, Language::from_media_type(media_type), &PayloadChanges::default(), find_secrets)
    }

    fn empty(media_type: &str, options: ViewerOptions) -> Self {
        Self {
            media_type: media_type.to_owned(),
            invisible_chars: 0,
            layouts: Vec::new(),
            body: RenderedPayloadBody::Lines(Vec::new()),
            part: 1,
            part_count: 1,
            lines: (0, 0, 0),
            has_before: false,
            too_large_to_diff: false,
            line_ends: None,
            has_secrets: false,
            summary: None,
            page_summary: None,
            dangerous_objects: HashSet::new(),
            options,
        }
    }

    /// Diffs two texts. JSON is normalized first, so that key order doesn't count as a change.
    fn with_diff(
        self,
        before: &str,
        after: &str,
        language: Language,
        changes: &PayloadChanges,
        find_secrets: impl Fn(&str, Language) -> Vec<Range<usize>>,
    ) -> Self {
        let laid_out = normalize_json_pair(before, after, language);
        let (old, new) = laid_out.as_ref().map_or((before, after), |(old, new)| (old, new));
        if old == new {
            return Self { body: RenderedPayloadBody::Same { formatting_differs: before != after }, ..self };
        }
        if exceeds_diff_limit(old) || exceeds_diff_limit(new) {
            return Self {
                too_large_to_diff: true,
                ..self.with_lines(new, language, &find_secrets(new, language), changes)
            };
        }
        let texts = compare(old, new, language, Some(Instant::now() + DIFF_TIMEOUT));
        let rendered = Self { line_ends: texts.line_ending_change(), ..self };
        if !texts.has_changes() {
            return Self { body: RenderedPayloadBody::Same { formatting_differs: true }, ..rendered };
        }
        rendered.with_rows(&Rows::Texts(texts), [find_secrets(old, language), find_secrets(new, language)], changes)
    }

    fn with_lines(
        mut self,
        text: &str,
        language: Language,
        secrets: &[Range<usize>],
        changes: &PayloadChanges,
    ) -> Self {
        self.has_secrets = !secrets.is_empty();
        let secrets: &[Range<usize>] = if self.options.reveal_secrets { &[] } else { secrets };
        // Progress output overwrites its line with `\r`. Show each state on its own line, so that no text is hidden.
        self.invisible_chars =
            self.invisible_chars.saturating_sub(text.matches('\r').count() - text.matches("\r\n").count());
        let text = text.strip_suffix('\n').unwrap_or(text);
        let lines = text.split('\n').flat_map(|line| line.strip_suffix('\r').unwrap_or(line).split('\r'));
        let lines: Vec<&str> = lines.collect();
        let parts = PartBoundaries::from_line_sizes(
            lines.iter().map(|line| LineSize::from_text(line)),
            self.options.max_rows(),
        );
        let target = self.options.line.map(|place| place.line - 1).filter(|line| *line < lines.len());
        let part = self.select_part(&parts, target);
        let rows = parts.rows(part, |line| piece_count(lines[line].len()));
        let (first, last) = (rows.first().map_or(0, |at| at.line), rows.last().map_or(0, |at| at.line));
        let blocks = block_scalar_flags(&lines, language, first..last + 1);
        let ends = row_fold_ends(&rows, &lines, language);
        let start = |line: usize| lines.get(line).map_or(0, |line| line.as_ptr().addr() - text.as_ptr().addr());
        let mut ink = TerminalStyle::default().apply_codes_in(&text[..start(first)]);
        let mut inked = first;
        let sections = changes.sections.iter().filter(|section| section.line.side != 'B');
        let headings: HashMap<usize, &String> = sections.map(|section| (section.line.number, &section.title)).collect();
        let draw = |(index, at): (usize, &RowPosition)| {
            let line = lines[at.line];
            while inked < at.line {
                ink = ink.apply_codes_in(lines[inked]);
                inked += 1;
            }
            let tokens = tokenize(language, line, blocks.get(at.line - first).copied().unwrap_or(false));
            let secrets = secrets_in_line(secrets, start(at.line), line);
            let annotations = LineAnnotations { tokens: &tokens, secrets: &secrets, ink, ..LineAnnotations::default() };
            let number = (at.piece == 0).then_some(at.line + 1);
            let preamble = changes.preamble.iter().find(|lines| Some(lines.start) == number);
            let preamble_end = preamble.map_or(0, |lines| rows.partition_point(|at| at.line + 1 < lines.end));
            RenderedLine {
                heading: number.and_then(|number| headings.get(&number)).map(|title| (*title).clone()),
                sign: changes.signs.get(&(at.line + 1)).copied(),
                is_preamble: preamble.is_some(),
                number,
                segments: styled_segments(line, piece_range(line, at.piece), annotations),
                fold_end: ends[index].max(preamble_end),
                is_target: target == Some(at.line) && at.piece == 0,
            }
        };
        let body = RenderedPayloadBody::Lines(rows.iter().enumerate().map(draw).collect());
        Self { body, part, part_count: parts.count(), lines: (first + 1, last + 1, lines.len()), ..self }
    }

    /// Fills the body with diff rows. `secrets` holds the ranges to mask in the old and the new text.
    fn with_rows(mut self, rows: &Rows<'_>, secrets: [Vec<Range<usize>>; 2], changes: &PayloadChanges) -> Self {
        self.has_secrets = secrets.iter().any(|secrets| !secrets.is_empty());
        let secrets = if self.options.reveal_secrets { [Vec::new(), Vec::new()] } else { secrets };
        let patch = matches!(rows, Rows::Patch(_));
        // In a patch, a line number refers to the patch itself. Otherwise it refers to the new text, unless it has the
        // `B` prefix.
        let target_line = self.options.line.map(|LineRef { side: of, line }| match (patch, of) {
            (true, _) => ('L', line),
            (false, 'B') => ('B', line),
            (false, _) => ('A', line),
        });
        let target = target_line
            .and_then(|anchor| (0..rows.count()).find(|at| rows.row(*at).sides().any(|side| side.anchor == anchor)));
        let mut displayed = diff_entries(rows, patch || self.options.show_all_lines);
        let left_out = |entry: &DiffEntry| matches!((entry, target), (DiffEntry::Gap { first, count }, Some(row)) if (*first..first + count).contains(&row));
        if displayed.iter().any(left_out) {
            self.options.show_all_lines = true;
            displayed = diff_entries(rows, true);
        }
        let row_of = |index: usize| match displayed[index] {
            DiffEntry::Row(row) | DiffEntry::Folded(row) => Some(row),
            DiffEntry::Gap { .. } => None,
        };
        let none = LineSize::from_text("");
        let weight = |index: usize| row_of(index).map_or(none, |row| LineSize::from_row(&rows.row(row)));
        let parts = PartBoundaries::from_line_sizes((0..displayed.len()).map(weight), self.options.max_rows());
        let entry = target.and_then(|target| (0..displayed.len()).find(|index| row_of(*index) == Some(target)));
        let part = self.select_part(&parts, entry);
        let mut renderer = DiffRowRenderer::new(&self.options, target_line, secrets);
        let mut groups: Vec<DiffRowGroup> = Vec::new();
        let at = parts.rows(part, |index| piece_count(weight(index).longest_side_bytes));
        let headings = row_headings(rows, &displayed, &changes.sections);
        for at in &at {
            let (folded, drawn) = match displayed[at.line] {
                DiffEntry::Gap { first, count } => (false, renderer.render_gap(rows, first, count)),
                DiffEntry::Row(row) => (false, renderer.render_piece(rows, row, at.piece)),
                DiffEntry::Folded(row) => (true, renderer.render_piece(rows, row, at.piece)),
            };
            let heading = headings.get(&at.line).filter(|_| at.piece == 0);
            match groups.last_mut().filter(|group| group.folded == folded && heading.is_none()) {
                Some(group) => group.rows.push(drawn),
                None => {
                    let heading = heading.map(|title| (*title).to_owned());
                    groups.push(DiffRowGroup { heading, folded, rows: vec![drawn] });
                }
            }
        }
        let lines = (at.first().map_or(0, |at| at.line + 1), at.last().map_or(0, |at| at.line + 1), displayed.len());
        Self { body: RenderedPayloadBody::Rows(groups), part, part_count: parts.count(), lines, ..self }
    }

    /// Returns the URL of a line of the summary, such as `A12`. For a line on this page, it's only a fragment, so that
    /// following it keeps a typed comment.
    pub fn link_to(&self, line: &str) -> String {
        let Ok(target) = line.parse::<LineRef>() else { return self.options.href() };
        let id = self.options.line_id(target.side, target.line);
        let has_id = |cell: &DiffCell| cell.id.as_ref() == Some(&id);
        let is_on_page = match &self.body {
            RenderedPayloadBody::Same { .. } => false,
            RenderedPayloadBody::Lines(lines) => {
                target.side == 'L'
                    && self.options.view == PayloadLayout::Changes
                    && lines.iter().any(|line| line.number == Some(target.line))
            }
            RenderedPayloadBody::Rows(groups) => {
                groups.iter().flat_map(|group| &group.rows).any(|row| row.has_cell(has_id))
            }
        };
        if is_on_page {
            return format!("#{id}");
        }
        let is_split = self.options.view == PayloadLayout::Split;
        let mut options =
            self.options.with_layout(if is_split { PayloadLayout::Split } else { PayloadLayout::Changes });
        options.line = Some(target);
        options.href()
    }

    /// Returns the part that contains `line` if given, or else the requested part.
    fn select_part(&self, parts: &PartBoundaries, line: Option<usize>) -> usize {
        let requested = self.options.part;
        line.map_or(requested, |line| parts.part_for_line(line)).clamp(1, parts.count())
    }
}

fn exceeds_diff_limit(text: &str) -> bool {
    text.bytes().filter(|byte| *byte == b'\n').count() > MAX_DIFF_LINES
}

/// Returns, for each line in `range`, whether it's inside a YAML block scalar. Empty for other languages.
fn block_scalar_flags(lines: &[&str], language: Language, range: Range<usize>) -> Vec<bool> {
    if language != Language::Yaml {
        return Vec::new();
    }
    let mut blocks = BlockScalarTracker::default();
    let flags = lines.iter().take(range.end).map(|line| blocks.advance(line));
    flags.skip(range.start).collect()
}

/// Returns, for each row, the index of the first later row that doesn't fold under it.
fn row_fold_ends(rows: &[RowPosition], lines: &[&str], language: Language) -> Vec<usize> {
    if !language.is_foldable() {
        return (1..=rows.len()).collect();
    }
    let depths = line_depths(rows.iter().map(|at| lines[at.line]), language == Language::Yaml);
    // Continuation pieces fold under the first piece of their line.
    let deeper = rows.iter().zip(depths).map(|(at, depth)| if at.piece > 0 { depth + 1 } else { depth });
    fold_ends(&deeper.collect::<Vec<_>>())
}
