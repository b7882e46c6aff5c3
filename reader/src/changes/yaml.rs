//! Parses YAML and JSON into trees, whole or as the fragment that a diff shows.

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};

use granit_parser::{ErrorKind, Event, Parser, ScalarStyle, Span};

use super::tree::{Entry, MAX_DEPTH, MAX_NODES, Node, Value};

/// Limits what anchors and aliases copy, counted in values and in 16 bytes of text.
const MAX_ALIAS_WEIGHT: usize = 100_000;

/// Each document takes about a kilobyte to compare, however short it is.
const MAX_DOCUMENTS: usize = 50_000;

/// The start of a key that stands for parents outside of a fragment.
pub(super) const UNKNOWN_PARENT: char = '\0';

#[derive(Default)]
pub(super) struct Documents<'a> {
    pub complete: Vec<Node<'a>>,
    /// The readable start of each document with an error. Only searched for secrets.
    pub broken: Vec<Node<'a>>,
    /// The line and the reason of the first error.
    pub error: Option<(usize, &'static str)>,
}

/// Parses all documents. Skips empty ones, and continues after one with an error.
pub(super) fn parse(text: &str) -> Documents<'_> {
    parse_at(text, 0, 0)
}

/// Parses a string that holds documents itself, such as an IAM policy in a plan. Returns nothing for other text.
pub(super) fn parse_embedded(text: &str) -> Vec<Node<'_>> {
    if !text.trim_start().starts_with(['{', '[']) && !text.contains('\n') {
        return Vec::new();
    }
    parse(text).complete.into_iter().filter(|node| node.text().is_none()).collect()
}

/// Parses lines that start in the middle of a document. Each time the indentation drops below that of the first line,
/// a new block begins. These blocks are put into the first document, under keys that start with [`UNKNOWN_PARENT`].
pub(super) fn parse_fragment(text: &str) -> Documents<'_> {
    let mut starts: Vec<(usize, usize, usize)> = Vec::new();
    let mut offset = 0;
    for (index, line) in text.split_inclusive('\n').enumerate() {
        let content = line.trim_start_matches(' ');
        // A list can have the same indentation as its key, but is deeper.
        let is_item = content.starts_with("- ") || content.trim_end() == "-";
        let level = 2 * (line.len() - content.len()) + usize::from(is_item);
        let is_blank = content.trim().is_empty() || content.starts_with('#');
        if !is_blank && starts.last().is_none_or(|(.., last)| level < *last) {
            starts.push((offset, index, level));
        }
        offset += line.len();
    }
    let (mut all, mut head) = (Documents::default(), Vec::new());
    for (index, (start, line, level)) in starts.iter().copied().enumerate() {
        let block = &text[start..starts.get(index + 1).map_or(text.len(), |(end, ..)| *end)];
        let Documents { complete, broken, error } = parse_at(block, start, line);
        all.broken.extend(broken);
        all.error = all.error.or(error);
        let mut documents = complete.into_iter();
        match (!block.starts_with("---")).then(|| documents.next()).flatten() {
            Some(Node { value: Value::Map(entries), .. }) if level == 0 => head.extend(entries),
            Some(node) => head.push((format!("{UNKNOWN_PARENT}{level}").into(), node)),
            None => {}
        }
        all.complete.extend(documents);
    }
    if let Some(line) = head.iter().map(|(_, node)| node.line).min() {
        all.complete.insert(0, Node::map(head, line));
    }
    all
}

fn parse_at(text: &str, offset: usize, lines_above: usize) -> Documents<'_> {
    let alias_budget = MAX_ALIAS_WEIGHT.min(2 * text.len());
    let mut builder = TreeBuilder { offset, lines_above, alias_budget, ..TreeBuilder::default() };
    let mut parser = Parser::new_from_str(text);
    while let Some(next) = parser.next_event() {
        let (line, reason) = match next {
            Ok((event, span)) => match builder.add_event(event, span) {
                Ok(()) => continue,
                Err(reason) => (span.start.line(), reason),
            },
            Err(error) if matches!(error.kind(), ErrorKind::RecursionLimitExceeded) => {
                (error.marker().line(), t!(reader.too_deep))
            }
            Err(error) => (error.marker().line(), t!(reader.invalid_syntax)),
        };
        builder.abandon_document(lines_above + line, reason);
        if reason != t!(reader.invalid_syntax) || !matches!(parser.proceed_next_document(), Ok(true)) {
            break;
        }
    }
    builder.documents
}

#[derive(Default)]
struct TreeBuilder<'a> {
    documents: Documents<'a>,
    open: Vec<OpenCollection<'a>>,
    /// The value, weight and depth of each anchor.
    anchors: HashMap<usize, (Node<'a>, usize, usize)>,
    alias_budget: usize,
    node_count: usize,
    offset: usize,
    lines_above: usize,
}

struct OpenCollection<'a> {
    is_map: bool,
    /// The items of a list have empty keys.
    entries: Vec<Entry<'a>>,
    /// The key whose value comes next, and its line.
    key: Option<(Cow<'a, str>, usize)>,
    anchor: usize,
    line: usize,
}

