//! Filters and paginates break-glass sessions.
//!
//! Each page scans an index in list order, from the cursor until the page is full. So its cost doesn't depend on the
//! total number of sessions. `service/tests/break_glass/plans.rs` checks the query plans on both databases.

use super::{C, StoredSession, has_ended_by, load_with_reviews, rows, select_for_organization};
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::events as log;
use crate::store::requests::search::likely;
use chrono::TimeDelta;
use governance::Timestamp;
use governance::event::{EventDetail, EventKind};
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId};
use governance::wire::break_glass::SkippedView;
use sea_orm::sea_query::{Expr, ExprTrait, Func};
use sea_orm::{ColumnTrait, Condition, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Filters sessions by their state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SessionStateFilter {
    /// Active at the given time.
    Active(Timestamp),
    /// Ended by the given time.
    Ended(Timestamp),
    /// Ended by the given time and not reviewed. Listed oldest first.
    AwaitingReview(Timestamp),
    /// Not reviewed, and past the review deadline at time `at`. Listed oldest first.
    Overdue {
        at: Timestamp,
        /// The time allowed for a review. Used for sessions whose end, and so their deadline, isn't recorded yet.
        review_period: TimeDelta,
    },
    Reviewed,
    /// Reviewed with the given verdict.
    WithVerdict {
        justified: bool,
    },
    #[default]
    All,
}

/// The filters of a session list. `None` matches all sessions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SessionCriteria {
    pub state: SessionStateFilter,
    pub holder: Option<MemberId>,
    /// The earliest start time, inclusive.
    pub from: Option<Timestamp>,
    /// The latest start time, exclusive.
    pub until: Option<Timestamp>,
}

impl SessionCriteria {
    fn is_oldest_first(&self) -> bool {
        matches!(self.state, SessionStateFilter::AwaitingReview(_) | SessionStateFilter::Overdue { .. })
    }
}

/// A pagination cursor: the start time and id of a session.
pub type SessionPosition = (Timestamp, BreakGlassSessionId);

/// Returns the matching sessions after the cursor, newest first unless the [`SessionStateFilter`] says otherwise.
pub async fn find(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &SessionCriteria,
    after: Option<SessionPosition>,
    limit: u64,
) -> Result<Vec<StoredSession>, Error> {
    load_with_reviews(tx, select(organization, criteria, after, limit).all(&**tx).await?).await
}

/// Builds the query for [`find`].
pub fn select(
    organization: OrganizationId,
    criteria: &SessionCriteria,
    after: Option<SessionPosition>,
    limit: u64,
) -> Select<rows::Entity> {
    let oldest_first = criteria.is_oldest_first();
    // SQLite seeks an index with only one bound per side, so drop the time bound unless it's tighter than the cursor.
    let (from, until) = match after {
        Some((at, _)) if oldest_first => (criteria.from.filter(|from| *from > at), criteria.until),
        Some((at, _)) => (criteria.from, criteria.until.filter(|until| *until <= at)),
        None => (criteria.from, criteria.until),
    };
    let mut query = select_by_state(organization, criteria.state);
    if let Some(holder) = criteria.holder {
        query = query.filter(C::HolderId.eq(holder.0));
    }
    if let Some(from) = from {
        query = query.filter(C::StartedAt.gte(from));
    }
    if let Some(until) = until {
        query = query.filter(C::StartedAt.lt(until));
    }
    if let Some((at, id)) = after {
        let column = |column: C| Expr::col((rows::Entity, column));
        let sort_key = Expr::tuple([column(C::StartedAt), column(C::Id)]);
        let cursor = Expr::tuple([Expr::value(at), Expr::value(id.0)]);
        query = query.filter(if oldest_first { sort_key.gt(cursor) } else { sort_key.lt(cursor) });
    }
    let query = if oldest_first {
        query.order_by_asc(C::StartedAt).order_by_asc(C::Id)
    } else {
        query.order_by_desc(C::StartedAt).order_by_desc(C::Id)
    };
    query.limit(limit)
}

