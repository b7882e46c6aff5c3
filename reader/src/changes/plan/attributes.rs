//! Turns the signed lines of a resource in a text plan into its old and its new tree.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::Peekable;
use std::ops::Range;

use super::super::model::{PayloadChanges, PlanSign, short_name};
use super::super::secrets::{mark_all, within};
use super::super::tree::{Entry, MAX_DEPTH, MAX_NODES, Node, SENSITIVE, Value};
use governance::payloads::payload::quoted_string_end;

/// A line without its trailing whitespace.
#[derive(Clone, Copy)]
pub(super) struct Line<'a> {
    pub text: &'a str,
    pub number: usize,
    start: usize,
}

impl<'a> Line<'a> {
    pub fn split(text: &'a str) -> impl Iterator<Item = Self> {
        (1..).zip(text.split_inclusive('\n')).scan(0, |end, (number, whole)| {
            let start = std::mem::replace(end, *end + whole.len());
            Some(Self { text: whole.trim_end(), number, start })
        })
    }

    /// Returns the line without its prefix. `part` must be a slice of it.
    pub fn part(self, part: &'a str) -> Self {
        Self { text: part, start: self.span_of(part).start, ..self }
    }

    pub fn plan_sign(self) -> Option<(usize, PlanSign)> {
        let sign = match split_sign(self.text.trim_start()).0 {
            "+" | "./+" | "+/." => PlanSign::Add,
            "~" => PlanSign::Change,
            "-" | "-/+" | "+/-" => PlanSign::Remove,
            _ => return None,
        };
        Some((self.number, sign))
    }

    /// Returns the range in the whole text of `part`, which must be a slice of this line.
    fn span_of(self, part: &str) -> Range<usize> {
        let start = self.start + (part.as_ptr().addr() - self.text.as_ptr().addr());
        start..start + part.len()
    }
}

/// Splits "~ size = 1 -> 2" into its sign, which can be empty, and the rest.
pub(super) fn split_sign(text: &str) -> (&str, &str) {
    match text.split_once(' ') {
        Some((sign @ ("+" | "-" | "~" | "-/+" | "+/-" | "<=" | "." | "./+" | "+/."), rest)) => {
            (sign, rest.trim_start())
        }
        _ => (&text[..0], text),
    }
}

pub(super) struct Attributes<'a> {
    pub old: Node<'a>,
    pub new: Node<'a>,
    pub forced_by: Vec<String>,
}

/// A map, list, nested block or `jsonencode(…)` whose end hasn't been read yet.
#[derive(Default)]
struct OpenValue<'a> {
    key: Cow<'a, str>,
    sign: &'a str,
    /// The opening bracket.
    bracket: char,
    is_block: bool,
    /// Whether the plan leaves out the content, because a part of it is sensitive.
    is_hidden: bool,
    line: usize,
    /// The old and the new children.
    entries: [Vec<Entry<'a>>; 2],
    /// The old and the new nested blocks. Blocks with the same name form a list, as in a JSON plan.
    blocks: [BTreeMap<Cow<'a, str>, Vec<Node<'a>>>; 2],
}

impl<'a> OpenValue<'a> {
    fn add(&mut self, key: Cow<'a, str>, sign: &str, is_block: bool, values: [Option<Node<'a>>; 2]) {
        for (side, value) in values.into_iter().enumerate() {
            match value.filter(|_| sign != ["+", "-"][side]) {
                Some(value) if is_block => self.blocks[side].entry(key.clone()).or_default().push(value),
                Some(value) => self.entries[side].push((key.clone(), value)),
                None => {}
            }
        }
    }

    fn take_trees(&mut self) -> [Node<'a>; 2] {
        [0, 1].map(|side| {
            let mut entries = std::mem::take(&mut self.entries[side]);
            let blocks = std::mem::take(&mut self.blocks[side]);
            entries.extend(blocks.into_iter().map(|(key, items)| (key, Node::list(items, self.line))));
            match self.bracket {
                '(' if entries.len() == 1 => entries.remove(0).1,
                '(' | '[' => Node::list(entries.into_iter().map(|(_, item)| item).collect(), self.line),
                _ => Node::map(entries, self.line),
            }
        })
    }
}

