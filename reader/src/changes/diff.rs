//! Reads unified diffs, `kubectl diff`, `helm diff` and `argocd app diff`. The old and the new lines of each hunk are parsed as fragments
//! of their file.

use std::ops::Range;

use super::super::compare::{DiffLine, Row};
use super::super::patch;
use super::dangers::ObjectKind;
use super::documents::{
    compare_documents, looks_like_document, mark_secrets, note_certainty, object_name, parse_variables,
};
use super::fields::{Certainty, Subject, compare_fields};
use super::hooks::is_test_hook;
use super::model::{ChangeAction, ObjectChange, PayloadChanges, short_name};
use super::tree::Value;
use super::yaml::{self, Documents};
use super::{recreation, secrets, sql};
use governance::payloads::change_summary::PayloadFormat;
use governance::payloads::change_summary::advice::{self, with_advice};
use governance::payloads::danger::{Danger, Dangers};

/// Longer diffs aren't read, because each line takes about 200 bytes of memory.
const MAX_LINES: usize = 400_000;

/// The starts of lines that diff tools print between hunks, and that describe no change.
const METADATA: &[&str] = &[
    "index ",
    "old mode ",
    "new mode ",
    "similarity index ",
    "dissimilarity index ",
    "copy from ",
    "copy to ",
    "\\ ",
    "Comparing release=",
    "********",
    "\tRelease was not present",
    "Index: ",
];

/// Reads a diff. Returns `false` if the text isn't one. See [`patch::parse`] for `strict`.
pub(super) fn read(text: &str, strict: bool, changes: &mut PayloadChanges) -> bool {
    let is_too_long = text.bytes().filter(|byte| *byte == b'\n').count() > MAX_LINES;
    let Some(rows) = (!is_too_long).then(|| patch::parse(text, strict)).flatten() else { return false };
    changes.format = PayloadFormat::Diff;
    let mut file = File::default();
    for row in rows {
        match row {
            Row::Same(old, new) => file.add_lines(Some(old), Some(new), false),
            Row::Changed(old, new) => file.add_lines(old, new, true),
            Row::Note(note) => {
                let (text, line) = (note.text.trim_end(), note.anchor.1);
                let starts_file = text.starts_with("diff ") || text.starts_with("--- ") && !file.hunks.is_empty();
                if starts_file && !file.is_argocd || helm_heading(text).is_some() || argocd_heading(text).is_some() {
                    std::mem::replace(&mut file, File { line, ..File::default() }).read(changes);
                }
                if !file.read_header(text, line) {
                    file.has_other_lines = true;
                    changes.add_note(t!(reader.not_in_diff, line));
                }
            }
        }
    }
    file.read(changes);
    true
}

/// A file of a diff, or an object of `helm diff`.
#[derive(Default)]
struct File<'a> {
    /// The first line of the header.
    line: usize,
    old_path: Option<&'a str>,
    path: &'a str,
    /// The kind and the full name, if the header names a Kubernetes object.
    object: Option<(&'a str, String)>,
    /// `None` for an update.
    action: Option<ChangeAction>,
    /// The action if the last hunk is the whole file. A diff without context can look the same for the first line.
    action_of_hunk: Option<ChangeAction>,
    /// Whether the paths are those of Git, which marks new and deleted files with `/dev/null`.
    is_git: bool,
    is_renamed: bool,
    is_helm: bool,
    is_argocd: bool,
    has_other_lines: bool,
    /// Whether the lines name the Helm releases that own the object, and aren't YAML.
    is_ownership: bool,
    hunks: Vec<Hunk>,
}

#[derive(Default)]
struct Hunk {
    sides: [Side; 2],
    changed_lines: usize,
    starts_file: bool,
    /// The numbers of unchanged lines before the first change and after the last.
    context: [usize; 2],
}

impl Hunk {
    /// Whether the hunk also reaches the end of its file. It's cut after three lines, unless the diff has more context.
    fn is_whole_file(&self) -> bool {
        let [before, after] = self.context;
        self.starts_file && (after < before || after > 3)
    }
}

/// The old or the new text of a hunk.
#[derive(Default)]
struct Side {
    text: String,
    /// For each line, its offset in `text`, and its offset and number in the diff.
    lines: Vec<(usize, usize, usize)>,
}

