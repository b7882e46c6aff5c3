//! Follows an organization's setup, which ends when reviewers first approve a request.

use crate::audit::SealedEntry;
use crate::event::EventKind;
use crate::ids::RequestId;
use std::collections::BTreeSet;

#[derive(Clone, Debug, Default)]
pub(super) struct Setup {
    pub is_over: bool,
    /// The requests that got a review during it.
    reviewed: BTreeSet<RequestId>,
}

impl Setup {
    pub fn read(&mut self, entry: &SealedEntry, kind: EventKind) {
        if self.is_over {
            return;
        }
        let Some(request) = entry.request else { return };
        match kind {
            EventKind::RequestReviewed => _ = self.reviewed.insert(request),
            EventKind::RequestApproved => self.is_over = self.reviewed.contains(&request),
            _ => {}
        }
    }
}