/// Reads attributes up to the bracket that closes the resource at `opened_at`. Without a resource, as for outputs, reads
/// up to the next line that isn't indented.
pub(super) fn read_attributes<'a>(
    lines: &mut Peekable<impl Iterator<Item = Line<'a>>>,
    opened_at: Option<usize>,
    changes: &mut PayloadChanges,
) -> Attributes<'a> {
    let mut root = OpenValue { bracket: '{', line: opened_at.unwrap_or(1), ..OpenValue::default() };
    let (mut open, mut forced_by, mut sensitive_keys) = (Vec::<OpenValue<'a>>::new(), Vec::new(), BTreeSet::new());
    let mut is_closed = opened_at.is_none();
    let is_inside = |line: &Line<'_>| {
        line.text.is_empty() || line.text == "}" || line.text.starts_with("  ") && !line.text.starts_with("  # ")
    };
    let mut count = 0;
    while let Some(line) = lines.next_if(is_inside) {
        let (sign, rest) = split_sign(line.text.trim_start());
        let forces = rest.strip_suffix(" # forces replacement");
        let rest = forces.unwrap_or(rest);
        let rest = rest.strip_suffix(" # whitespace changes").unwrap_or(rest).trim_end_matches(',');
        if rest.starts_with("# At least one attribute in this block is") {
            open.last_mut().into_iter().for_each(|block| block.is_hidden = true);
        }
        if rest.is_empty() || rest.starts_with('#') {
            continue;
        }
        count += 1;
        if count > MAX_NODES / 2 || open.len() >= MAX_DEPTH / 2 {
            break;
        }
        changes.signs.extend(line.plan_sign());
        let (key, sign, is_block, values) = if rest.starts_with(['}', ']', ')']) {
            let Some(mut closed) = open.pop() else {
                is_closed = true;
                break;
            };
            let [old, new] = match closed.is_hidden && closed.sign == "~" {
                true => {
                    let hidden = Node::scalar(format!("{SENSITIVE} value)").into(), false, 0..0, closed.line);
                    [hidden.clone(), hidden.salted("changed")]
                }
                false => closed.take_trees(),
            };
            let new = rest.split_once(" -> ").map_or(new, |(_, value)| scalar(line, value));
            (closed.key, closed.sign, closed.is_block, [Some(old), Some(new)])
        } else {
            let (key, value) = split_key(rest);
            let is_block = key.is_none() && value.len() > 1 && value.ends_with(" {");
            let key =
                key.unwrap_or_else(|| if is_block { value.split(' ').next().unwrap_or_default() } else { "" }.into());
            // A value can also change its type, as in `"a" -> {`.
            let bracket = value.chars().next_back().filter(|last| matches!(last, '{' | '[' | '('));
            if let Some(bracket) = bracket {
                forced_by.extend(forces.map(|_| forcing_key(&key, &open)));
                open.push(OpenValue { key, sign, bracket, is_block, line: line.number, ..OpenValue::default() });
                continue;
            }
            let values = if value.starts_with("<<-") {
                read_heredoc(
                    lines,
                    line.text.len() - split_sign(line.text.trim_start()).1.len(),
                    line,
                    &key,
                    sign,
                    changes,
                )
            } else {
                read_scalars(line, value, sign)
            };
            sensitive_keys.extend(values.iter().flatten().any(|value| value.is_secret).then(|| key.clone()));
            (key, sign, false, values)
        };
        forced_by.extend(forces.map(|_| forcing_key(&key, &open)));
        open.last_mut().unwrap_or(&mut root).add(key, sign, is_block, values);
    }
    if !is_closed || !open.is_empty() {
        changes.add_note(t!(reader.unreadable, line = root.line, reason = t!(reader.unclosed_resource)));
    }
    // A resource can repeat a sensitive value in another attribute, where the plan prints it. `terraform_data` copies
    // its input to its output.
    if sensitive_keys.contains("input") {
        sensitive_keys.insert("output".into());
    }
    let [mut old, mut new] = root.take_trees();
    for tree in [&mut old, &mut new] {
        tree.for_each_mut(&mut |node| {
            if let Value::Map(entries) = &mut node.value {
                entries
                    .iter_mut()
                    .filter(|(key, _)| sensitive_keys.contains(key))
                    .for_each(|(_, value)| mark_all(value));
            }
        });
    }
    Attributes { old, new, forced_by }
}

