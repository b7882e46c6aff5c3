//! The state of break-glass sessions: what each covers, which are active, and which need a review.
//! [`crate::break_glass`] starts and ends them.

mod active;
mod limits;
mod owed_review;
mod stated;

pub use active::{Sessions, is_holder_authorized};
pub use limits::{Limits, SessionHistory};
pub use owed_review::{OwedReview, ReviewUrgency};
pub use stated::StatedPeriod;

use crate::Timestamp;
use crate::ids::{BreakGlassSessionId, MemberId, RequestId, TokenId};
use crate::organization::action::Action;
use crate::organization::resources::{Place, Resources, Target};
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The actions and resources for which a session's holder can bypass approvals. `actions` and `scope` each hold at
/// least one entry. An empty set would cover nothing, never everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// The actions that bypass approval. Never includes `break_glass.initiate`.
    pub actions: BTreeSet<Action>,
    /// The resources that the session covers, which can include the organization.
    pub scope: BTreeSet<Place>,
    /// The holder's API tokens whose requests the session also covers.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub tokens: BTreeSet<TokenId>,
}

impl Grant {
    /// Returns whether the grant covers the action at all of these targets.
    pub fn covers(&self, action: Action, targets: &[Target], resources: &Resources) -> bool {
        let is_in_scope =
            |target: &Target| Place::for_target(target, resources).any(|place| self.scope.contains(&place));
        self.actions.contains(&action) && !targets.is_empty() && targets.iter().all(is_in_scope)
    }

    /// Lists the covered resources, such as "api / production, eu-1".
    pub fn describe_scope(&self, resources: &Resources) -> String {
        self.scope.iter().map(|place| place.name(resources)).collect::<Vec<_>>().join(", ")
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Session {
    pub id: BreakGlassSessionId,
    pub holder: MemberId,
    /// The request that started this session.
    pub request: RequestId,
    pub grant: Grant,
    /// The holder's reason, shown with every event of the session.
    pub reason: String,
    pub started_at: Timestamp,
    /// The scheduled end. From this instant on, nothing is bypassed.
    pub ends_at: Timestamp,
    /// The actual end, once it's recorded.
    pub end: Option<SessionEnd>,
}

/// The recorded end of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionEnd {
    /// The instant from which the session bypasses nothing.
    pub at: Timestamp,
    /// The member who revoked the session or made its holder ineligible, and the reason. `None` if the session expired.
    pub revoked: Option<(MemberId, String)>,
    /// The review's deadline, based on the limits in effect when the session ended.
    pub review_due: Timestamp,
}

impl Session {
    /// Returns the recorded end, or else the scheduled end.
    pub fn end_time(&self) -> Timestamp {
        self.end.as_ref().map_or(self.ends_at, |end| end.at)
    }

    /// Returns whether the session is active at `at`, which comes from [`Sessions::effective_now`].
    pub fn is_active(&self, at: Timestamp) -> bool {
        self.started_at <= at && !self.has_ended(at)
    }

    /// Returns whether the session has ended at `at`, which comes from [`Sessions::effective_now`].
    pub fn has_ended(&self, at: Timestamp) -> bool {
        self.end.is_some() || at >= self.ends_at
    }

    /// Returns the session's actual duration, or its scheduled duration if no end is recorded.
    pub fn length(&self) -> TimeDelta {
        self.end_time() - self.started_at
    }

    /// Returns the subject of a session's events, which includes the holder's name.
    pub fn subject(holder: &str) -> String {
        format!("break-glass session of {holder}")
    }
}