impl Side {
    fn line_in_diff(&self, line: usize) -> usize {
        self.lines.get(line.saturating_sub(1)).or(self.lines.last()).map_or(1, |(.., number)| *number)
    }

    /// Converts a range within one line.
    fn range_in_diff(&self, range: Range<usize>) -> Range<usize> {
        let index = self.lines.partition_point(|(start, ..)| *start <= range.start).saturating_sub(1);
        let shift = self.lines.get(index).map_or(0, |(start, start_in_diff, _)| start_in_diff - start);
        range.start + shift..range.end + shift
    }
}

impl<'a> File<'a> {
    /// Returns `false` for a line that isn't known from any diff tool.
    fn read_header(&mut self, text: &'a str, line: usize) -> bool {
        let path = |prefix: &str| text.strip_prefix(prefix).map(|rest| rest.split('\t').next().unwrap_or_default());
        if let Some((identity, verb)) = helm_heading(text) {
            (self.object, self.is_helm) = (Some((identity.0, object_name(identity))), true);
            self.is_ownership = verb == "changed ownership";
            self.action = match verb {
                "has been added" => Some(ChangeAction::Create),
                "has been removed" => Some(ChangeAction::Destroy),
                _ => None,
            };
        } else if let Some(identity) = argocd_heading(text) {
            (self.object, self.is_argocd) = (Some((identity.0, object_name(identity))), true);
        } else if self.is_argocd && (text.starts_with("--- ") || text.starts_with("+++ ")) {
            // These name temporary files.
        } else if let Some(path) = path("--- ").or(path("rename from ")) {
            self.old_path = Some(path.strip_prefix("a/").unwrap_or(path));
            self.is_git = path.starts_with("a/");
            self.action = self.action.or((path == "/dev/null").then_some(ChangeAction::Create));
            self.line = if self.line == 0 { line } else { self.line };
        } else if let Some(path) = path("+++ ").or(path("rename to ")) {
            let path = path.strip_prefix("b/").unwrap_or(path);
            self.path = self.old_path.filter(|_| path == "/dev/null").unwrap_or(path);
            self.action = self.action.or((path == "/dev/null").then_some(ChangeAction::Destroy));
            self.is_renamed |= text.starts_with("rename");
            self.object = kubectl_identity(path).map(|identity| (identity.0, object_name(identity)));
        } else if text.starts_with("@@ -")
            || text == "..."
            || text.starts_with(|c: char| c.is_ascii_digit()) && patch::is_change_command(text)
        {
            let starts_at_one = |range: &str| matches!(range.split(',').next(), Some("-1" | "+1"));
            let starts_file = text.starts_with("@@ ") && text.split(' ').skip(1).take(2).all(starts_at_one);
            self.hunks.push(Hunk { starts_file, ..Hunk::default() });
            if text.starts_with("@@ -0,0 ") {
                self.action_of_hunk = Some(ChangeAction::Create);
            } else if text.starts_with("@@ -") && text.contains(" +0,0 @@") {
                self.action_of_hunk = Some(ChangeAction::Destroy);
            }
        } else if text.starts_with("diff ") {
            self.path = text.rsplit_once(" b/").map_or("", |(_, path)| path);
        } else if text.starts_with("deleted file mode ") {
            self.action = Some(ChangeAction::Destroy);
        } else if text.starts_with("new file mode ") {
            self.action = Some(ChangeAction::Create);
        } else {
            return text.is_empty() || METADATA.iter().any(|start| text.starts_with(start));
        }
        true
    }

    fn add_lines(&mut self, old: Option<DiffLine<'_>>, new: Option<DiffLine<'_>>, is_changed: bool) {
        if self.hunks.is_empty() {
            self.hunks.push(Hunk::default());
        }
        let Some(hunk) = self.hunks.last_mut() else { return };
        hunk.context[0] += usize::from(!is_changed && hunk.changed_lines == 0);
        hunk.context[1] = if is_changed { 0 } else { hunk.context[1] + 1 };
        for (side, line) in hunk.sides.iter_mut().zip([old, new]) {
            let Some(line) = line else { continue };
            // Helm puts a space after each sign.
            let skipped = usize::from(self.is_helm && line.text.starts_with(' '));
            side.lines.push((side.text.len(), line.start + skipped, line.anchor.1));
            // A lone carriage return would start a line that the diff doesn't have.
            side.text.extend([&line.text[skipped..].trim_end_matches('\r').replace('\r', " "), "\n"]);
            hunk.changed_lines += usize::from(is_changed);
        }
    }