/// Counts an organization's sessions in the given state.
pub async fn count(tx: &Tx, organization: OrganizationId, state: SessionStateFilter) -> Result<u64, Error> {
    Ok(select_by_state(organization, state).count(&**tx).await?)
}

fn select_by_state(organization: OrganizationId, state: SessionStateFilter) -> Select<rows::Entity> {
    let all = select_for_organization(organization);
    match state {
        SessionStateFilter::All => all,
        // Active sessions have no review. The redundant filter limits the scan to the few unreviewed sessions.
        SessionStateFilter::Active(at) => {
            all.filter(C::ReviewedAt.is_null()).filter(C::EndedAt.is_null()).filter(C::EndsAt.gt(at))
        }
        SessionStateFilter::Ended(at) => all.filter(has_ended_by(at)),
        SessionStateFilter::AwaitingReview(at) => all.filter(C::ReviewedAt.is_null()).filter(has_ended_by(at)),
        SessionStateFilter::Overdue { at, review_period: within } => {
            let end_not_recorded = Condition::all().add(C::EndedAt.is_null()).add(C::EndsAt.lte(at - within));
            all.filter(C::ReviewedAt.is_null())
                .filter(Condition::any().add(C::ReviewDueAt.lte(at)).add(end_not_recorded))
        }
        SessionStateFilter::Reviewed => all.filter(C::ReviewedAt.is_not_null()),
        SessionStateFilter::WithVerdict { justified: true } => all.filter(likely(C::Justified.eq(true))),
        // SQLite only uses the partial index if this expression matches the index's condition exactly.
        SessionStateFilter::WithVerdict { justified: false } => {
            all.filter(Expr::col((rows::Entity, C::Justified)).not())
        }
    }
}

/// Returns the policies and freezes that each session skipped, according to its events. Unreadable events are ignored
/// here, because verifying the audit log reports them.
pub async fn load_skipped(
    tx: &Tx,
    organization: OrganizationId,
    ids: impl IntoIterator<Item = BreakGlassSessionId>,
) -> Result<BTreeMap<BreakGlassSessionId, SkippedView>, Error> {
    let rows: Vec<(Option<Uuid>, String)> = select_bypass_events(organization, ids).into_tuple().all(&**tx).await?;
    let mut skipped: BTreeMap<BreakGlassSessionId, SkippedView> = BTreeMap::new();
    for (session, detail) in rows {
        let detail = json::deserialize::<EventDetail>(&detail);
        if let (Some(session), Ok(EventDetail::BreakGlassBypassed { policies, freezes, .. })) = (session, detail) {
            skipped.entry(BreakGlassSessionId(session)).or_default().add(policies, freezes);
        }
    }
    Ok(skipped)
}

/// Builds the query for [`load_skipped`]. A pipeline can skip the same policies for hundreds of requests. Those events'
/// JSON differs only in its last number, the session's remaining seconds, so the query returns one event per group.
pub fn select_bypass_events(
    organization: OrganizationId,
    ids: impl IntoIterator<Item = BreakGlassSessionId>,
) -> Select<log::Entity> {
    let without_seconds = Func::cust("rtrim").args([Expr::col(log::Column::Happening), Expr::value("-0123456789}")]);
    log::Entity::find()
        .select_only()
        .column(log::Column::SessionId)
        .column_as(log::Column::Happening.min(), "event")
        .filter(log::Column::OrganizationId.eq(organization.0))
        .filter(log::Column::SessionId.is_in(ids.into_iter().map(|id| id.0)))
        // Avoid the index on `kind`, which would scan every bypass ever recorded.
        .filter(likely(log::Column::Kind.eq(EventKind::BreakGlassBypassed.key())))
        .group_by(log::Column::SessionId)
        .group_by(without_seconds)
        .order_by_asc(log::Column::SessionId)
        .order_by_asc(log::Column::Sequence.min())
}
