//! The facts about one request that [`Request`](crate::Request) has no field for, because that type can't grow.
//!
//! They're kept in the directory and the sessions, where the released setters put them. Callers needn't know that. A
//! request's co-requester isn't among them. It's in the roster, so that no evaluation of a quorum can miss it.

use super::Facts;
use crate::danger::Dangers;
use crate::ids::{BreakGlassSessionId, RequestId};
use crate::queue::QueuePosition;
use crate::superseding::Lineage;

/// The default is right for a plain request: one that a person opened, and that nothing holds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RequestFacts {
    /// The dangers that its payload can't have, although it wasn't read in full.
    pub ruled_out: Dangers,
    /// The pipeline run that opened it, which decides its order.
    pub lineage: Lineage,
    /// The requests that go before it on its target.
    pub queue_position: QueuePosition,
    /// The break-glass session for which it opened despite a freeze.
    pub awaited_session: Option<BreakGlassSessionId>,
    /// The request that has since recorded a change on its target, made during an outage.
    pub outage_record: Option<RequestId>,
}

impl Facts {
    /// Returns what these facts know about a request.
    pub fn for_request(&self, id: RequestId) -> RequestFacts {
        RequestFacts {
            ruled_out: self.directory.ruled_out(id),
            lineage: self.directory.lineage(id),
            queue_position: self.directory.queue_position(id),
            awaited_session: self.sessions.awaited_session(id),
            outage_record: self.sessions.outage_record(),
        }
    }

    /// Adds facts about a request. Start from [`Self::for_request`] to keep its position in the queue.
    ///
    /// Many requests can have dangers that are ruled out, and lineages. The other facts are kept for one at a time,
    /// and `outage_record` isn't kept by ID. An empty value leaves an earlier one, except for the queue position.
    #[must_use]
    pub fn with_request(mut self, id: RequestId, request: RequestFacts) -> Self {
        self.directory =
            self.directory.with_ruled_out([(id, request.ruled_out)]).with_lineages([(id, request.lineage)]);
        if self.directory.queue_position(id) != request.queue_position {
            self.directory = self.directory.with_queue_position(id, request.queue_position);
        }
        if let Some(session) = request.awaited_session {
            self.sessions = self.sessions.awaited_by(id, session);
        }
        if let Some(record) = request.outage_record {
            self.sessions = self.sessions.with_outage_record(record);
        }
        self
    }
}
