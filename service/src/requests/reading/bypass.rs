//! Reads who let a request through with break-glass, why, and what the session's review found.

use crate::Error;
use crate::store::{Tx, break_glass};
use governance::ids::OrganizationId;
use governance::{Request, Roster, Timestamp};

/// The break-glass session that let a request through. Every member can read a session.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BypassSession {
    /// The holder's name.
    pub holder: String,
    pub reason: String,
    pub review: Option<BypassReview>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct BypassReview {
    /// The reviewer's name.
    pub reviewer: String,
    pub is_justified: bool,
    pub at: Timestamp,
}

impl BypassSession {
    /// Returns a session that has no review yet.
    pub const fn new(holder: String, reason: String) -> Self {
        Self { holder, reason, review: None }
    }
}

pub(super) async fn load_bypass_session(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    roster: &Roster,
) -> Result<Option<BypassSession>, Error> {
    let Some(id) = request.session else { return Ok(None) };
    let stored = break_glass::read_without_follow_ups(tx, organization, id).await?;
    let review = stored.review.map(|review| BypassReview {
        reviewer: roster.member_name(review.reviewer).to_owned(),
        is_justified: review.report.justified,
        at: review.reviewed_at,
    });
    let holder = roster.member_name(stored.session.holder).to_owned();
    Ok(Some(BypassSession { review, ..BypassSession::new(holder, stored.session.reason) }))
}
