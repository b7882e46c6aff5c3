//! The summary of a payload that pages, emails, chat messages, the CLI and the API share. It leaves Countersign, so it
//! holds only names and values that are known to be harmless. The crate `reader` builds it.

pub mod advice;
mod heading;
mod images;
pub(crate) mod outline;
pub mod phrases;

pub use advice::without_advice;
pub use heading::Heading;
pub use images::{Image, ImagePlace, ImageReference, ReleaseImages, is_hash};
pub use outline::{LEG_HEADER, MAX_LEG_BYTES, ReleaseOutline};

use crate::payloads::danger::{Assessment, Danger, Dangers, Doubt};
use serde::{Deserialize, Serialize};

/// A line names this many of an object's changes, and counts the rest.
pub const MAX_FIELDS_PER_LINE: usize = 3;

/// Limits the size of the summary that is stored with each request.
pub const MAX_LINES: usize = 50;

/// Whether Kubernetes gives an object of this kind one replica if it names no number. A cluster's gate accepts that
/// change only because the summary shows it.
pub fn defaults_to_one_replica(kind: &str) -> bool {
    matches!(kind, "Deployment" | "StatefulSet")
}

/// The format in which a payload was read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PayloadFormat {
    /// A Terraform or OpenTofu plan as text.
    Plan,
    /// A Terraform or OpenTofu plan as JSON.
    PlanJson,
    /// Kubernetes manifests.
    Kubernetes,
    Sql,
    /// Other JSON or YAML, or lines of `NAME=value`.
    Values,
    /// A unified diff, or the output of `helm diff` or `kubectl diff`.
    Diff,
    /// Any other text. It isn't read.
    #[default]
    Text,
}

impl PayloadFormat {
    /// Whether a payload says how things should be. Plans, diffs and SQL say what to do instead.
    pub const fn describes_state(self) -> bool {
        matches!(self, Self::Kubernetes | Self::Values)
    }
}

/// The number of objects that are affected in each way. A replaced object is both destroyed and added.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(default)]
pub struct ChangeCounts {
    pub destroy: usize,
    pub add: usize,
    pub change: usize,
    /// Objects that are added or changed. Without `before`, it's unknown which.
    pub apply: usize,
    pub import: usize,
    #[serde(rename = "move")]
    pub moves: usize,
    pub forget: usize,
}

/// A summary of what a payload changes. It has no secrets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ChangeSummary {
    pub format: PayloadFormat,
    /// The counts in words, such as "Destroys 2, adds 1, changes 30".
    pub headline: String,
    pub counts: ChangeCounts,
    /// All dangers that were found, including those of omitted lines.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<Danger>))]
    pub dangers: Dangers,
    /// The reason why there can be more dangers. Absent if the payload was read in full.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub doubt: Option<Doubt>,
    /// Sentences about what couldn't be read or known.
    pub notes: Vec<String>,
    /// The changes, dangerous ones first.
    pub lines: Vec<SummaryLine>,
    /// The number of changes that no line covers.
    pub more: usize,
}

/// One or more changes to the same object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SummaryLine {
    /// A description such as "Deployment api/worker: replicas 4 → 0".
    pub text: String,
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<Danger>))]
    pub dangers: Dangers,
    /// The line on the request's page: `A12` in the payload and `B12` in `before`, or `L12` if there is no `before`.
    pub line: String,
    /// The number of changes that this line covers.
    pub count: usize,
}

impl ChangeSummary {
    pub const fn assessment(&self) -> Assessment {
        Assessment::new(self.dangers, self.doubt)
    }

    /// Whether the stored summary can have lost whole lines to its limit.
    pub const fn is_cut(&self) -> bool {
        self.more > 0 && self.lines.len() >= MAX_LINES
    }

    /// Splits the lines into the `max_lines` most important ones and the rest. The kinds of danger take turns, so that
    /// many lines of one kind can't push out another kind.
    pub fn split_lines(&self, max_lines: usize) -> (Vec<&SummaryLine>, Vec<&SummaryLine>) {
        let mut seen = [0_usize; Danger::ALL.len()];
        let mut turn = |line: &SummaryLine| {
            line.dangers.first().map_or(usize::MAX, |danger| {
                seen[danger as usize] += 1;
                seen[danger as usize]
            })
        };
        let mut order: Vec<_> = self.lines.iter().enumerate().map(|(index, line)| (turn(line), index)).collect();
        order.sort_unstable();
        let (first, rest) = order.split_at_mut(max_lines.min(self.lines.len()));
        let lines = |part: &mut [(usize, usize)]| {
            part.sort_unstable_by_key(|(_, index)| *index);
            part.iter().map(|(_, index)| &self.lines[*index]).collect()
        };
        (lines(first), lines(rest))
    }