/// Returns `key`, or the nearest key above if it's empty.
fn forcing_key(key: &str, open: &[OpenValue<'_>]) -> String {
    let keys = open.iter().map(|value| &*value.key).chain([key]);
    short_name(keys.rev().find(|key| !key.is_empty()).unwrap_or_default())
}

/// Splits `name = value`. An item of a list has no key.
fn split_key(text: &str) -> (Option<Cow<'_, str>>, &str) {
    let end = if text.starts_with('"') { quoted_string_end(text, 0) } else { text.find(' ').unwrap_or(text.len()) };
    match text[end..].trim_start().strip_prefix("= ") {
        Some(value) => (Some(unquote(&text[..end])), value),
        None => (None, text),
    }
}

fn unquote(text: &str) -> Cow<'_, str> {
    match text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) {
        Some(inner) if inner.contains('\\') => serde_json::from_str::<String>(text).map_or(inner.into(), Cow::Owned),
        inner => inner.unwrap_or(text).into(),
    }
}

fn scalar<'a>(line: Line<'a>, text: &'a str) -> Node<'a> {
    match text {
        "[]" => Node::list(Vec::new(), line.number),
        "{}" => Node::map(Vec::new(), line.number),
        _ => {
            let is_secret = text.starts_with(SENSITIVE);
            Node { is_secret, ..Node::scalar(unquote(text), text.starts_with('"'), line.span_of(text), line.number) }
        }
    }
}

/// Reads `1 -> 2`, or a single value.
fn read_scalars<'a>(line: Line<'a>, text: &'a str, sign: &str) -> [Option<Node<'a>>; 2] {
    let end = if text.starts_with('"') { quoted_string_end(text, 0) } else { text.find(" -> ").unwrap_or(text.len()) };
    let old = scalar(line, &text[..end]);
    let new = match text[end..].strip_prefix(" -> ") {
        Some(new) => scalar(line, new),
        // A sensitive value has the same placeholder before and after.
        None if sign == "~" => old.clone().salted("changed"),
        None => old.clone(),
    };
    [Some(old), Some(new)]
}

/// Reads the lines of a multi-line string whose key starts at `column`. In a changed string, the signs are two columns
/// to the right of the key. Whatever is further right is text, even if it looks like a sign or like `EOT`.
fn read_heredoc<'a>(
    lines: &mut Peekable<impl Iterator<Item = Line<'a>>>,
    column: usize,
    first: Line<'a>,
    key: &str,
    sign: &str,
    changes: &mut PayloadChanges,
) -> [Option<Node<'a>>; 2] {
    let (mut texts, mut span) = ([String::new(), String::new()], None::<Range<usize>>);
    // For each line of each side, its offsets in that side and in the plan.
    let mut offsets: [Vec<(usize, usize)>; 2] = Default::default();
    let is_text = |line: &Line<'_>| line.text.is_empty() || line.text.len() - line.text.trim_start().len() > column;
    while let Some(line) = lines.next_if(is_text) {
        let line_sign = line.text.get(column + 2..column + 3).filter(|_| sign == "~").unwrap_or(sign);
        let content = line.text.get(column + 4..).unwrap_or_default();
        for side in (0..2).filter(|side| line_sign != ["+", "-"][*side]) {
            offsets[side].push((texts[side].len(), line.start + column + 4));
            texts[side].extend([content, "\n"]);
        }
        let plan_sign =
            [("+", PlanSign::Add), ("-", PlanSign::Remove)].into_iter().find(|(text, _)| *text == line_sign);
        changes.signs.extend(plan_sign.map(|(_, plan_sign)| (line.number, plan_sign)));
        span = Some(span.map_or(line.start, |span| span.start)..line.start + line.text.len());
    }
    let end = lines.next_if(|line| line.text.trim_start().starts_with("EOT"));
    for (text, offsets) in texts.iter().zip(&offsets) {
        for range in within(text, key) {
            let (in_text, in_plan) =
                offsets[offsets.partition_point(|(start, _)| *start <= range.start).saturating_sub(1)];
            changes.secrets.push(range.start - in_text + in_plan..range.end - in_text + in_plan);
        }
    }
    let scalar_of = |text: String| Node::scalar(text.into(), true, span.clone().unwrap_or_default(), first.number);
    let [old, new] = texts.map(|text| Node { is_heredoc: true, ..scalar_of(text) });
    let replaced = end.and_then(|line| Some(scalar(line, line.text.split_once(" -> ")?.1.trim_end_matches(','))));
    [Some(old), Some(replaced.unwrap_or(new))]
}
