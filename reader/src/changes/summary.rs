//! Describes the changes in a few lines: "Deployment api: image 1.5.0 → 1.5.1". Values are named only if they're
//! harmless, and every change that isn't named is counted.

use std::collections::{BTreeMap, BTreeSet};

use super::harmless::is_setting_name;
use super::model::{ChangeAction, FieldChange, FieldValue, ObjectChange, PayloadChanges, PayloadLine};
use super::version::{Version, has_new_tag};
use governance::organization::people::summarize_names;
use governance::payloads::change_summary::{
    ChangeCounts, ChangeSummary, MAX_FIELDS_PER_LINE, MAX_LINES, PayloadFormat, SummaryLine, phrases,
};
use governance::payloads::danger::{Dangers, Doubt};
use governance::support::letters::capital;

/// The way in which lines are written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    Usual,
    /// Lines describe objects that stay as they are.
    WithoutActions,
}

/// With more lines about images than this, they follow the other settings, which they would crowd out.
const MAX_LEADING_IMAGES: usize = 2;

/// The subject of a line. Lines are sorted by it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Other,
    Image,
    Label,
}

pub(super) struct Summarized {
    pub summary: ChangeSummary,
    pub version: Option<Version>,
    /// The objects that come or go, and the changes to those that stay.
    pub change_count: usize,
}

impl PayloadChanges {
    /// Returns the reason why the payload can have more dangers than were found.
    pub fn doubt(&self) -> Option<Doubt> {
        (!self.notes.is_empty()).then_some(Doubt::Unreadable).or(self.lacks_before.then_some(Doubt::NoBefore))
    }

    pub fn summary(&self) -> ChangeSummary {
        self.summarize(Style::Usual).summary
    }

    /// Whether the changes are those between two states, such as two releases.
    pub(super) const fn compares_states(&self) -> bool {
        self.format.describes_state() && !self.lacks_before
    }

    pub(super) fn summarize(&self, style: Style) -> Summarized {
        let mut objects: Vec<&ObjectChange> = self.objects.iter().collect();
        // Only statements have an order that matters.
        if self.format != PayloadFormat::Sql {
            objects.sort_by_key(|object| (object.action, &object.name));
        }
        let version = Version::find(self);
        let mut builder = SummaryBuilder::new(self.format, style, self.unlisted);
        let mut version_line = version.as_ref().map(|version| version.line(self));
        for object in objects {
            if self.compares_states() && object.action == ChangeAction::Update {
                // The version follows the objects that come or go, and leads the other changes.
                if let Some(line) = version_line.take() {
                    builder.lines.push((line, Topic::Other));
                    builder.updates += 1;
                }
                builder.add_update(object, version.as_ref());
            } else {
                builder.add_object(object);
            }
        }
        builder.sort_lines();
        let changes = if self.compares_states() { builder.updates + self.unlisted } else { self.counts.change };
        let no_before = self.lacks_before.then(|| phrases::NO_BEFORE.to_owned());
        let hidden_values = self.has_hidden_values().then(|| t!(reader.hidden_values).to_owned());
        let headline = match &version {
            Some(version) if self.dangers.is_empty() && self.counts.destroy + self.counts.add == 0 => {
                version.headline(self, changes - 1)
            }
            _ => self.headline(changes),
        };
        let summary = ChangeSummary {
            format: self.format,
            headline,
            counts: self.counts,
            dangers: self.assumed_dangers(),
            doubt: self.doubt(),
            notes: self.notes.iter().cloned().chain(no_before).chain(hidden_values).collect(),
            lines: builder.lines.into_iter().map(|(line, _)| line).collect(),
            more: builder.more,
        };
        let change_count = changes + self.counts.destroy + self.counts.add;
        Summarized { summary: summary.truncated(MAX_LINES), version, change_count }
    }

    fn headline(&self, change: usize) -> String {
        let ChangeCounts { destroy, add, apply, import, moves, forget, .. } = self.counts;
        let has_values = self.format == PayloadFormat::Values;
        let (destroy, add) = (destroy - self.revisions - self.retired - self.rebuilds, add - self.revisions);
        let parts = [
            (destroy, t!(reader.destroys, count = destroy)),
            (self.rebuilds, t!(reader.rebuilds, count = self.rebuilds)),
            (self.revisions, t!(reader.replaces_revisions, count = self.revisions)),
            (self.retired, t!(reader.removes_tests, count = self.retired)),
            (add, t!(reader.adds, count = add)),
            (
                change,
                if has_values { t!(reader.changes_values, count = change) } else { t!(reader.changes, count = change) },
            ),
            (apply, if has_values { t!(reader.sets_values, count = apply) } else { t!(reader.applies, count = apply) }),
            (import, t!(reader.imports, count = import)),
            (moves, t!(reader.moves, count = moves)),
            (forget, t!(reader.forgets, count = forget)),
        ];
        let mut parts: Vec<String> = parts.into_iter().filter(|(count, _)| *count > 0).map(|(_, part)| part).collect();
        if parts.len() == 1 && change > 0 && !has_values {
            parts[0] = t!(reader.only_changes, count = change);
        }
        match (parts.is_empty(), self.notes.is_empty()) {
            (false, _) if self.is_partly_read => phrases::partly_read(&capital(&parts.join(", "))),
            (false, _) => capital(&parts.join(", ")),
            (true, true) if self.has_hidden_values() => t!(reader.no_visible_changes).to_owned(),
            (true, true) if self.objects.is_empty() => t!(reader.no_changes).to_owned(),
            (true, true) => t!(reader.no_objects_change).to_owned(),
            (true, false) => t!(reader.not_read).to_owned(),
        }
    }
}

