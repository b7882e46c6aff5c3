//! The periods of weaker protection, as the report lists them.

use super::selection::Subject;
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::authoring::analysis::Change;
use crate::authoring::policy_file::Planned;
use crate::event::EventDetail;
use crate::ids::RequestId;
use crate::reporting::evidence::{Evidence, Uncovered};
use crate::reporting::target_history::TargetHistory;
use serde::Serialize;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct WeakerPeriod {
    /// The sequence number of the event that weakened protection.
    pub event: u64,
    pub from: Timestamp,
    /// `None` if the period hasn't ended at the end of the log.
    pub until: Option<Timestamp>,
    pub change: String,
    pub by: String,
    /// Whether the period's start or end can depend on an erased label, or on a rename before 0.4.0.
    pub uncertain: bool,
    /// The change without its details.
    #[serde(skip)]
    pub(super) headline: String,
    /// The targets that lost protection.
    #[serde(skip)]
    pub(super) subject: Arc<Subject>,
    /// The request that made the change.
    #[serde(skip)]
    pub(super) request: Option<RequestId>,
    /// Whether the change also made something stricter, as replacing one approver by another does.
    #[serde(skip)]
    pub(super) is_exchange: bool,
    /// Whether the server couldn't tell if the change is weaker, as for one more mapped Kubernetes user.
    #[serde(skip)]
    pub(super) is_undecided: bool,
}

impl WeakerPeriod {
    /// Starts a period. `request` is the subject of the request that made the change, if there is one.
    pub(super) fn new(
        entry: &SealedEntry,
        detail: &EventDetail,
        evidence: &Evidence,
        request: Option<&Subject>,
        known: &TargetHistory,
    ) -> Self {
        let mut in_words = format!("{}: {}", entry.subject, detail.sentence());
        if !evidence.uncovered.is_empty() {
            in_words = Uncovered::add_to(&in_words, &evidence.uncovered);
        }
        let summary = evidence.summary.as_ref();
        Self {
            event: entry.sequence,
            from: entry.at,
            until: None,
            change: summary.map_or_else(|| in_words.clone(), Planned::line),
            by: detail.system_actor_name(),
            uncertain: false,
            headline: summary.map_or(in_words, Planned::headline),
            subject: Arc::new(Subject::for_loss(entry, evidence, request).with_environment_ids(known)),
            request: entry.request,
            is_exchange: evidence.effect() == Some(Change::Both),
            is_undecided: evidence.effect() == Some(Change::Undecided),
        }
    }

    pub(super) const fn is_only_possible(&self) -> bool {
        self.uncertain || self.is_undecided
    }
}
