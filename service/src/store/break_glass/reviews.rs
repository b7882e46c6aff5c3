//! Stores the reviews of break-glass sessions, their reminders and their follow-ups.

use super::{C, StoredSession, follow_up_rows, read, rows};
use crate::Error;
use crate::store::Tx;
use crate::store::audit::events;
use chrono::NaiveDate;
use governance::Timestamp;
use governance::break_glass::{FollowUp, SessionReviewReport, SessionTransition};
use governance::ids::{BreakGlassSessionId, FollowUpId, MemberId, OrganizationId};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, Set};
use uuid::Uuid;

/// Finds a follow-up and the session whose review created it.
pub async fn find_follow_up(
    tx: &Tx,
    organization: OrganizationId,
    id: FollowUpId,
) -> Result<Option<(StoredSession, FollowUp)>, Error> {
    let candidate = follow_up_rows::Entity::find_by_id(id.0)
        .filter(follow_up_rows::Column::OrganizationId.eq(organization.0))
        .one(&**tx)
        .await?;
    let Some(row) = candidate else { return Ok(None) };
    let stored = read(tx, organization, BreakGlassSessionId(row.session_id)).await?;
    let all = stored.review.iter().flat_map(|review| &review.report.follow_ups);
    let found = all.into_iter().find(|candidate| candidate.id == id).cloned();
    Ok(found.map(|found| (stored, found)))
}

/// Stores a review with its follow-ups, and appends its events.
///
/// Fails with [`governance::Refusal::AlreadyReviewed`] if someone else reviewed the session first.
pub async fn insert_review(
    tx: &Tx,
    organization: OrganizationId,
    step: &SessionTransition,
    reviewer: MemberId,
    report: &SessionReviewReport,
    at: Timestamp,
) -> Result<(), Error> {
    let session = step.session.id;
    let changed = rows::Entity::update_many()
        .col_expr(C::ReviewedAt, Expr::value(at))
        .col_expr(C::ReviewedBy, Expr::value(reviewer.0))
        .col_expr(C::Account, Expr::value(report.account.as_str()))
        .col_expr(C::Justified, Expr::value(report.justified))
        .filter(C::Id.eq(session.0))
        .filter(C::ReviewedAt.is_null())
        .exec(&**tx)
        .await?;
    if changed.rows_affected != 1 {
        return Err(governance::Refusal::AlreadyReviewed.into());
    }
    let rows = (0..).zip(&report.follow_ups).map(|(position, follow_up)| follow_up_rows::ActiveModel {
        id: Set(follow_up.id.0),
        organization_id: Set(organization.0),
        session_id: Set(session.0),
        position: Set(position),
        what: Set(follow_up.what.clone()),
        owner_id: Set(follow_up.owner.0),
        due: Set(follow_up.due),
        overdue_at: Set(None),
        done_at: Set(None),
        done_by: Set(None),
    });
    let rows: Vec<_> = rows.collect();
    if !rows.is_empty() {
        follow_up_rows::Entity::insert_many(rows).exec_without_returning(&**tx).await?;
    }
    events::append(tx, organization, step.events()).await.map(drop)
}

/// Marks a follow-up as done and appends its events.
pub async fn mark_follow_up_done(
    tx: &Tx,
    organization: OrganizationId,
    step: &SessionTransition,
    follow_up: &FollowUp,
) -> Result<(), Error> {
    follow_up_rows::Entity::update_many()
        .col_expr(follow_up_rows::Column::DoneAt, Expr::value(follow_up.done.map(|(at, _)| at)))
        .col_expr(follow_up_rows::Column::DoneBy, Expr::value(follow_up.done.map(|(_, by)| by.0)))
        .filter(follow_up_rows::Column::Id.eq(follow_up.id.0))
        .exec(&**tx)
        .await?;
    events::append(tx, organization, step.events()).await.map(drop)
}

/// Returns the open follow-ups that are due on or before `day` and not yet marked as overdue, in all organizations.
pub async fn follow_ups_due_by(
    tx: &Tx,
    day: NaiveDate,
    limit: u64,
) -> Result<Vec<(OrganizationId, FollowUpId)>, Error> {
    use follow_up_rows::Column;
    let query = follow_up_rows::Entity::find().filter(Column::DoneAt.is_null()).filter(Column::OverdueAt.is_null());
    let query = query.filter(Column::Due.lte(day)).order_by_asc(Column::Due).order_by_asc(Column::Id).limit(limit);
    let query = query.select_only().columns([Column::OrganizationId, Column::Id]);
    let rows: Vec<(Uuid, Uuid)> = query.into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(|(organization, id)| (OrganizationId(organization), FollowUpId(id))).collect())
}

/// Marks a follow-up as overdue and appends its events. Returns `false` and appends nothing if the follow-up is already
/// done or marked.
pub async fn mark_follow_up_overdue(
    tx: &Tx,
    organization: OrganizationId,
    step: &SessionTransition,
    id: FollowUpId,
    at: Timestamp,
) -> Result<bool, Error> {
    let changed = follow_up_rows::Entity::update_many()
        .col_expr(follow_up_rows::Column::OverdueAt, Expr::value(at))
        .filter(follow_up_rows::Column::Id.eq(id.0))
        .filter(follow_up_rows::Column::DoneAt.is_null())
        .filter(follow_up_rows::Column::OverdueAt.is_null())
        .exec(&**tx)
        .await?;
    if changed.rows_affected == 0 {
        return Ok(false);
    }
    events::append(tx, organization, step.events()).await?;
    Ok(true)
}

/// Records that a review's reminder or, if `overdue`, its overdue report was sent, and appends its events.
pub async fn record_review_notice(
    tx: &Tx,
    organization: OrganizationId,
    step: &SessionTransition,
    overdue: bool,
    at: Timestamp,
) -> Result<(), Error> {
    let column = if overdue { C::OverdueAt } else { C::RemindedAt };
    rows::Entity::update_many()
        .col_expr(column, Expr::value(at))
        .filter(C::Id.eq(step.session.id.0))
        .exec(&**tx)
        .await?;
    events::append(tx, organization, step.events()).await.map(drop)
}
