//! The second person behind a request that a colleague's re-run opened (docs/guides/service-accounts.md).
//!
//! Ana starts a job, it fails, and Bo runs it again. One of them is the new request's requester, and the other is its
//! co-requester. A policy that bars the requester bars both. Being a co-requester gives no rights.

use super::Roster;
use crate::ids::{MemberId, RequestId};

impl Roster {
    /// Adds co-requesters. The roster holds them, so that no evaluation of a request can miss one.
    #[must_use]
    pub fn with_co_requesters(mut self, all: impl IntoIterator<Item = (RequestId, MemberId)>) -> Self {
        self.data.co_requesters.extend(all);
        self
    }

    pub fn co_requester(&self, request: RequestId) -> Option<MemberId> {
        self.data.co_requesters.get(&request).copied()
    }
}
