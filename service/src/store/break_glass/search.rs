//! Finding sessions for lists.
//!
//! Sessions are walked along an index that stands in the order of the list, from where the last page ended until the page
//! is full. So a page costs the same however many sessions there were. `service/tests/break_glass_plans.rs` checks how both
//! databases run it.

use super::{C, StoredSession, kept, of, over, rows};
use crate::Error;
use crate::store::entities::events as log;
use crate::store::search::common;
use crate::store::{Tx, json};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::event::{EventKind, Happening};
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId};
use governance::wire::break_glass::SkippedView;
use sea_orm::sea_query::{Expr, ExprTrait, Func};
use sea_orm::{ColumnTrait, Condition, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Which sessions a list shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Which {
    /// Active at an instant.
    Active(Timestamp),
    /// Over at an instant.
    Over(Timestamp),
    /// Over at an instant and not reviewed, the oldest first.
    Owing(Timestamp),
    /// Not reviewed although the review was due, the oldest first. `within` is the time for reviews of sessions whose end
    /// isn't written down yet.
    Overdue {
        at: Timestamp,
        within: TimeDelta,
    },
    Reviewed,
    /// Reviewed, and found to be justified or not.
    Found {
        justified: bool,
    },
    #[default]
    All,
}

/// What to look for; absent parts do not restrict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Criteria {
    pub which: Which,
    pub holder: Option<MemberId>,
    /// Started not before.
    pub from: Option<Timestamp>,
    /// Started before.
    pub until: Option<Timestamp>,
}

impl Criteria {
    fn oldest_first(&self) -> bool {
        matches!(self.which, Which::Owing(_) | Which::Overdue { .. })
    }
}

/// Where a session stands in a list.
pub type Position = (Timestamp, BreakGlassSessionId);

/// Sessions that fit, the newest first (but see [`Which`]), after a position.
pub async fn find(
    tx: &Tx,
    organization: OrganizationId,
    criteria: &Criteria,
    after: Option<Position>,
    limit: u64,
) -> Result<Vec<StoredSession>, Error> {
    kept(tx, select(organization, criteria, after, limit).all(&**tx).await?).await
}

/// The statement of [`find`].
pub fn select(
    organization: OrganizationId,
    criteria: &Criteria,
    after: Option<Position>,
    limit: u64,
) -> Select<rows::Entity> {
    let oldest_first = criteria.oldest_first();
    // SQLite goes along its index from one bound alone: the position, unless the span of time is narrower.
    let (from, until) = match after {
        Some((at, _)) if oldest_first => (criteria.from.filter(|from| *from > at), criteria.until),
        Some((at, _)) => (criteria.from, criteria.until.filter(|until| *until <= at)),
        None => (criteria.from, criteria.until),
    };
    let mut query = those(organization, criteria.which);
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
        let place = Expr::tuple([column(C::StartedAt), column(C::Id)]);
        let last = Expr::tuple([Expr::value(at), Expr::value(id.0)]);
        query = query.filter(if oldest_first { place.gt(last) } else { place.lt(last) });
    }
    let query = if oldest_first {
        query.order_by_asc(C::StartedAt).order_by_asc(C::Id)
    } else {
        query.order_by_desc(C::StartedAt).order_by_desc(C::Id)
    };
    query.limit(limit)
}

/// How many sessions of an organization such a list holds in all.
pub async fn count(tx: &Tx, organization: OrganizationId, which: Which) -> Result<u64, Error> {
    Ok(those(organization, which).count(&**tx).await?)
}

fn those(organization: OrganizationId, which: Which) -> Select<rows::Entity> {
    let all = of(organization);
    match which {
        Which::All => all,
        // What is active has no review: said here, it is found among the few without one.
        Which::Active(at) => all.filter(C::ReviewedAt.is_null()).filter(C::EndedAt.is_null()).filter(C::EndsAt.gt(at)),
        Which::Over(at) => all.filter(over(at)),
        Which::Owing(at) => all.filter(C::ReviewedAt.is_null()).filter(over(at)),
        Which::Overdue { at, within } => {
            let unwritten = Condition::all().add(C::EndedAt.is_null()).add(C::EndsAt.lte(at - within));
            all.filter(C::ReviewedAt.is_null()).filter(Condition::any().add(C::ReviewDueAt.lte(at)).add(unwritten))
        }
        Which::Reviewed => all.filter(C::ReviewedAt.is_not_null()),
        Which::Found { justified: true } => all.filter(common(C::Justified.eq(true))),
        // Just so, since SQLite compares it with the condition of the index.
        Which::Found { justified: false } => all.filter(Expr::col((rows::Entity, C::Justified)).not()),
    }
}

/// What each of these sessions skipped, as the events tell it. An event that cannot be read is left out: verifying the log
/// says that it is there.
pub async fn skipped(
    tx: &Tx,
    organization: OrganizationId,
    ids: impl IntoIterator<Item = BreakGlassSessionId>,
) -> Result<BTreeMap<BreakGlassSessionId, SkippedView>, Error> {
    let rows: Vec<(Option<Uuid>, String)> = select_skips(organization, ids).into_tuple().all(&**tx).await?;
    let mut skipped: BTreeMap<BreakGlassSessionId, SkippedView> = BTreeMap::new();
    for (session, happening) in rows {
        let happening = json::read::<Happening>(&happening);
        if let (Some(session), Ok(Happening::BreakGlassBypassed { policies, freezes, .. })) = (session, happening) {
            skipped.entry(BreakGlassSessionId(session)).or_default().add(policies, freezes);
        }
    }
    Ok(skipped)
}

/// The statement of [`skipped`]. A pipeline can skip the same policies for hundreds of requests. Their events differ only in
/// the seconds that were left, the number at the end, so the database gives one of them.
pub fn select_skips(
    organization: OrganizationId,
    ids: impl IntoIterator<Item = BreakGlassSessionId>,
) -> Select<log::Entity> {
    let alike = Func::cust("rtrim").args([Expr::col(log::Column::Happening), Expr::value("-0123456789}")]);
    log::Entity::find()
        .select_only()
        .column(log::Column::SessionId)
        .column_as(log::Column::Happening.min(), "event")
        .filter(log::Column::OrganizationId.eq(organization.0))
        .filter(log::Column::SessionId.is_in(ids.into_iter().map(|id| id.0)))
        // Not along the index of kinds, where all that was ever skipped stands.
        .filter(common(log::Column::Kind.eq(EventKind::BreakGlassBypassed.key())))
        .group_by(log::Column::SessionId)
        .group_by(alike)
        .order_by_asc(log::Column::SessionId)
        .order_by_asc(log::Column::Sequence.min())
}
