//! The result of reading a payload.

use governance::payloads::change_summary::ReleaseImages;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

use governance::payloads::change_summary::{ChangeCounts, PayloadFormat, ReleaseOutline};
use governance::payloads::danger::{Danger, Dangers};
use governance::support::visible::one_line;

/// Further objects are only counted. The limit applies separately to dangerous and to other objects.
const MAX_LISTED_OBJECTS: usize = 20_000;
const MAX_NOTES: usize = 3;
const MAX_NAME_CHARS: usize = 120;

/// The changes in a payload.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PayloadChanges {
    pub format: PayloadFormat,
    pub objects: Vec<ObjectChange>,
    pub counts: ChangeCounts,
    /// The dangers of all objects and fields, including those that are only counted.
    pub dangers: Dangers,
    /// Sentences about what couldn't be read. Empty if the payload was read in full.
    pub notes: Vec<String>,
    /// Whether the payload describes a desired state, but the current one is missing.
    pub lacks_before: bool,
    /// The start of each object, changed or not.
    pub sections: Vec<Section>,
    /// Ranges of 1-based lines that describe no change, such as the preamble of a plan.
    pub preamble: Vec<Range<usize>>,
    /// The signs of a plan's lines, by 1-based line.
    pub signs: BTreeMap<usize, PlanSign>,
    /// The number of objects that are missing from `objects`.
    pub unlisted: usize,
    /// The byte ranges of secrets in the payload, unsorted.
    pub(super) secrets: Vec<Range<usize>>,
    /// The same for `before`, if it was read as it would be by itself.
    pub(super) secrets_in_before: Option<Vec<Range<usize>>>,
    pub(super) has_before: bool,
    /// Whether the payload and `before` share an object or a top-level key.
    pub(super) has_common_part: bool,
    /// The first lines of the Secrets that can't be compared with `before`, because Argo CD has hidden their values.
    pub(super) hidden_secrets: BTreeSet<usize>,
    pub(super) outline: ReleaseOutline,
    pub(super) images: ReleaseImages,
    /// Whether the `notes` are about something that wasn't read, and not only about an unknown effect.
    pub(super) is_partly_read: bool,
    /// The lines that differ from `before`, if both texts have as many, and few of them differ.
    pub(super) edited_lines: Option<Vec<EditedLine>>,
    /// The objects that `counts` has as destroyed although nothing is lost: replaced revisions, and removed test pods.
    pub(super) revisions: usize,
    pub(super) retired: usize,
    /// The tables that `counts` has as destroyed, and whose rows were copied first.
    pub(super) rebuilds: usize,
    /// The dangers that the `notes` can concern.
    pub(super) in_doubt: Dangers,
    /// The numbers of ordinary and of dangerous objects.
    pub(super) listed: [usize; 2],
}

/// A line of the payload (`A` with `before`, `L` without) or of `before` (`B`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PayloadLine {
    pub side: char,
    /// One-based.
    pub number: usize,
}

impl fmt::Display for PayloadLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.side, self.number)
    }
}

/// The first line and the name of an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    pub line: PayloadLine,
    pub title: String,
}

/// The meaning of a line in a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PlanSign {
    /// The comment that introduces a resource.
    Heading,
    Add,
    Change,
    Remove,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChangeAction {
    Destroy,
    Replace,
    Create,
    Update,
    /// Create or update. Without `before`, it's unknown which.
    Apply,
    Import,
    Move,
    /// Remove from Terraform's state, without destroying.
    Forget,
    /// Run a statement that only reads, or change the outputs of a plan. These aren't counted.
    Other,
}

/// A resource, Kubernetes object, statement, file or document that changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObjectChange {
    /// The address, the kind and name, the start of the statement, or the path. Empty for a plain document.
    pub name: String,
    pub action: ChangeAction,
    pub line: PayloadLine,
    /// The dangers of the action itself. Fields have their own.
    pub dangers: Dangers,
    /// The first changed fields of each set of dangers.
    pub fields: Vec<FieldChange>,
    /// The number of changed fields, listed or not, by their dangers.
    pub field_counts: BTreeMap<Dangers, usize>,
    /// The attributes that force a replacement.
    pub forced_by: Vec<String>,
    pub moved_from: Option<String>,
    pub is_imported: bool,
    /// Whether `name` is the start of an SQL statement.
    pub(super) is_statement: bool,
    /// The keys whose new values a plan doesn't show, with the dangers that they can have.
    pub(super) unseen: BTreeMap<String, Dangers>,
}

/// A value that is added, removed or changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FieldChange {
    /// A path such as `spec.containers[api].image`.
    pub path: String,
    pub old: Option<FieldValue>,
    pub new: Option<FieldValue>,
    pub line: PayloadLine,
    pub dangers: Dangers,
    /// The nearest key, or `None` if it could be a secret.
    pub(super) key: Option<String>,
    /// The key with as many parents as tell it from the rest of its document: `worker.replicas`.
    pub(super) name: Option<String>,
    /// Whether the value is an item of the list `name`.
    pub(super) is_item: bool,
    pub(super) rank: FieldRank,
    /// Whether the value stands inside of a string, such as a ConfigMap's file.
    pub(super) is_embedded: bool,
    /// Present for a label or an annotation that changes.
    pub(super) label: Option<LabelChange>,
    pub(super) private_values: PrivateValues,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LabelChange {
    /// Equal for labels that change in the same way.
    pub hash: u64,
    /// The old and the new value, if both are short and neither is secret.
    pub texts: Option<(String, String)>,
}

/// Whether a summary names a field's [`FieldValue::Private`] values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PrivateValues {
    /// They're long, or stand under a key that suggests a secret.
    Never,
    OnPage,
    Shown,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldValue {
    /// A value that can be sent by email or chat.
    Harmless(String),
    /// A value that stays in Countersign. Long values are cut.
    Private(String),
    Secret,
}