    /// Returns the lowercase extension, which decides how the hunks are parsed. Without one, their content does.
    fn extension(&self) -> String {
        // `diff` names no file for a pipe, and those usually carry manifests.
        if self.object.is_some() || matches!(self.path, "" | "-") || self.path.starts_with("/dev/") {
            return "yaml".to_owned();
        }
        let file_name = self.path.rsplit('/').next().unwrap_or_default();
        let is_document = |side: &Side| side.text.is_empty() || looks_like_document(side.text.trim_start());
        match file_name.rsplit_once('.') {
            Some((_, extension)) => extension.to_ascii_lowercase(),
            None if self.hunks.iter().flat_map(|hunk| &hunk.sides).all(is_document) => "yaml".to_owned(),
            None => String::new(),
        }
    }

    fn read(mut self, changes: &mut PayloadChanges) {
        self.action = self.action.or(self.action_of_hunk.filter(|_| self.hunks.len() == 1 && !self.is_git));
        if let (true, [Hunk { sides, .. }]) = (self.is_argocd, &self.hunks[..]) {
            let is_object = |side: &Side| side.text.lines().any(|line| line.starts_with("kind: "));
            self.action = match sides.each_ref().map(|side| (is_object(side), matches!(side.text.trim(), "" | "null")))
            {
                [(_, true), (true, _)] => Some(ChangeAction::Create),
                [(true, _), (_, true)] => Some(ChangeAction::Destroy),
                _ => None,
            };
        }
        let extension = self.extension();
        let has_changes = self.hunks.iter().any(|hunk| hunk.changed_lines > 0);
        let action = self
            .action
            .or(has_changes.then_some(ChangeAction::Update))
            .or(self.is_renamed.then_some(ChangeAction::Move));
        let Some(action) = action else { return };
        // This is the output of some other tool, in which lines have signs.
        if self.has_other_lines && self.path.is_empty() && self.object.is_none() {
            changes.notes.clear();
            changes.add_note(t!(reader.unknown_format).to_owned());
            return;
        }
        let name = match &self.object {
            Some((_, name)) => name,
            None if self.path.is_empty() => t!(reader.unnamed_file),
            None => self.path,
        };
        let line = changes.line(self.line.max(1));
        let kind = self.object.as_ref().map(|(kind, _)| ObjectKind::from_kubernetes(kind)).unwrap_or_default();
        let mut object =
            ObjectChange { dangers: kind.action_dangers(action, None), ..ObjectChange::new(name, action, line) };
        object.moved_from = self.old_path.filter(|_| self.is_renamed).map(short_name);
        let place = |path: &'a str| (path.rsplit_once('/').map(|(folder, _)| folder), path.rsplit('.').next());
        // A tool reads the files of a folder, so one that leaves it can be gone.
        if self.is_renamed && self.old_path.map(place) != Some(place(self.path)) && extension != "md" {
            changes.add_note(with_advice(&t!(reader.file_moved, file = object.name), advice::TOOL_OUTPUT));
        }
        if self.object.is_some() && !self.is_helm {
            changes.add_section(line, name);
        }
        // Objects and statements within the file replace the file in the list.
        let mut has_parts = false;
        for hunk in self.hunks.iter().filter(|_| !self.is_ownership) {
            match self.read_hunk(hunk, &extension, &mut object, kind, changes) {
                Some(parts) => {
                    has_parts |= !parts.is_empty();
                    parts.into_iter().for_each(|part| changes.add_object(part));
                }
                None if action == ChangeAction::Destroy => {}
                None if extension == "md" => {
                    *object.field_counts.entry(Dangers::NONE).or_default() += hunk.changed_lines
                }
                None => {
                    *object.field_counts.entry(Dangers::NONE).or_default() += hunk.changed_lines;
                    if hunk.changed_lines > 0 {
                        let possible = if extension == "sql" { sql::possible_dangers() } else { Dangers::ALL };
                        changes.add_doubt(t!(reader.file_unreadable, file = object.name), possible);
                    }
                }
            }
        }
        let has_only_server_fields = self.object.is_some() && !self.is_helm && action == ChangeAction::Update;
        if object.field_count() > 0 || !has_parts && !has_only_server_fields {
            changes.add_object(object);
        }
    }

