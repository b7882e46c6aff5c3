//! Lists the changed settings of a file inside of a string, such as a ConfigMap's `app.yaml` or `app.properties`.

use super::super::model::{FieldChange, ObjectChange, PayloadLine, short_name};
use super::super::secrets::{self, LAST_APPLIED};
use super::super::tree::{Entry, MAX_NODES, Node};
use super::super::yaml;
use super::{Comparison, Context, Finding, Subject};
use governance::payloads::danger::Dangers;

impl Comparison<'_> {
    /// Returns `false` unless both values are files of settings, and some of those differ.
    pub(super) fn list_file(
        &mut self,
        old: Option<&Node<'_>>,
        new: Option<&Node<'_>>,
        context: Context<'_>,
        finding: Finding,
    ) -> bool {
        let (Some(old), Some(new)) = (old, new) else { return false };
        // In any other text, such as a list of users, what looks like a name can be a secret.
        let is_file = self.subject.kind.name() == "ConfigMap" || context.name.contains('.') || context.name == "values";
        if !is_file || self.is_in_string || self.path.ends_with(LAST_APPLIED) {
            return false;
        }
        let [Some(old_file), Some(new_file)] = [old, new].map(|node| parse_file(node, context.name)) else {
            return false;
        };
        let mut file = ObjectChange::new("", self.object.action, self.object.line);
        let subject = Subject { is_old_in_before: true, ..Subject::default() };
        let within = Context { may_hold_secrets: context.may_hold_secrets, ..Context::default() };
        let mut comparison = Comparison::new(&mut file, subject, true);
        comparison.compare(Some(&old_file), Some(&new_file), within);
        comparison.finish(Some(&old_file), Some(&new_file));
        let has_all_names = file.fields.iter().all(|field| field.name.is_some());
        if file.fields.is_empty() || !has_all_names || context.secret_list.is_some() {
            return false;
        }

        // The string's dangers stay as they were judged. Those that no setting explains go to each of them.
        let unexplained = finding.dangers.without(file.all_dangers());
        let adjust = |dangers: Dangers| dangers & finding.dangers | unexplained;
        for (dangers, count) in &file.field_counts {
            *self.object.field_counts.entry(adjust(*dangers)).or_default() += count;
        }
        for field in file.fields {
            let dangers = adjust(field.dangers);
            if self.has_room(dangers, field.rank) {
                let line = self.line_in_payload(field.line, old, new, context);
                let name = self.pending_name(context).with_inner(field.name.clone());
                let path = short_name(&format!("{}.{}", self.path, field.path));
                self.push(FieldChange { path, line, dangers, ..field }, name);
            }
        }
        true
    }

    /// Converts a line of the file, which has the side `B` if its setting is removed.
    fn line_in_payload(&self, line: PayloadLine, old: &Node<'_>, new: &Node<'_>, context: Context<'_>) -> PayloadLine {
        let is_removed = line.side == 'B' && self.subject.is_old_in_before;
        let (side, string) = if is_removed { ('B', old) } else { (self.object.line.side, new) };
        // A block starts below its key. In a diff or a plan, the old and the new lines are mixed.
        let has_own_lines = string.is_block && self.subject.is_old_in_before && !context.is_item;
        PayloadLine { side, number: if has_own_lines { string.line + line.number } else { string.line } }
    }
}

fn parse_file<'n>(string: &'n Node<'_>, key: &str) -> Option<Node<'n>> {
    let text = string.text().filter(|text| !string.is_secret && text.contains('\n'))?;
    let yaml::Documents { complete, error, .. } = yaml::parse(text);
    let mut file = match <[Node<'_>; 1]>::try_from(complete) {
        Ok([document]) if error.is_none() && document.has_children() => document,
        _ => parse_assignments(text)?,
    };
    secrets::mark(&mut file, key);
    Some(file)
}

/// Reads lines of `name = value`, with comments and `[sections]`. Returns `None` for any other line, and for a name
/// that appears twice.
fn parse_assignments(text: &str) -> Option<Node<'_>> {
    let mut top: Vec<Entry<'_>> = Vec::new();
    let mut sections: Vec<(&str, usize, Vec<Entry<'_>>)> = Vec::new();
    for (number, line) in (1..).zip(text.lines().map(str::trim)) {
        if number > MAX_NODES {
            return None;
        }
        if line.is_empty() || line.starts_with(['#', ';']) {
            continue;
        }
        if let Some(section) = line.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
            sections.push((section, number, Vec::new()));
            continue;
        }
        let (name, value) = line.split_once('=')?;
        let value = value.trim();
        // A line of Base64 ends in `=` too.
        if name.trim().contains(' ') || value == "=" || value.is_empty() && name.len() % 4 == 3 {
            return None;
        }
        let unquoted = value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        let entries = sections.last_mut().map_or(&mut top, |(.., entries)| entries);
        entries.push((name.trim().into(), Node::scalar(unquoted.unwrap_or(value).into(), true, 0..0, number)));
    }
    for (name, line, entries) in sections {
        top.push((name.into(), map_without_repeats(entries, line)?));
    }
    map_without_repeats(top, 1)
}

fn map_without_repeats(entries: Vec<Entry<'_>>, line: usize) -> Option<Node<'_>> {
    let map = Node::map(entries, line);
    let has_repeats = map.entries().windows(2).any(|pair| pair[0].0 == pair[1].0);
    (!has_repeats).then_some(map)
}
