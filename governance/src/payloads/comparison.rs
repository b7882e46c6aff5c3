//! A release, compared with its target's last deployment (docs/guides/changes.md). The release's policies and digests never
//! use the comparison, because the live state can differ from what was deployed.

mod choice;
mod legs;

pub use choice::{BaseDoubt, ChosenBase, PastRelease, choose_base};
pub use legs::LegsInReasons;

use crate::Timestamp;
use crate::delivery::pipelines::Origin;
use crate::ids::{MemberId, RequestId};
use crate::organization::action::Action;
use crate::organization::people::Roster;
use crate::payloads::change_summary::{ChangeSummary, ImageChange, SummaryLine, VersionChange};
use crate::payloads::danger::{Assessment, Doubt};
use crate::request::Request;
use serde::{Deserialize, Serialize};

/// The changes since the last successful deployment of the same part and the same leg.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = ReleaseComparison))]
#[serde(rename_all = "camelCase")]
pub struct Comparison {
    pub base: Base,
    /// The changes, with new dangers first.
    pub summary: ChangeSummary,
    /// Present if all images that change do so in the same way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub image: Option<ImageChange>,
    /// The dangers that the base had, too.
    pub unchanged_dangers: Vec<SummaryLine>,
    /// The code host's comparison of the two commits.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compare_url: Option<String>,
    /// The number of a later deployment of the same payload, which can have been another leg of a matrix. The
    /// comparison then shows what that one changed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub same_as: Option<u64>,
    /// The leg of a matrix that the base and the release have in common.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leg: Option<String>,
    /// Whether it was made after the request opened, so that an approver can have seen another one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_updated: bool,
    /// The number of changes. A new version counts once, with the labels that follow it. Absent before 0.6.0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change_count: Option<usize>,
    /// The release's new version, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<VersionChange>,
}

/// The deployment that a release is compared with.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = ComparisonBase))]
#[serde(rename_all = "camelCase")]
pub struct Base {
    pub id: RequestId,
    pub number: u64,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub deployed_at: Timestamp,
    /// Whether someone other than its requester approved it. `false` after break-glass, and if it needed no approval.
    pub approved_by_others: bool,
    /// Whether its payload has values that its page hides.
    pub has_secrets: bool,
}

/// The reader of a comparison.
#[derive(Clone, Copy, Debug)]
pub struct Recipient(Option<MemberId>);

impl Recipient {
    /// A chat channel that can read the compared request.
    pub const CHANNEL: Self = Self(None);

    pub const fn member(id: MemberId) -> Self {
        Self(Some(id))
    }

    /// Whether a recipient who is shown `request` can also read `other`.
    pub fn can_read(self, other: &Request, request: &Request, roster: &Roster) -> bool {
        match self.0 {
            Some(member) => other.is_readable_by(member, roster),
            None => !roster.is_restricted(&other.access_scope()) || other.access_scope() == request.access_scope(),
        }
    }
}

impl Comparison {
    /// Adds the link to the commits between the two. For a rollback, those are the commits that it takes back.
    #[must_use]
    pub fn with_commits(self, action: Action, origin: Option<&Origin>, base_origin: Option<&Origin>) -> Self {
        let (newer, older) =
            if action == Action::RollbackExecute { (base_origin, origin) } else { (origin, base_origin) };
        Self { compare_url: newer.zip(older).and_then(|(newer, older)| newer.compare_url(older)), ..self }
    }

    /// Records that the deployment with this number had the same payload. That confirms its secrets, so `has_secrets`
    /// says whether it has any.
    #[must_use]
    pub fn with_same_as(mut self, number: u64, has_secrets: bool) -> Self {
        self.same_as = Some(number);
        self.base.has_secrets |= has_secrets;
        self
    }

    /// Rewords a headline which says that nothing else changes, because the target has changed since the base.
    pub fn drop_promise(&mut self) {
        let is_only_version = self.change_count == Some(1) && self.summary.dangers.is_empty();
        if is_only_version && let Some(version) = self.summary.version_text() {
            self.summary.headline = t!(comparison.version_and_maybe_more, version);
        } else if self.summary.lines.is_empty() {
            self.summary.headline = t!(comparison.no_known_changes).to_owned();
        }
    }

