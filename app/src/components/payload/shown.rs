//! Prepares one part of a payload for display. The result has a bounded size, however large the payload is.

use std::borrow::Cow;
use std::ops::Range;
use std::time::{Duration, Instant};

use governance::Payload;
use governance::difference::{Language, Rows, compare, laid_out, laid_out_alike, on_line, patch, secrets};
use governance::terminal::{Ink, uncoloured};

use super::drawer::Drawer;
use super::entries::{Entry, entries};
use super::folds::{depths, ends};
use super::parts::{At, Parts, Weight, piece, pieces};
use super::reading::{Place, Reading, View};
use super::segments::{Known, Segment, segments};
use super::syntax::{Blocks, tokens};
use crate::components::requests::visible::hidden;

/// One part of a payload or diff, ready to be turned into HTML.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shown {
    /// The options used. A layout that the payload doesn't support is replaced by the default.
    pub reading: Reading,
    pub media_type: String,
    /// The number of invisible characters in the whole payload.
    pub hidden: usize,
    /// The available layouts, with their labels. Empty if there is only one.
    pub views: Vec<(&'static str, View)>,
    pub body: Body,
    /// The one-based number of this part.
    pub part: usize,
    pub parts: usize,
    /// The first and last line of this part, and the total number of lines.
    pub lines: (usize, usize, usize),
    /// Whether there is an earlier text to compare with.
    pub before: bool,
    /// Whether the payload is shown without a diff, because it has too many lines.
    pub uncompared: bool,
    /// The predominant line ending before and after, if it changed.
    pub line_ends: Option<(&'static str, &'static str)>,
    /// Whether the payload contains secrets. They are masked unless the options reveal them.
    pub secrets: bool,
}

/// The content of one part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Body {
    /// The old and the new text have the same content.
    Same { layout: bool },
    /// A single text.
    Lines(Vec<Line>),
    /// A diff.
    Rows(Vec<Stretch>),
}

/// A line, or a piece of a long line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The one-based line number, or `None` for a continuation piece.
    pub number: Option<usize>,
    pub segments: Vec<Segment>,
    /// The index in this part of the first later line that doesn't fold under this line.
    pub end: usize,
    /// Whether the URL points to this line.
    pub looked_for: bool,
}

/// Consecutive diff rows that are either all folded or all visible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stretch {
    pub folded: bool,
    pub rows: Vec<Drawn>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Drawn {
    Same(Cell, Cell),
    Changed(Option<Cell>, Option<Cell>),
    /// A line of a patch that isn't content, such as a file or hunk header.
    Note(Cell),
    /// The number of omitted unchanged lines, and the URL that shows them.
    Gap(usize, String),
}