struct SummaryBuilder {
    format: PayloadFormat,
    style: Style,
    lines: Vec<(SummaryLine, Topic)>,
    /// By the change that their objects share.
    groups: BTreeMap<String, LineGroup>,
    /// The names and values of the labels that were counted.
    labels: BTreeSet<(String, u64)>,
    /// The number of changes that [`Self::add_update`] has counted.
    updates: usize,
    more: usize,
}

struct LineGroup {
    /// The index in `lines`.
    line: usize,
    names: Vec<String>,
}

impl SummaryBuilder {
    const fn new(format: PayloadFormat, style: Style, more: usize) -> Self {
        Self { format, style, lines: Vec::new(), groups: BTreeMap::new(), labels: BTreeSet::new(), updates: 0, more }
    }

    fn add_line(&mut self, text: String, dangers: Dangers, line: PayloadLine, count: usize) {
        self.lines.push((SummaryLine { text, dangers, line: line.to_string(), count }, Topic::Other));
    }

    fn sort_lines(&mut self) {
        let images = self.lines.iter().filter(|(_, topic)| *topic == Topic::Image).count();
        let place = |topic| if topic == Topic::Image && images <= MAX_LEADING_IMAGES { Topic::Other } else { topic };
        self.lines.sort_by_key(|(line, topic)| (line.dangers.is_empty(), line.dangers.first(), place(*topic)));
    }

    /// Adds an object that stays between two states. Each harmless change gets a line, and dangerous ones share theirs.
    fn add_update(&mut self, object: &ObjectChange, version: Option<&Version>) {
        for (&dangers, &count) in &object.field_counts {
            let mut fields = fields_with(object, dangers);
            let listed = fields.len();
            fields.retain(|field| version.is_none_or(|version| !version.includes(field)));
            let first_line = fields.first().map_or(object.line, |field| field.line);
            let described = self.describe_fields(&fields, false, dangers.is_empty());
            let named: usize = described.iter().map(|one| one.times).sum();
            let unnamed = count - (listed - fields.len()) - named;
            self.updates += unnamed + described.iter().map(|one| one.count).sum::<usize>();

            if dangers.is_empty() {
                for one in described {
                    self.add_to_group(&object.name, one);
                }
            } else {
                let per_line = if object.name.is_empty() { 1 } else { MAX_FIELDS_PER_LINE };
                for part in described.chunks(per_line) {
                    let count = part.iter().map(|one| one.count).sum();
                    self.add_line(with_subject(&object.name, join(part, None)), dangers, part[0].line, count);
                }
            }
            match describe_rest(unnamed, true) {
                Some(rest) if !object.name.is_empty() && (named == 0 || !dangers.is_empty()) => {
                    self.add_line(with_subject(&object.name, rest), dangers, first_line, unnamed);
                }
                _ => self.more += unnamed,
            }
        }
        // The trees differ in a way that no field shows.
        if object.field_counts.is_empty() && !object.name.is_empty() {
            self.add_line(t!(reader.change, name = object.name), object.dangers, object.line, 1);
            self.updates += 1;
        }
    }

    /// Adds an object to the line of those that change in the same way.
    fn add_to_group(&mut self, name: &str, change: Described) {
        let Described { text, line, count, topic, .. } = change;
        if name.is_empty() || !self.groups.contains_key(&text) {
            let line = SummaryLine { text: text.clone(), dangers: Dangers::NONE, line: line.to_string(), count: 0 };
            self.groups.insert(text.clone(), LineGroup { line: self.lines.len(), names: Vec::new() });
            self.lines.push((line, topic));
        }
        let Some(group) = self.groups.get_mut(&text) else { return };
        group.names.push(name.to_owned());
        let names = summarize_names(group.names.iter().map(String::as_str), group.names.len() as u64);
        let (line, _) = &mut self.lines[group.line];
        line.text = with_subject(&names, text);
        line.count += count;
    }

    /// Describes each distinct change that can be named. With `counts_labels_once`, a label that changes in the same way
    /// in several places is one change.
    fn describe_fields(&mut self, fields: &[&FieldChange], is_new: bool, counts_labels_once: bool) -> Vec<Described> {
        let mut indexes: BTreeMap<String, usize> = BTreeMap::new();
        let mut described: Vec<Described> = Vec::new();
        for field in fields {
            let Some(text) = field.describe(is_new) else { continue };
            let label = if counts_labels_once { field.label.as_ref() } else { None };
            let is_counted = label.is_none_or(|label| self.labels.insert((text.clone(), label.hash)));
            let index = *indexes.entry(text.clone()).or_insert(described.len());
            if index == described.len() {
                let topic = match label {
                    Some(_) => Topic::Label,
                    None if has_new_tag(field) => Topic::Image,
                    None => Topic::Other,
                };
                described.push(Described { text, line: field.line, times: 0, count: 0, topic });
            }
            described[index].times += 1;
            described[index].count += usize::from(is_counted);
        }
        for one in described.iter_mut().filter(|one| one.count > 1) {
            one.text = t!(fields.repeated, change = one.text, count = one.count);
        }
        described
    }

