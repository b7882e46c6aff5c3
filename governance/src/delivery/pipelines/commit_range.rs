//! The commits that a release adds to its target's last deployment.

use super::commits::{Commit, CommitHistory, cut_at};
use super::origin::{Origin, short_commit};
use crate::Timestamp;
use crate::ids::RequestId;
use crate::organization::action::Action;
use serde::{Deserialize, Serialize};

/// Pages fold further commits, and messages leave them out.
const MAX_SHOWN_COMMITS: usize = 5;

/// The commits between a deployment's base and its job's commit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CommitRange {
    pub base: CommitBase,
    /// The code host's comparison of the two commits.
    pub compare_url: String,
    /// The job's commit and its first parents, the newest first. Empty if they can't be proved.
    pub items: Vec<Commit>,
}

/// The deployment that the commits follow.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CommitBase {
    pub id: RequestId,
    pub number: u64,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub deployed_at: Timestamp,
    pub commit: String,
}

impl CommitBase {
    /// Returns `None` if the deployment's commit isn't known.
    pub fn new(id: RequestId, number: u64, deployed_at: Timestamp, origin: &Origin) -> Option<Self> {
        Some(Self { id, number, deployed_at, commit: origin.deployed_commit()?.to_owned() })
    }
}

impl CommitRange {
    /// Returns a range without items, or `None` unless the two have different commits of one repository. For a
    /// rollback, the link shows the commits that it takes back.
    pub fn new(action: Action, origin: &Origin, base: CommitBase, base_origin: &Origin) -> Option<Self> {
        let (newer, older) =
            if action == Action::RollbackExecute { (base_origin, origin) } else { (origin, base_origin) };
        Some(Self { base, compare_url: newer.compare_url(older)?, items: Vec::new() })
    }

    #[must_use]
    pub fn with_history(self, history: CommitHistory) -> Self {
        Self { items: history.since(&self.base.commit), ..self }
    }

    /// Takes the items from the same release's range for an earlier base, if they reach this one.
    #[must_use]
    pub fn with_items_of(self, earlier: Self) -> Self {
        let mut items = earlier.items;
        if earlier.base.commit != self.base.commit {
            cut_at(&mut items, &self.base.commit);
        }
        Self { items, ..self }
    }

    /// Returns the items to show, and the earlier ones.
    pub fn split_items(&self) -> (&[Commit], &[Commit]) {
        self.items.split_at(self.items.len().min(MAX_SHOWN_COMMITS))
    }

    /// Returns the note that a list with a merge needs.
    pub fn merge_note(&self) -> Option<&'static str> {
        self.items.iter().any(|commit| commit.is_merge).then_some(t!(comparison.merge_note))
    }

    /// Returns the lines for a message or a terminal. There are none without items.
    pub fn to_text(&self) -> Vec<String> {
        let (shown, earlier) = self.split_items();
        if shown.is_empty() {
            return Vec::new();
        }
        let mut lines = vec![t!(comparison.commits_since, number = self.base.number)];
        for commit in shown {
            let line = format!("{} {}", commit.short_id(), commit.title);
            lines.push([line].into_iter().chain(commit.byline()).collect::<Vec<_>>().join(" · "));
        }
        if !earlier.is_empty() {
            lines.push(t!(comparison.earlier_commits).to_owned());
        }
        lines.extend(self.merge_note().map(str::to_owned));
        lines
    }
}

impl Commit {
    pub fn short_id(&self) -> &str {
        short_commit(&self.id)
    }

    /// Returns "Ana", or "Ana · merge".
    pub fn byline(&self) -> Option<String> {
        let merge = self.is_merge.then_some(t!(comparison.merge));
        let parts = Vec::from_iter(self.author.as_deref().into_iter().chain(merge));
        (!parts.is_empty()).then(|| parts.join(" · "))
    }
}
