//! The line and column of every value in a file.
//!
//! `yaml_serde` reports a position only in an error, so it would parse the file again for each. Another parser finds
//! them all in one pass. It decides no value.

use super::path::{Path, PathSegment};
use super::read::strip_bom;
use super::tree::MERGE_KEY;
use crate::support::names;
use granit_parser::{Event, Parser, ScalarStyle};
use std::collections::BTreeMap;

/// A line and a column, counting from 1.
type Position = (usize, usize);

/// The part of a mapping entry to locate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EntryPart {
    Value,
    /// The key, after skipping this many earlier keys of the same name.
    Key(usize),
}

#[derive(Default)]
pub struct Positions {
    nodes: Vec<Node>,
    /// The root of each document, as an index into `nodes`.
    documents: Vec<usize>,
}

struct Node {
    position: Position,
    kind: NodeKind,
    /// Indexes into [`Positions::nodes`]. A mapping's keys and values alternate. An alias has the index of its anchor.
    children: Vec<usize>,
}

#[derive(PartialEq, Eq)]
enum NodeKind {
    Scalar(String),
    List,
    Map,
}

impl Positions {
    /// After a syntax error, the rest of the text has no positions.
    pub fn read(text: &str) -> Self {
        let mut positions = Self::default();
        let mut anchors = BTreeMap::new();
        // The lists and mappings that haven't ended, each with its anchor.
        let mut open: Vec<(usize, usize)> = Vec::new();
        for (event, span) in Parser::new_from_str(strip_bom(text)).map_while(Result::ok) {
            let parent = open.last().map(|(index, _)| *index);
            let mut position = (span.start.line(), span.start.col() + 1);
            let (kind, anchor) = match event {
                Event::Scalar { value, style, anchor_id, .. } => {
                    // A value that was left out stands right after its key.
                    if matches!(style, ScalarStyle::Plain { .. }) && span.is_empty() {
                        position = parent.and_then(|parent| positions.end_of_key(parent)).unwrap_or(position);
                    }
                    (NodeKind::Scalar(value.into_owned()), anchor_id)
                }
                Event::SequenceStart { anchor_id, .. } => (NodeKind::List, anchor_id),
                Event::MappingStart { anchor_id, .. } => (NodeKind::Map, anchor_id),
                Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                    // Only now, so that no value can contain itself.
                    anchors.extend(open.pop().map(|(index, anchor)| (anchor, index)));
                    continue;
                }
                Event::Alias { anchor_id, .. } => {
                    let Some(index) = anchors.get(&anchor_id) else { break };
                    positions.children_of(parent).push(*index);
                    continue;
                }
                _ => continue,
            };

            let index = positions.nodes.len();
            positions.children_of(parent).push(index);
            if matches!(kind, NodeKind::Scalar(_)) {
                anchors.insert(anchor, index);
            } else {
                open.push((index, anchor));
            }
            positions.nodes.push(Node { position, kind, children: Vec::new() });
        }
        positions
    }

    fn children_of(&mut self, parent: Option<usize>) -> &mut Vec<usize> {
        parent.map_or(&mut self.documents, |parent| &mut self.nodes[parent].children)
    }

    /// Returns the position after the colon of a mapping's last key.
    fn end_of_key(&self, parent: usize) -> Option<Position> {
        let Node { kind: NodeKind::Map, children, .. } = &self.nodes[parent] else { return None };
        let Node { kind: NodeKind::Scalar(key), position: (line, column), .. } = &self.nodes[*children.last()?] else {
            return None;
        };
        Some((*line, column + key.chars().count() + 1))
    }

    /// Returns where the value at `path` begins, or else its nearest container. Documents count from 1. If the value is
    /// a list that contains `item`, returns where that begins.
    pub(crate) fn locate(&self, document: usize, path: &Path, item: Option<&str>) -> Position {
        let Some(node) = self.find(document, path, EntryPart::Value) else { return (1, 1) };
        let is_item = |child: &&Node| match (&node.kind, &child.kind, item) {
            (NodeKind::List, NodeKind::Scalar(text), Some(item)) => names::same(text, item),
            _ => false,
        };
        node.children.iter().map(|child| &self.nodes[*child]).find(is_item).unwrap_or(node).position
    }

    pub(super) fn locate_part(&self, document: usize, path: &Path, part: EntryPart) -> Position {
        self.find(document, path, part).map_or((1, 1), |node| node.position)
    }

    fn find(&self, document: usize, path: &Path, part: EntryPart) -> Option<&Node> {
        let mut index = *self.documents.get(document.saturating_sub(1))?;
        let mut steps = path.segments().iter().peekable();
        while let Some(step) = steps.next() {
            let node = &self.nodes[index];
            let next = match (step, part) {
                (PathSegment::Index(item), _) if node.kind == NodeKind::List => node.children.get(*item).copied(),
                (PathSegment::Index(_), _) => None,
                (PathSegment::Key(key), EntryPart::Key(earlier)) if steps.peek().is_none() => {
                    self.entries(index, key).nth(earlier).map(|[key, _]| key)
                }
                (PathSegment::Key(key), _) => self.value(index, key),
            };
            let Some(next) = next else { break };
            index = next;
        }
        Some(&self.nodes[index])
    }

    /// Returns a mapping's own value for a key, or else the first that its merge keys bring in.
    fn value(&self, map: usize, key: &str) -> Option<usize> {
        let own = self.entries(map, key).next().map(|[_, value]| value);
        own.or_else(|| {
            self.entries(map, MERGE_KEY).find_map(|[_, merged]| match &self.nodes[merged] {
                Node { kind: NodeKind::List, children, .. } => children.iter().find_map(|one| self.value(*one, key)),
                _ => self.value(merged, key),
            })
        })
    }

    /// Returns the key and the value of each entry with this name.
    fn entries(&self, map: usize, name: &str) -> impl Iterator<Item = [usize; 2]> {
        let node = &self.nodes[map];
        let entries = if node.kind == NodeKind::Map { node.children.as_chunks().0 } else { &[] };
        entries
            .iter()
            .copied()
            .filter(move |[key, _]| matches!(&self.nodes[*key].kind, NodeKind::Scalar(text) if text == name))
    }
}