    /// Adds the hunk's fields to `object`, and returns the objects or statements that have a name of their own. Returns
    /// `None` if the hunk can't be read.
    fn read_hunk(
        &self,
        hunk: &Hunk,
        extension: &str,
        object: &mut ObjectChange,
        kind: ObjectKind<'_>,
        changes: &mut PayloadChanges,
    ) -> Option<Vec<ObjectChange>> {
        let is_only = self.hunks.len() == 1;
        if extension == "sql" {
            return read_sql(hunk, self.action.is_some() || is_only && hunk.is_whole_file(), &object.name, changes);
        }
        // The first lines of a file show all keys above their values.
        let is_complete = |side: &Side| yaml::parse(&side.text).error.is_none();
        let is_whole = self.action.is_some() || is_only && hunk.starts_file && hunk.sides.iter().all(is_complete);
        let as_yaml = (extension == "json" && !is_whole)
            .then(|| hunk.sides.each_ref().map(|side| json_as_block_yaml(&side.text)));
        let parse = |index: usize| {
            let side = &hunk.sides[index];
            let text = as_yaml.as_ref().map_or(&side.text, |texts| &texts[index]);
            let mut documents = match extension {
                "env" | "properties" => parse_variables(text)?,
                "yaml" | "yml" | "json" if is_whole => yaml::parse(text),
                "yaml" | "yml" | "json" => yaml::parse_fragment(text),
                _ => return None,
            };
            self.mark_secrets(&mut documents);
            let mut found = Vec::new();
            for document in documents.complete.iter_mut().chain(&mut documents.broken) {
                secrets::collect(document, text, &mut found);
                document.for_each_mut(&mut |node| node.line = side.line_in_diff(node.line));
            }
            changes.secrets.extend(found.into_iter().map(|range| side.range_in_diff(range)));
            documents.error.is_none().then_some(documents)
        };
        let [Some(old), Some(new)] = [0, 1].map(parse) else { return None };
        if self.object.is_some() {
            let ([] | [_], [] | [_]) = (&old.complete[..], &new.complete[..]) else { return None };
            let (old, new) = (old.complete.first(), new.complete.first());
            let kind = new.or(old).map_or(kind, |manifest| kind.with_manifest(manifest));
            let is_unidentified = self.is_argocd && self.action.is_none() && hunk.context == [0; 2];
            let subject =
                Subject { kind, is_live: !self.is_helm, is_fragment: true, is_unidentified, ..Subject::default() };
            let certainty = match object.action {
                ChangeAction::Destroy if !kind.is_known => Certainty::DependsOnTool,
                ChangeAction::Destroy => Certainty::Known,
                _ => compare_fields(object, subject, old, new),
            };
            if object.action == ChangeAction::Destroy && old.is_some_and(is_test_hook) {
                object.dangers = Dangers::NONE;
            }
            let cause = new.and_then(|new| recreation::find_cause(old, new, self.is_argocd));
            let cause = cause.or_else(|| recreation::find_cause_in_change(old?, new?));
            // Unlike Helm and Argo CD, kubectl ignores these annotations.
            if let Some(cause) = cause
                && (self.is_helm || self.is_argocd)
            {
                recreation::mark_replaced(object, cause);
            }
            match certainty {
                Certainty::LacksContext => changes.add_note(with_advice(
                    &t!(reader.object_context_missing, name = object.name),
                    advice::MORE_CONTEXT,
                )),
                _ => note_certainty(certainty, &object.name, kind.name(), None, changes),
            }
            return Some(Vec::new());
        }
        let is_unidentified = !is_whole && !matches!(extension, "env" | "properties");
        let subject = Subject { is_unidentified, is_fragment: is_unidentified, ..Subject::default() };
        let mut parts = compare_documents(Some(&old), &new, &object.name, subject, changes);
        for unnamed in parts.extract_if(.., |part| part.name == object.name).collect::<Vec<_>>() {
            object.fields.extend(unnamed.fields);
            unnamed
                .field_counts
                .into_iter()
                .for_each(|(dangers, count)| *object.field_counts.entry(dangers).or_default() += count);
        }
        Some(parts)
    }