    /// Keeps the `max_lines` most important lines, and counts the others in `more`.
    #[must_use]
    pub fn truncated(&self, max_lines: usize) -> Self {
        let (first, rest) = self.split_lines(max_lines);
        Self {
            headline: self.headline.clone(),
            notes: self.notes.clone(),
            lines: first.into_iter().cloned().collect(),
            more: self.more + rest.iter().map(|line| line.count).sum::<usize>(),
            ..*self
        }
    }

    /// Whether [`to_text`](Self::to_text) shows every dangerous change in full, if its lines are cut at `max_chars`.
    pub fn shows_all_dangers(&self, max_lines: usize, max_chars: usize) -> bool {
        let (shown, hidden) = self.split_lines(max_lines);
        let is_harmless = |line: &&SummaryLine| line.dangers.is_empty();
        let fits = |line: &&SummaryLine| {
            is_harmless(line)
                || (line.count <= MAX_FIELDS_PER_LINE && line.to_text_in(self.format).chars().count() <= max_chars)
        };
        // Dangerous lines come first, so the changes after a harmless line are harmless.
        let omits_only_harmless =
            self.more == 0 || self.dangers.is_empty() || self.lines.iter().any(|line| is_harmless(&line));
        matches!(self.doubt, None | Some(Doubt::NoBefore))
            && omits_only_harmless
            && hidden.iter().all(is_harmless)
            && shown.iter().all(fits)
            && shown.iter().fold(Dangers::NONE, |all, line| all | line.dangers) == self.dangers
    }

    /// Returns the summary as plain text: the headline, up to `max_lines` changes, "and 2 more", and the first note.
    /// Returns nothing for text that wasn't read and has no danger.
    pub fn to_text(&self, max_lines: usize) -> Vec<String> {
        if self.format == PayloadFormat::Text && self.dangers.is_empty() {
            return Vec::new();
        }
        let Self { format, headline, notes, lines, more, .. } = self.truncated(max_lines);
        // A count of values adds nothing to the list of them.
        let is_count = format == PayloadFormat::Values && !lines.is_empty() && !headline.contains('→');
        let headline = (!is_count).then_some(headline);
        let more = (more > 0 && !lines.is_empty()).then(|| t!(payloads.and_more, count = more));
        let lines = lines.iter().map(|line| line.to_text_in(format));
        headline.into_iter().chain(lines).chain(more).chain(notes.into_iter().next()).collect()
    }
}

impl SummaryLine {
    /// Returns the text after its dangers: "[privilege] Deployment api: privileged false → true".
    pub fn to_text(&self) -> String {
        if self.dangers.is_empty() {
            return self.text.clone();
        }
        format!("[{}] {}", self.dangers.words().join(", "), self.text)
    }

    /// Like [`Self::to_text`], below a headline, which counts as destroyed only what the text marks `[destroy]`.
    fn to_text_in(&self, format: PayloadFormat) -> String {
        let is_risk = self.dangers.contains(Danger::Destroy) && self.fields(format).is_some();
        if is_risk { self.to_text().replacen("destroy", t!(payloads.destroy_risk), 1) } else { self.to_text() }
    }

    /// Returns the part that lists changed fields. `None` if the line is about a whole object or a statement.
    pub fn fields(&self, format: PayloadFormat) -> Option<&str> {
        let removals =
            [t!(summaries.destroy, name = ""), t!(summaries.remove, name = ""), t!(summaries.replace, name = "")];
        match format {
            PayloadFormat::Values => Some(&self.text),
            PayloadFormat::Sql => None,
            _ if removals.iter().any(|verb| self.text.starts_with(verb)) => None,
            _ => self.text.split_once(": ").map(|(_, fields)| fields),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ImageChange {
    /// The old image, or only its tag if several different images change.
    pub from: String,
    pub to: String,
    /// The number of places where the image changes.
    pub count: usize,
}

/// The new version of a release, from its images' tags or a setting such as `appVersion`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct VersionChange {
    pub from: String,
    pub to: String,
}
