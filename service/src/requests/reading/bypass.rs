//! Reads a request's break-glass session: the one that let it through, or the one that it started.

use crate::Error;
use crate::store::{Tx, break_glass, requests};
use governance::ids::{BreakGlassSessionId, OrganizationId};
use governance::wire::break_glass::{SessionPayload, SessionPurpose};
use governance::{Action, Request, Roster, StateName, Timestamp};

/// The break-glass session that let a request through. Every member can read a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BypassSession {
    /// The holder's name.
    pub holder: String,
    pub reason: String,
    pub review: Option<BypassReview>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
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

/// Returns the session that a request for break-glass has started, widened or recorded.
pub(super) async fn find_started_session(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
) -> Result<Option<BreakGlassSessionId>, Error> {
    if request.action != Action::BreakGlassInitiate || request.state.name() != StateName::Succeeded {
        return Ok(None);
    }
    if let Some(stored) = break_glass::find_by_request(tx, organization, request.id).await? {
        return Ok(Some(stored.session.id));
    }
    let payload = requests::payload(tx, request.id).await?;
    Ok(match payload.and_then(|payload| SessionPayload::read(request.action, &payload)?.purpose) {
        Some(SessionPurpose::AddsTo { session, .. }) => Some(session),
        _ => None,
    })
}