/// The order of an object's fields in the summary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FieldRank {
    Wildcard,
    /// What a role or a policy allows says more than its name.
    Permission,
    Value,
    Added,
    Removed,
    Reordered,
    /// Labels and annotations often repeat other changes, and empty values say little.
    Label,
    /// A value that is known only after the apply. It's counted, but not named.
    Computed,
}

impl ObjectChange {
    pub(super) fn new(name: &str, action: ChangeAction, line: PayloadLine) -> Self {
        Self {
            name: short_name(name),
            action,
            line,
            dangers: Dangers::NONE,
            fields: Vec::new(),
            field_counts: BTreeMap::new(),
            forced_by: Vec::new(),
            moved_from: None,
            is_imported: false,
            is_statement: false,
            unseen: BTreeMap::new(),
        }
    }

    /// Returns the dangers of the action and of all fields.
    pub fn all_dangers(&self) -> Dangers {
        self.field_counts.keys().fold(self.dangers, |all, dangers| all | *dangers)
    }

    pub fn field_count(&self) -> usize {
        self.field_counts.values().sum()
    }
}

/// Cuts a name, and removes characters that could disguise it.
pub(super) fn short_name(name: &str) -> String {
    one_line(&name[..name.floor_char_boundary(4 * MAX_NAME_CHARS)], MAX_NAME_CHARS)
}

impl PayloadChanges {
    pub(super) fn new(has_before: bool) -> Self {
        Self { has_before, ..Self::default() }
    }

    /// Returns a line of the payload itself.
    pub(super) fn line(&self, number: usize) -> PayloadLine {
        PayloadLine { side: if self.has_before { 'A' } else { 'L' }, number }
    }

    /// Records that something couldn't be read.
    pub(super) fn add_note(&mut self, note: String) {
        self.add_doubt(note, Dangers::ALL);
    }

    /// Like [`Self::add_note`], for something that can have only these dangers.
    pub(super) fn add_doubt(&mut self, note: String, possible: Dangers) {
        self.is_partly_read = true;
        self.push_note(note, possible);
    }

    /// Records that a change was read in full, but that another tool decides what it does.
    pub(super) fn add_unknown_effect(&mut self, note: String) {
        self.push_note(note, Dangers::ALL);
    }

    fn push_note(&mut self, note: String, possible: Dangers) {
        self.in_doubt |= possible;
        if self.notes.len() < MAX_NOTES && !self.notes.contains(&note) {
            self.notes.push(note);
        }
    }

    /// Like [`Self::add_note`], for a note that explains the others.
    pub(super) fn add_first_note(&mut self, note: &str) {
        self.is_partly_read = true;
        self.in_doubt = Dangers::ALL;
        self.notes.insert(0, note.to_owned());
    }

    pub const fn images(&self) -> &ReleaseImages {
        &self.images
    }

    /// Returns the outline of a payload that describes a state, without a leg. It's empty for other formats.
    pub const fn outline(&self) -> &ReleaseOutline {
        &self.outline
    }

    /// Returns the dangers that the payload's doubt can't concern. Empty if it has no notes.
    pub fn ruled_out(&self) -> Dangers {
        let possible = self.in_doubt | self.assumed_dangers() | Dangers::when(self.lacks_before, Danger::Destroy);
        if self.in_doubt.is_empty() { Dangers::NONE } else { Dangers::ALL.without(possible) }
    }

    pub(super) fn has_hidden_values(&self) -> bool {
        !self.hidden_secrets.is_empty()
    }

    /// Returns the dangers for policies, to which a hidden value counts as changed.
    pub(super) fn assumed_dangers(&self) -> Dangers {
        self.dangers | Dangers::when(self.has_hidden_values(), Danger::Secret)
    }

    pub(super) fn add_section(&mut self, line: PayloadLine, title: &str) {
        if self.sections.len() < MAX_LISTED_OBJECTS {
            self.sections.push(Section { line, title: short_name(title) });
        }
    }

    pub(super) fn add_object(&mut self, object: ObjectChange) {
        let counts = &mut self.counts;
        match object.action {
            ChangeAction::Destroy => counts.destroy += 1,
            ChangeAction::Replace => (counts.destroy, counts.add) = (counts.destroy + 1, counts.add + 1),
            ChangeAction::Create => counts.add += 1,
            // A document without a name isn't an object to its reader, so count its values.
            ChangeAction::Update if object.name.is_empty() => counts.change += object.field_count(),
            ChangeAction::Apply if object.name.is_empty() => counts.apply += object.field_count(),
            ChangeAction::Update => counts.change += 1,
            ChangeAction::Apply => counts.apply += 1,
            ChangeAction::Forget => counts.forget += 1,
            ChangeAction::Import | ChangeAction::Move | ChangeAction::Other => {}
        }
        counts.import += usize::from(object.is_imported);
        counts.moves += usize::from(object.moved_from.is_some());
        let is_harmless = !object.dangers.contains(Danger::Destroy);
        self.revisions += usize::from(is_harmless && object.action == ChangeAction::Replace);
        self.retired += usize::from(is_harmless && object.action == ChangeAction::Destroy);
        let dangers = object.all_dangers();
        self.dangers |= dangers;
        let listed = &mut self.listed[usize::from(!dangers.is_empty())];
        if *listed < MAX_LISTED_OBJECTS {
            *listed += 1;
            self.objects.push(object);
        } else {
            self.unlisted += 1;
        }
    }
}

/// A line of the payload, and the one in its place in `before`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct EditedLine {
    pub number: usize,
    pub old: String,
    pub new: String,
}
