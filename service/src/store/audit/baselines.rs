//! Finds what an earlier release wrote without evidence: before an upgrade, or while its processes were replaced.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{self, Column as E};
use crate::store::entities::organizations::{Column as O, Entity as Organizations};
use crate::store::requests::search::{containing, likely};
use chrono::TimeDelta;
use governance::Timestamp;
use governance::event::EventKind as K;
use governance::evidence;
use governance::ids::{OrganizationId, RequestId};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use uuid::Uuid;

/// Covers the time between the migration and the baseline, and clocks that differ.
const MARGIN: TimeDelta = TimeDelta::minutes(5);

/// The time after an upgrade in which the changes of a forgotten older process still lead to a new baseline.
const CATCH_UP_DURATION: TimeDelta = TimeDelta::days(7);

/// Returns the organizations without a baseline, and those that were just upgraded.
pub(crate) async fn list_upgrading(tx: &Tx, now: Timestamp) -> Result<Vec<OrganizationId>, Error> {
    let is_recent = O::BaselineAt.gt(now - CATCH_UP_DURATION);
    let is_upgrade = O::BaselineAt.into_expr().ne(O::CreatedAt.into_expr());
    let rows = Organizations::find().filter(O::BaselineAt.is_null().or(is_recent.and(is_upgrade))).all(&**tx).await?;
    Ok(rows.into_iter().map(|row| OrganizationId(row.id)).collect())
}

pub(crate) async fn mark_recorded(tx: &Tx, id: OrganizationId, now: Timestamp) -> Result<(), Error> {
    Organizations::update_many().col_expr(O::BaselineAt, Expr::value(now)).filter(O::Id.eq(id.0)).exec(&**tx).await?;
    Ok(())
}

/// Whether people or policies were changed without evidence after the newest baseline.
pub(crate) async fn is_outdated(tx: &Tx, id: OrganizationId, since: Timestamp) -> Result<bool, Error> {
    // Without the bracket, a label could match too.
    let is_baseline = || containing(E::Happening.into_expr(), r#"[{"type":"baseline"}"#);
    let is_change = E::Kind.is_in(evidence::CHANGE_KINDS.iter().map(|kind| kind.key())).and(lacks_evidence());
    let newest = recent_events(id, since).expr(is_baseline()).filter(likely(is_baseline().or(is_change)));
    Ok(newest.order_by_desc(E::Sequence).into_tuple().one(&**tx).await? == Some(false))
}

/// Returns the requests that were opened, approved or reopened without evidence.
pub(crate) async fn list_older_requests(
    tx: &Tx,
    id: OrganizationId,
    since: Timestamp,
) -> Result<Vec<RequestId>, Error> {
    let is_older =
        E::Kind.is_in([K::RequestOpened, K::RequestApproved, K::RequestReopened].map(K::key)).and(lacks_evidence());
    let ids = recent_events(id, since).column(E::RequestId).distinct().filter(likely(is_older));
    Ok(ids.into_tuple::<Uuid>().all(&**tx).await?.into_iter().map(RequestId).collect())
}

fn recent_events(id: OrganizationId, since: Timestamp) -> Select<events::Entity> {
    events::Entity::find().select_only().filter(E::OrganizationId.eq(id.0)).filter(E::At.gte(since - MARGIN))
}

pub(in crate::store) fn lacks_evidence() -> Expr {
    containing(E::Happening.into_expr(), &format!("\"{}\":", evidence::FIELD)).not()
}
