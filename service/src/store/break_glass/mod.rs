//! Stores break-glass sessions, their reviews and their follow-ups.

pub mod follow_ups;
mod lists;
mod reviews;
mod search;
mod sessions;
mod waiting;

pub use lists::{
    bypassed_requesters, bypassed_requests, count_bypassed_requests, due_for_review_notice, due_to_end,
    organizations_with_pending_reviews,
};
pub use reviews::{
    find_follow_up, follow_ups_due_by, insert_review, mark_follow_up_done, mark_follow_up_overdue, record_review_notice,
};
pub use search::{
    SessionCriteria, SessionPosition, SessionStateFilter, count, find, load_skipped, select, select_bypass_events,
};
pub use sessions::{
    end, end_if_due, find_by_request, insert, insert_recorded, list_unended, load_history, read, read_many,
    read_without_follow_ups, widen,
};
pub use waiting::{awaiting_requests, waiting_near};

use super::Tx;
use super::database::json;
use super::entities::{break_glass_follow_ups as follow_up_rows, break_glass_sessions as rows};
use crate::Error;
use governance::Timestamp;
use governance::break_glass::{FollowUp, Grant, Session, SessionEnd, SessionReviewReport};
use governance::ids::{BreakGlassSessionId, FollowUpId, MemberId, OrganizationId, RequestId};
use governance::wire::break_glass::StatedPeriod;
use rows::Column as C;
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, Select};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A break-glass session with its review state.
#[derive(Clone, Debug, PartialEq)]
pub struct StoredSession {
    pub session: Session,
    pub review: Option<StoredSessionReview>,
    /// The time when the reviewers were reminded.
    pub reminded_at: Option<Timestamp>,
    /// The time when the review was reported as overdue.
    pub overdue_at: Option<Timestamp>,
    /// The stated times, if the session was recorded after an outage.
    pub recorded_later: Option<StatedPeriod>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct StoredSessionReview {
    pub reviewed_at: Timestamp,
    pub reviewer: MemberId,
    pub report: SessionReviewReport,
}

fn has_ended_by(at: Timestamp) -> Condition {
    Condition::any().add(C::EndedAt.is_not_null()).add(C::EndsAt.lte(at))
}

fn select_for_organization(organization: OrganizationId) -> Select<rows::Entity> {
    rows::Entity::find().filter(C::OrganizationId.eq(organization.0))
}

/// Converts rows to sessions, loading the follow-ups of their reviews.
async fn load_with_reviews(tx: &Tx, rows: Vec<rows::Model>) -> Result<Vec<StoredSession>, Error> {
    let follow_up_query = follow_up_rows::Entity::find()
        .filter(follow_up_rows::Column::SessionId.is_in(rows.iter().map(|row| row.id)))
        .order_by_asc(follow_up_rows::Column::Position);
    let mut by_session: BTreeMap<Uuid, Vec<FollowUp>> = BTreeMap::new();
    for row in follow_up_query.all(&**tx).await? {
        by_session.entry(row.session_id).or_default().push(FollowUp {
            id: FollowUpId(row.id),
            what: row.what,
            owner: MemberId(row.owner_id),
            due: row.due,
            done: row.done_at.zip(row.done_by.map(MemberId)),
        });
    }
    let to_stored = |row: rows::Model| stored_from_row(&row, by_session.remove(&row.id).unwrap_or_default());
    rows.into_iter().map(to_stored).collect()
}

fn stored_from_row(row: &rows::Model, follow_ups: Vec<FollowUp>) -> Result<StoredSession, Error> {
    let review =
        row.reviewed_at.zip(row.reviewed_by).zip(row.justified).map(|((at, by), justified)| StoredSessionReview {
            reviewed_at: at,
            reviewer: MemberId(by),
            report: SessionReviewReport { account: row.account.clone(), justified, follow_ups },
        });
    Ok(StoredSession {
        session: session_from_row(row)?,
        review,
        reminded_at: row.reminded_at,
        overdue_at: row.overdue_at,
        recorded_later: row.stated_from.zip(row.stated_until).map(|(from, until)| StatedPeriod { from, until }),
    })
}

fn session_from_row(row: &rows::Model) -> Result<Session, Error> {
    let revoked = row.revoked_by.map(|by| (MemberId(by), row.revoked_because.clone()));
    let end = row.ended_at.zip(row.review_due_at).map(|(at, review_due)| SessionEnd { at, revoked, review_due });
    if end.is_none() && row.ended_at.is_some() {
        return Err(Error::internal("an ended break-glass session has no review deadline"));
    }
    Ok(Session {
        id: BreakGlassSessionId(row.id),
        holder: MemberId(row.holder_id),
        request: RequestId(row.request_id),
        grant: Grant {
            actions: json::deserialize(&row.actions)?,
            scope: json::deserialize(&row.scope)?,
            tokens: json::deserialize(&row.tokens)?,
        },
        reason: row.reason.clone(),
        started_at: row.started_at,
        ends_at: row.ends_at,
        end,
    })
}