    fn mark_secrets(&self, documents: &mut Documents<'_>) {
        mark_secrets(documents);
        let Some(first) = documents.complete.first_mut() else { return };
        match (&self.object, first.get("kind").is_some(), &mut first.value) {
            (Some(("Secret", _)), _, Value::Map(entries)) => {
                entries.iter_mut().for_each(|(key, node)| secrets::mark_secret_entry(key, node))
            }
            (None, false, _) if self.action.is_none() => secrets::mark_base64(first),
            _ => {}
        }
    }
}

/// Reads the statements of a whole file. In a part of a file, it's unknown where comments and strings begin.
fn read_sql(hunk: &Hunk, is_whole: bool, file: &str, changes: &mut PayloadChanges) -> Option<Vec<ObjectChange>> {
    let [old_text, text] = hunk.sides.each_ref().map(|side| side.text.as_str());
    let (old, new) = (sql::read(old_text, None), sql::read(text, (is_whole && !text.is_empty()).then_some(old_text)));
    for (side, statements) in hunk.sides.iter().zip([&old, &new]) {
        changes.secrets.extend(statements.secrets.iter().map(|range| side.range_in_diff(range.clone())));
    }
    if is_whole && !new.notes.is_empty() {
        changes.add_doubt(t!(reader.file_unreadable, file), new.in_doubt);
    }
    // Of an edited file, list only the dangerous statements that are new. A changed password keeps its statement's name.
    let known: std::collections::BTreeSet<&str> = old.objects.iter().map(|object| object.name.as_str()).collect();
    let is_listed = |object: &ObjectChange| {
        is_whole
            || !object.dangers.is_empty()
                && (object.dangers.contains(Danger::Secret) || !known.contains(object.name.as_str()))
    };
    let statements = new.objects.into_iter().filter(is_listed).collect::<Vec<_>>();
    changes.dangers |= if is_whole { new.dangers } else { Dangers::NONE };
    let locate = |object: ObjectChange| ObjectChange {
        line: changes.line(hunk.sides[usize::from(object.line.side != 'B')].line_in_diff(object.line.number)),
        ..object
    };
    let statements: Vec<_> = statements.into_iter().map(locate).collect();
    if is_whole {
        return Some(statements);
    }
    statements.into_iter().for_each(|statement| changes.add_object(statement));
    None
}

/// Rewrites lines of indented JSON as YAML, so that they can be parsed without their brackets. Keeps all offsets.
fn json_as_block_yaml(text: &str) -> String {
    let rewrite = |line: &str| {
        let content = line.trim();
        let indent = line.len() - line.trim_start_matches(' ').len();
        let value = content.trim_end_matches(',');
        let value = if matches!(value, "}" | "]") { "" } else { value.trim_end_matches(['{', '[']) };
        let is_item = indent >= 2 && !content.starts_with(['}', ']']) && !value.contains("\":");
        let start = if is_item { format!("{}- ", " ".repeat(indent - 2)) } else { " ".repeat(indent) };
        format!("{start}{value}{}\n", " ".repeat(line.len() - indent - value.len()))
    };
    text.lines().map(rewrite).collect()
}

/// Parses a line such as `default, api, Deployment (apps) has changed:`.
fn helm_heading(line: &str) -> Option<((&str, &str, &str), &str)> {
    let (object, verb) = line.strip_suffix(':')?.rsplit_once(") ")?;
    let (namespace, rest) = object.split_once(", ")?;
    let (name, kind) = rest.split_once(", ")?;
    Some(((kind.split_once(" (")?.0, namespace, name), verb))
}

/// Parses a line such as `===== apps/Deployment shop/api ======`.
fn argocd_heading(line: &str) -> Option<(&str, &str, &str)> {
    let (kind, name) = line.strip_prefix("===== ")?.strip_suffix(" ======")?.split_once(' ')?;
    let (namespace, name) = name.split_once('/')?;
    Some((kind.split_once('/')?.1, namespace, name))
}

/// Parses a path such as `/tmp/MERGED-2/apps.v1.Deployment.shop.api`. The API group can have dots, but no capitals.
fn kubectl_identity(path: &str) -> Option<(&str, &str, &str)> {
    let (folder, name) = path.rsplit_once(['/', '\\'])?;
    let start = name.find(|character: char| character.is_ascii_uppercase()).filter(|_| folder.contains("MERGED-"))?;
    let mut parts = name[start..].splitn(3, '.');
    Some((parts.next()?, parts.next()?, parts.next()?))
}