    /// Adds one line for the action, and one for the fields of each set of dangers.
    fn add_object(&mut self, object: &ObjectChange) {
        let is_new = matches!(object.action, ChangeAction::Create | ChangeAction::Apply);
        let is_plain_update =
            object.action == ChangeAction::Update && object.moved_from.is_none() && !object.is_imported;
        let action = self.describe_action(object);
        let mut is_listed = false;
        for (dangers, count) in object.field_counts.iter().map(|(dangers, count)| (*dangers, *count)) {
            let fields = fields_with(object, dangers);
            let described = self.describe_fields(&fields, is_new, false);
            if object.name.is_empty() {
                self.more += count - described.iter().map(|one| one.times).sum::<usize>();
                described.into_iter().for_each(|one| self.add_line(one.text, dangers, one.line, one.times));
                continue;
            }
            // A new object is one change, unless it has dangerous fields.
            if is_new && dangers.is_empty() {
                continue;
            }
            let named = &described[..described.len().min(MAX_FIELDS_PER_LINE)];
            let rest = count - named.iter().map(|one| one.times).sum::<usize>();
            let parts = join(named, describe_rest(rest, named.is_empty()));
            let line =
                named.first().map(|one| one.line).or(fields.first().map(|field| field.line)).unwrap_or(object.line);
            let subject = action.as_ref().filter(|_| is_new).unwrap_or(&object.name);
            let has_other_line = !is_plain_update || object.field_counts.len() > 1;
            if has_other_line && named.is_empty() && dangers.is_empty() {
                self.more += count;
                continue;
            }
            self.add_line(with_subject(subject, parts), dangers, line, count);
            is_listed |= is_plain_update || is_new && dangers & object.dangers == object.dangers;
        }
        if !is_listed && !object.name.is_empty() {
            self.add_line(action.unwrap_or_else(|| object.name.clone()), object.dangers, object.line, 1);
        }
    }

    /// Returns `None` if the name says it all, as for a statement.
    fn describe_action(&self, object: &ObjectChange) -> Option<String> {
        let name = &object.name;
        let forced_by: Vec<&str> = object
            .forced_by
            .iter()
            .map(String::as_str)
            .filter(|key| is_setting_name(key))
            .take(MAX_FIELDS_PER_LINE)
            .collect();
        Some(match (object.action, &object.moved_from) {
            _ if object.is_statement || self.style == Style::WithoutActions => return None,
            (ChangeAction::Destroy, _) if matches!(self.format, PayloadFormat::Plan | PayloadFormat::PlanJson) => {
                phrases::destroy(name)
            }
            (ChangeAction::Destroy, _) => phrases::remove(name),
            (ChangeAction::Replace, _) if forced_by.is_empty() => phrases::replace(name),
            (ChangeAction::Replace, _) => t!(reader.replace_forced, name, attributes = forced_by.join(", ")),
            (ChangeAction::Create, _) => phrases::create(name),
            (ChangeAction::Apply, _) => phrases::apply(name),
            (ChangeAction::Forget, _) => t!(reader.forget, name),
            _ if object.is_imported => t!(reader.import, name),
            (_, Some(from)) => t!(reader.move_from, from, name),
            _ => t!(reader.change, name),
        })
    }
}

/// One description, for all fields of an object that it fits.
struct Described {
    text: String,
    line: PayloadLine,
    /// The number of fields.
    times: usize,
    /// The number of changes. A label that was counted elsewhere is none.
    count: usize,
    topic: Topic,
}

/// Returns the fields with these dangers, the most telling first.
fn fields_with(object: &ObjectChange, dangers: Dangers) -> Vec<&FieldChange> {
    let mut fields: Vec<&FieldChange> = object.fields.iter().filter(|field| field.dangers == dangers).collect();
    fields.sort_by_key(|field| (field.rank, !matches!(field.new, Some(FieldValue::Harmless(_)))));
    fields
}

fn join(described: &[Described], rest: Option<String>) -> String {
    described.iter().map(|one| one.text.clone()).chain(rest).collect::<Vec<_>>().join(", ")
}

/// Counts the changes that follow the named ones on a line.
fn describe_rest(count: usize, is_alone: bool) -> Option<String> {
    match count {
        0 => None,
        count if is_alone => Some(phrases::unnamed_changes(count)),
        count => Some(t!(fields.and_more, count)),
    }
}

fn with_subject(subject: &str, changes: String) -> String {
    if subject.is_empty() { changes } else { phrases::several_objects(subject, &changes) }
}