impl Drawn {
    /// Returns whether the URL points to a line in this row.
    pub fn looked_for(&self) -> bool {
        let is = |cell: &Cell| cell.looked_for;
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
pub struct Cell {
    /// The line number, or `None` for continuation pieces and notes.
    pub number: Option<usize>,
    /// The element id, or `None` for continuation pieces.
    pub id: Option<String>,
    pub segments: Vec<Segment>,
    /// Whether the URL points to this line.
    pub looked_for: bool,
}

/// Longer texts aren't diffed, because that would take too much memory.
const COMPARED_MOST: usize = 400_000;
/// The time to search for a minimal diff before accepting a larger one.
const PATIENCE: Duration = Duration::from_millis(300);

const CHANGES: [(&str, View); 2] =
    [(t!(payload.view_unified), View::Changes), (t!(payload.view_side_by_side), View::Split)];

impl Shown {
    /// Renders the part that `options` selects. Can take a few hundred milliseconds for a large payload.
    pub fn of(payload: &Payload, reading: Reading) -> Self {
        let (text, before) = texts(payload);
        let (text, before) = (without_mark(&text), before.as_deref().map(without_mark));
        let language = Language::of(payload.media_type());
        let laid_out = match payload {
            Payload::Text { .. } if language == Language::Json => laid_out(text, false),
            _ => None,
        };
        let laid_out = laid_out.filter(|laid_out| laid_out.trim_end() != text.trim_end());
        let strict = language != Language::Patch;
        // Strip ANSI colours, because a diff gets the viewer's own colours.
        let plain = uncoloured(text);
        let patch = match (&before, language) {
            (None, Language::Patch | Language::Text) if !many(text) => patch::parse(&plain, strict),
            _ => None,
        };
        let mut views = match (&before, &patch) {
            (None, None) => vec![(t!(payload.view_laid_out), View::Changes)],
            (Some(_), _) => [&CHANGES[..], &[(t!(payload.view_whole), View::Whole)]].concat(),
            (None, Some(_)) => [&CHANGES[..], &[(t!(payload.view_text), View::Whole)]].concat(),
        };
        if laid_out.is_some() {
            views.push((t!(payload.view_as_sent), View::Sent));
        }
        let mut reading = reading;
        if !views.iter().any(|(_, view)| *view == reading.view) {
            reading.view = View::Changes;
        }
        if views.len() == 1 {
            views.clear();
        }
        let empty = Self {
            hidden: hidden(text) + before.map_or(0, hidden),
            views,
            before: before.is_some(),
            ..Self::empty(payload.media_type(), reading)
        };
        let read_as = if patch.is_some() { Language::Patch } else { language };
        match (empty.reading.view, before, patch) {
            (View::Changes | View::Split, Some(before), _) => empty.comparing(before, text, language),
            (View::Changes | View::Split, None, Some(rows)) => {
                empty.with_rows(&Rows::Patch(rows), [Vec::new(), secrets(&plain, Language::Patch)])
            }
            (View::Sent, ..) => empty.with_lines(text, Language::Text, &secrets(text, read_as)),
            _ => {
                let text = laid_out.as_deref().unwrap_or(if read_as == Language::Patch { &plain } else { text });
                empty.with_lines(text, language, &secrets(text, read_as))
            }
        }
    }

    /// Renders the diff between two payloads.
    pub fn between(before: Option<&Payload>, after: Option<&Payload>, reading: Reading) -> Self {
        let media_type = after.or(before).map(Payload::media_type).unwrap_or_default();
        let (old, new) = (before.map(texts), after.map(texts));
        let old = old.as_ref().map_or("", |(text, _)| without_mark(text));
        let new = new.as_ref().map_or("", |(text, _)| without_mark(text));
        let mut reading = reading;
        if !CHANGES.iter().any(|(_, view)| *view == reading.view) {
            reading.view = View::Changes;
        }
        let empty = Self {
            hidden: hidden(old) + hidden(new),
            views: CHANGES.to_vec(),
            before: true,
            ..Self::empty(media_type, reading)
        };
        empty.comparing(old, new, Language::of(media_type))
    }

    fn empty(media_type: &str, reading: Reading) -> Self {
        Self {
            media_type: media_type.to_owned(),
            hidden: 0,
            views: Vec::new(),
            body: Body::Lines(Vec::new()),
            part: 1,
            parts: 1,
            lines: (0, 0, 0),
            before: false,
            uncompared: false,
            line_ends: None,
            secrets: false,
            reading,
        }
    }

    /// Diffs two texts. JSON is normalized first, so that key order doesn't count as a change.
    fn comparing(self, before: &str, after: &str, language: Language) -> Self {
        let laid_out = laid_out_alike(before, after, language);
        let (old, new) = laid_out.as_ref().map_or((before, after), |(old, new)| (old, new));
        if old == new {
            return Self { body: Body::Same { layout: before != after }, ..self };
        }
        if many(old) || many(new) {
            return Self { uncompared: true, ..self.with_lines(new, language, &secrets(new, language)) };
        }
        let texts = compare(old, new, language, Some(Instant::now() + PATIENCE));
        let shown = Self { line_ends: texts.ends(), ..self };
        if !texts.any_change() {
            return Self { body: Body::Same { layout: true }, ..shown };
        }
        shown.with_rows(&Rows::Texts(texts), [secrets(old, language), secrets(new, language)])
    }

    fn with_lines(mut self, text: &str, language: Language, secrets: &[Range<usize>]) -> Self {
        self.secrets = !secrets.is_empty();
        let secrets: &[Range<usize>] = if self.reading.secrets { &[] } else { secrets };
        // Progress output overwrites its line with `\r`. Show each state on its own line, so that no text is hidden.
        self.hidden = self.hidden.saturating_sub(text.matches('\r').count() - text.matches("\r\n").count());
        let text = text.strip_suffix('\n').unwrap_or(text);
        let lines = text.split('\n').flat_map(|line| line.strip_suffix('\r').unwrap_or(line).split('\r'));
        let lines: Vec<&str> = lines.collect();
        let parts = Parts::of(lines.iter().map(|line| Weight::of(line)));
        let looked_for = self.reading.line.map(|place| place.line - 1).filter(|line| *line < lines.len());
        let part = self.part(&parts, looked_for);
        let rows = parts.rows(part, |line| pieces(lines[line].len()));
        let (first, last) = (rows.first().map_or(0, |at| at.line), rows.last().map_or(0, |at| at.line));
        let blocks = blocks(&lines, language, first..last + 1);
        let ends = row_ends(&rows, &lines, language);
        let start = |line: usize| lines.get(line).map_or(0, |line| line.as_ptr().addr() - text.as_ptr().addr());
        let mut ink = Ink::default().through(&text[..start(first)]);
        let mut inked = first;
        let draw = |(index, at): (usize, &At)| {
            let line = lines[at.line];
            while inked < at.line {
                ink = ink.through(lines[inked]);
                inked += 1;
            }
            let tokens = tokens(language, line, blocks.get(at.line - first).copied().unwrap_or(false));
            let secrets = on_line(secrets, start(at.line), line);
            let known = Known { tokens: &tokens, secrets: &secrets, ink, ..Known::default() };
            Line {
                number: (at.piece == 0).then_some(at.line + 1),
                segments: segments(line, piece(line, at.piece), known),
                end: ends[index],
                looked_for: looked_for == Some(at.line) && at.piece == 0,
            }
        };
        let body = Body::Lines(rows.iter().enumerate().map(draw).collect());
        Self { body, part, parts: parts.count(), lines: (first + 1, last + 1, lines.len()), ..self }
    }

    /// Fills the body with diff rows. `secrets` holds the ranges to mask in the old and the new text.
    fn with_rows(mut self, rows: &Rows<'_>, secrets: [Vec<Range<usize>>; 2]) -> Self {
        self.secrets = secrets.iter().any(|secrets| !secrets.is_empty());
        let secrets = if self.reading.secrets { [Vec::new(), Vec::new()] } else { secrets };
        let patch = matches!(rows, Rows::Patch(_));
        // In a patch, a line number refers to the patch itself. Otherwise it refers to the new text, unless it has the
        // `B` prefix.
        let wanted = self.reading.line.map(|Place { of, line }| match (patch, of) {
            (true, _) => ('L', line),
            (false, 'B') => ('B', line),
            (false, _) => ('A', line),
        });
        let target = wanted
            .and_then(|anchor| (0..rows.count()).find(|at| rows.row(*at).sides().any(|side| side.anchor == anchor)));
        let mut shown = entries(rows, patch || self.reading.all);
        let left_out = |entry: &Entry| matches!((entry, target), (Entry::Gap { first, count }, Some(row)) if (*first..first + count).contains(&row));
        if shown.iter().any(left_out) {
            self.reading.all = true;
            shown = entries(rows, true);
        }
        let row_of = |index: usize| match shown[index] {
            Entry::Row(row) | Entry::Folded(row) => Some(row),
            Entry::Gap { .. } => None,
        };
        let none = Weight { longest: 0, all: 0 };
        let weight = |index: usize| row_of(index).map_or(none, |row| Weight::of_row(&rows.row(row)));
        let parts = Parts::of((0..shown.len()).map(weight));
        let entry = target.and_then(|target| (0..shown.len()).find(|index| row_of(*index) == Some(target)));
        let part = self.part(&parts, entry);
        let mut drawer = Drawer::new(&self.reading, wanted, secrets);
        let mut stretches: Vec<Stretch> = Vec::new();
        let at = parts.rows(part, |index| pieces(weight(index).longest));
        for at in &at {
            let (folded, drawn) = match shown[at.line] {
                Entry::Gap { first, count } => (false, drawer.gap(rows, first, count)),
                Entry::Row(row) => (false, drawer.draw(rows, row, at.piece)),
                Entry::Folded(row) => (true, drawer.draw(rows, row, at.piece)),
            };
            match stretches.last_mut().filter(|stretch| stretch.folded == folded) {
                Some(stretch) => stretch.rows.push(drawn),
                None => stretches.push(Stretch { folded, rows: vec![drawn] }),
            }
        }
        let lines = (at.first().map_or(0, |at| at.line + 1), at.last().map_or(0, |at| at.line + 1), shown.len());
        Self { body: Body::Rows(stretches), part, parts: parts.count(), lines, ..self }
    }

    /// Returns the part that contains `line` if given, or else the requested part.
    fn part(&self, parts: &Parts, line: Option<usize>) -> usize {
        let asked = self.reading.part;
        line.map_or(asked, |line| parts.holding(line)).clamp(1, parts.count())
    }
}

/// Returns the payload's text and its earlier text, if any.
fn texts(payload: &Payload) -> (Cow<'_, str>, Option<Cow<'_, str>>) {
    match payload {
        // Borrow the texts, because they can be large.
        Payload::Text { text, before, .. } => (text.into(), before.as_ref().map(Cow::from)),
        Payload::Json { .. } => (payload.text().into(), payload.before().map(Cow::from)),
    }
}

/// Removes the byte order mark that some editors put at the start of a file.
fn without_mark(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

fn many(text: &str) -> bool {
    text.bytes().filter(|byte| *byte == b'\n').count() > COMPARED_MOST
}

/// Returns, for each line in `range`, whether it's inside a YAML block scalar. Empty for other languages.
fn blocks(lines: &[&str], language: Language, range: Range<usize>) -> Vec<bool> {
    if language != Language::Yaml {
        return Vec::new();
    }
    let mut blocks = Blocks::default();
    let told = lines.iter().take(range.end).map(|line| blocks.next(line));
    told.skip(range.start).collect()
}

/// Returns, for each row, the index of the first later row that doesn't fold under it.
fn row_ends(rows: &[At], lines: &[&str], language: Language) -> Vec<usize> {
    if !language.folds() {
        return (1..=rows.len()).collect();
    }
    let depths = depths(rows.iter().map(|at| lines[at.line]), language == Language::Yaml);
    // Continuation pieces fold under the first piece of their line.
    let deeper = rows.iter().zip(depths).map(|(at, depth)| if at.piece > 0 { depth + 1 } else { depth });
    ends(&deeper.collect::<Vec<_>>())
}