impl<'a> TreeBuilder<'a> {
    fn add_event(&mut self, event: Event<'a>, span: Span) -> Result<(), &'static str> {
        let line = self.lines_above + span.start.line();
        match event {
            Event::DocumentStart { .. }
                if self.documents.complete.len() + self.documents.broken.len() >= MAX_DOCUMENTS =>
            {
                Err(t!(reader.too_many_values))
            }
            Event::Scalar { value, style, anchor_id, tag, .. } => {
                let bytes = span.byte_range().unwrap_or_default();
                let bytes = self.offset + bytes.start..self.offset + bytes.end;
                let mut node = Node::scalar(value, !matches!(style, ScalarStyle::Plain { .. }), bytes, line);
                node.is_block = matches!(style, ScalarStyle::Literal { .. });
                let node = match tag {
                    Some(tag) => node.salted(tag.suffix()),
                    None => node,
                };
                self.add_node(node, anchor_id)
            }
            Event::Alias { anchor_id, .. } => {
                let (node, weight, depth) = self.anchors.get(&anchor_id).ok_or(t!(reader.too_many_aliases))?;
                self.alias_budget = self.alias_budget.checked_sub(*weight).ok_or(t!(reader.too_many_aliases))?;
                if self.open.len() + depth > MAX_DEPTH {
                    return Err(t!(reader.too_deep));
                }
                self.add_node(node.clone(), 0)
            }
            Event::SequenceStart { anchor_id, .. } => self.open(false, anchor_id, line),
            Event::MappingStart { anchor_id, .. } => self.open(true, anchor_id, line),
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                self.close().map_or(Ok(()), |(node, anchor)| self.add_node(node, anchor))
            }
            _ => Ok(()),
        }
    }

    fn open(&mut self, is_map: bool, anchor: usize, line: usize) -> Result<(), &'static str> {
        if self.open.len() >= MAX_DEPTH {
            return Err(t!(reader.too_deep));
        }
        self.open.push(OpenCollection { is_map, entries: Vec::new(), key: None, anchor, line });
        Ok(())
    }

    /// Closes the innermost collection, and returns it with its anchor.
    fn close(&mut self) -> Option<(Node<'a>, usize)> {
        let OpenCollection { is_map, mut entries, anchor, line, .. } = self.open.pop()?;
        if !is_map {
            return Some((Node::list(entries.into_iter().map(|(_, item)| item).collect(), line), anchor));
        }
        apply_merge_keys(&mut entries);
        entries.shrink_to_fit();
        let node = Node::map(entries, line);
        // Programs disagree on which value of a repeated key counts.
        let repeated =
            node.entries().windows(2).find(|pair| pair[0].0 == pair[1].0 && pair[0].1.hash != pair[1].1.hash);
        let error = repeated.map(|pair| (pair[1].1.line, t!(reader.repeated_key)));
        self.documents.error = self.documents.error.or(error);
        Some((node, anchor))
    }

    fn add_node(&mut self, node: Node<'a>, anchor: usize) -> Result<(), &'static str> {
        if anchor > 0 && self.alias_budget > 0 {
            let (weight, depth) = weight_and_depth(&node);
            self.alias_budget = self.alias_budget.saturating_sub(weight);
            if self.alias_budget > 0 {
                self.anchors.insert(anchor, (node.clone(), weight, depth));
            }
        }
        match self.open.last_mut() {
            None if node.is_null() => {}
            None => self.documents.complete.push(node),
            Some(list) if !list.is_map => list.entries.push((Cow::Borrowed(""), node)),
            Some(map) => match (map.key.take(), node) {
                (Some((key, line)), node) => map.entries.push((key, Node { line, ..node })),
                (None, Node { value: Value::Scalar { text, .. }, line, .. }) => {
                    map.key = Some((text, line));
                    return Ok(());
                }
                (None, _) => return Err(t!(reader.invalid_syntax)),
            },
        }
        self.node_count += 1;
        if self.node_count > MAX_NODES { Err(t!(reader.too_many_values)) } else { Ok(()) }
    }

    fn abandon_document(&mut self, line: usize, reason: &'static str) {
        self.documents.error.get_or_insert((line, reason));
        while let Some((node, _)) = self.close() {
            match self.open.last_mut() {
                Some(parent) => parent.entries.push((parent.key.take().map(|(key, _)| key).unwrap_or_default(), node)),
                None => self.documents.broken.push(node),
            }
        }
    }
}

/// Replaces each `<<` by the entries of its maps, except for keys that are already set.
fn apply_merge_keys(entries: &mut Vec<Entry<'_>>) {
    let merged: Vec<_> = entries.extract_if(.., |(key, node)| key == "<<" && node.text().is_none()).collect();
    if merged.is_empty() {
        return;
    }
    let mut keys: HashSet<_> = entries.iter().map(|(key, _)| key.clone()).collect();
    for (_, node) in merged {
        let maps = if let Value::List(items) = node.value { items } else { vec![node] };
        for map in maps {
            if let Value::Map(inherited) = map.value {
                entries.extend(inherited.into_iter().filter(|(key, _)| keys.insert(key.clone())));
            }
        }
    }
}

fn weight_and_depth(node: &Node<'_>) -> (usize, usize) {
    let keys: usize = node.entries().iter().map(|(key, _)| key.len()).sum();
    let own = 1 + (keys + node.text().map_or(0, str::len)) / 16;
    let children = node.items().iter().chain(node.entries().iter().map(|(_, child)| child)).map(weight_and_depth);
    children.fold((own, 0), |(weight, depth), child| (weight + child.0, depth.max(child.1 + 1)))
}