    /// Whether the recipient can see the comparison, with its secrets hidden. Even "unchanged" would confirm a guessed
    /// secret, so a restricted base is only for those who can reveal them.
    pub fn is_visible_to(&self, recipient: Recipient, request: &Request, base: &Request, roster: &Roster) -> bool {
        let can_compare_secrets = !roster.is_restricted(&base.access_scope())
            || recipient.0.is_some_and(|member| base.can_reveal_secrets(member, roster));
        recipient.can_read(base, request, roster) && (can_compare_secrets || !self.base.has_secrets)
    }

    /// Whether unchanged dangers are only counted. Without another person's approval of the base, no one has seen them.
    pub const fn folds_unchanged_dangers(&self) -> bool {
        self.base.approved_by_others
    }

    /// Returns the summary that lists and messages show.
    pub fn shown_summary(&self) -> ChangeSummary {
        if self.folds_unchanged_dangers() { self.summary.clone() } else { self.with_unchanged_dangers() }
    }

    /// Returns the summary with every danger that policies found in the whole payload, or can't rule out there.
    pub fn summary_with_all_dangers(&self, whole: Assessment) -> ChangeSummary {
        let mut summary = self.with_unchanged_dangers();
        summary.dangers |= whole.dangers;
        if whole.doubt != Some(Doubt::NoBefore) {
            summary.doubt = whole.doubt.or(summary.doubt);
        }
        summary
    }

    /// Puts the unchanged dangers between the new ones and the harmless changes.
    fn with_unchanged_dangers(&self) -> ChangeSummary {
        let mut summary = self.summary.clone();
        let marked =
            |line: &SummaryLine| SummaryLine { text: t!(comparison.unchanged, line = line.text), ..line.clone() };
        let first_harmless = summary.lines.partition_point(|line| !line.dangers.is_empty());
        summary.lines.splice(first_harmless..first_harmless, self.unchanged_dangers.iter().map(marked));
        summary.dangers = self.unchanged_dangers.iter().fold(summary.dangers, |all, line| all | line.dangers);
        summary
    }

    /// Returns the image's change if it can stand for the whole release. Dangers, additions and removals come first.
    pub fn leading_image(&self) -> Option<&ImageChange> {
        let counts = self.summary.counts;
        if self.summary.dangers.is_empty() && counts.destroy + counts.add == 0 { self.image.as_ref() } else { None }
    }

    /// Returns the number of changes besides those of [`Self::leading_image`].
    pub fn further_changes(&self) -> usize {
        let in_image = match self.leading_image() {
            Some(_) if self.version.is_some() => 1,
            Some(image) => image.count,
            None => 0,
        };
        let listed: usize = self.summary.lines.iter().map(|line| line.count).sum();
        self.change_count.unwrap_or(listed + self.summary.more).saturating_sub(in_image)
    }

    /// Describes the release in a few words: "image queue:1.0 → queue:1.1", or else its first line.
    pub fn gist(&self) -> String {
        let (first, more) = match (self.leading_image(), self.summary.lines.first()) {
            (Some(ImageChange { from, to, .. }), _) => (t!(comparison.image, from, to), self.further_changes()),
            (None, Some(line)) => {
                // The line of a new object counts its dangerous fields, but the object is one change.
                let is_new_object =
                    self.change_count.is_some() && line.text.starts_with(&t!(summaries.create, name = ""));
                let in_line = if is_new_object { 1 } else { line.count };
                (line.text.clone(), self.further_changes().saturating_sub(in_line))
            }
            (None, None) => return self.summary.headline.clone(),
        };
        if more == 0 { first } else { t!(comparison.and_more, first, count = more) }
    }

    /// Returns the line above the summary in a message. `lists_all_dangers` says whether unchanged ones follow.
    pub fn heading(&self, lists_all_dangers: bool) -> String {
        let (number, count) = (self.base.number, self.unchanged_dangers.len());
        if let Some(same) = self.same_as {
            t!(comparison.since_same_payload, number, same)
        } else if !self.base.approved_by_others {
            t!(comparison.since_unapproved, number)
        } else if count > 0 && !lists_all_dangers {
            t!(comparison.since_with_dangers, number, count)
        } else {
            t!(comparison.since, number)
        }
    }
}
