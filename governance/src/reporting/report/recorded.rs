//! The break-glass sessions that people recorded after an outage. Their changes have no requests.

use super::selection::{Selection, Subject};
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::event::EventDetail;
use crate::ids::BreakGlassSessionId;
use crate::organization::action::Action;
use crate::reporting::evidence::Evidence;
use crate::support::sessions::StatedPeriod;
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Clone, Debug)]
pub(super) struct RecordedSession {
    pub id: BreakGlassSessionId,
    pub event: u64,
    pub at: Timestamp,
    pub stated: StatedPeriod,
    actions: BTreeSet<Action>,
    scope: String,
    pub subject: Arc<Subject>,
}

impl RecordedSession {
    pub fn read(entry: &SealedEntry, detail: &EventDetail, evidence: &Evidence) -> Option<Self> {
        let recorded = evidence.recorded_later.as_ref()?;
        let EventDetail::BreakGlassStarted { actions, scope, .. } = detail else { return None };
        Some(Self {
            id: entry.session?,
            event: entry.sequence,
            at: entry.at,
            stated: recorded.period.clone(),
            actions: actions.clone(),
            scope: scope.clone(),
            subject: Arc::new(Subject::for_targets(entry, &recorded.targets)),
        })
    }

    /// Returns its actions and targets in words.
    pub fn headline(&self, name: impl Fn(Action) -> String) -> String {
        let actions = Vec::from_iter(self.actions.iter().copied().map(name)).join(", ");
        t!(report.recorded_subject, actions, scope = self.scope)
    }

    /// The time of recording always counts, so that stated times can't move a session out of every report.
    pub fn is_in_period(&self, selection: &Selection) -> bool {
        [self.at, self.stated.from, self.stated.until].into_iter().any(|at| selection.contains(at))
    }
}
