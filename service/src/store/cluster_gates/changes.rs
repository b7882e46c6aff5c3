//! Stores the changes that permits list. Their proposals and releases can be large, so they're loaded separately.

use super::permits::{ACCESS_HOLDER, Permit, Stage};
use crate::Error;
use crate::store::Tx;
use crate::store::database::json;
use crate::store::database::prepared::{PreparedQuery, parameter};
use crate::store::entities::gate_changes::{Column as C, Entity, Model};
use crate::store::entities::gate_permits::{self as permits, Column as P};
use admission::{Proposal, Release, Reuse};
use governance::ids::{ClusterId, RequestId};
use governance::{Digest, Timestamp};
use sea_orm::sea_query::{Expr, SelectStatement};
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, ExprTrait, FromQueryResult, IntoActiveModel, JoinType, QueryFilter,
    QueryOrder, QueryResult, QuerySelect, QueryTrait,
};

const RUNNING_STAGES: [&str; 2] = [Stage::Claimed.into_str(), Stage::Run.into_str()];

/// See the entity `gate_changes` for the fields.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedChange {
    pub key: String,
    pub position: Option<i32>,
    pub reuse: Reuse,
    pub reported_by: Option<String>,
    pub succeeded: Option<bool>,
    pub used_at: Option<Timestamp>,
    pub namespace: Option<String>,
    pub revision: Option<String>,
}

impl ListedChange {
    /// Creates an unused change that isn't in the payload.
    pub fn new(key: Digest, reuse: Reuse) -> Self {
        let key = key.to_string();
        Self {
            key,
            position: None,
            reuse,
            reported_by: None,
            succeeded: None,
            used_at: None,
            namespace: None,
            revision: None,
        }
    }
}

pub async fn insert(
    tx: &Tx,
    permit: RequestId,
    change: &ListedChange,
    proposal: Option<&Proposal>,
    release: Option<&Release>,
) -> Result<(), Error> {
    let ListedChange { key, position, reuse, reported_by, succeeded, used_at, namespace, revision } = change.clone();
    let row = Model {
        permit_id: permit.0,
        key,
        position,
        reuse: json::serialize(&reuse)?,
        reported_by,
        succeeded,
        used_at,
        namespace,
        revision,
        proposal: proposal.map(json::serialize).transpose()?,
        release: release.map(json::serialize).transpose()?,
    };
    Entity::insert(row.into_active_model()).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Stores when a change passed, and what its tool reported.
pub async fn update(tx: &Tx, permit: RequestId, change: &ListedChange) -> Result<(), Error> {
    let update = Entity::update_many()
        .col_expr(C::UsedAt, Expr::value(change.used_at))
        .col_expr(C::Succeeded, Expr::value(change.succeeded));
    update.filter(C::PermitId.eq(permit.0)).filter(C::Key.eq(&change.key)).exec(&**tx).await?;
    Ok(())
}

/// Stores the release as it runs, with the generated values of that try.
pub async fn update_release(tx: &Tx, permit: RequestId, key: &str, release: &Release) -> Result<(), Error> {
    let update = Entity::update_many().col_expr(C::Release, Expr::value(json::serialize(release)?));
    update.filter(C::PermitId.eq(permit.0)).filter(C::Key.eq(key)).exec(&**tx).await?;
    Ok(())
}

/// Selects changes with their permits, the newest permit first.
fn select(filters: impl IntoIterator<Item = Expr>) -> SelectStatement {
    let changes = permits::Entity::belongs_to(Entity).from(P::Id).to(C::PermitId);
    let columns = [C::Key, C::Position, C::Reuse, C::ReportedBy, C::Succeeded, C::UsedAt, C::Namespace, C::Revision];
    let query = permits::Entity::find().columns(columns).join(JoinType::InnerJoin, changes.into());
    filters.into_iter().fold(query, QueryFilter::filter).order_by_desc(P::Id).into_query()
}

fn from_rows(rows: &[QueryResult]) -> Result<Vec<(Permit, ListedChange)>, Error> {
    let from_row = |row: &QueryResult| {
        let change = ListedChange {
            key: row.try_get_by("key")?,
            position: row.try_get_by("position")?,
            reuse: json::deserialize(&row.try_get_by::<String, _>("reuse")?)?,
            reported_by: row.try_get_by("reported_by")?,
            succeeded: row.try_get_by("succeeded")?,
            used_at: row.try_get_by("used_at")?,
            namespace: row.try_get_by("namespace")?,
            revision: row.try_get_by("revision")?,
        };
        Ok((Permit::from_row(permits::Model::from_query_result(row, "")?)?, change))
    };
    rows.iter().map(from_row).collect()
}

/// Finds a change in the permits that have the same cluster, holder and member as `like`.
pub async fn find_by_key(tx: &Tx, like: &Permit, key: Digest) -> Result<Vec<(Permit, ListedChange)>, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| {
        let columns = [P::ClusterId.into_expr(), P::Holder.into_expr(), P::MemberId.into_expr(), C::Key.into_expr()];
        select(columns.into_iter().zip(1..).map(|(column, number)| column.eq(parameter(number))))
    });
    let values = [like.cluster.0.into(), like.holder.as_str().into(), like.member.0.into(), key.to_string().into()];
    from_rows(&QUERY.rows(tx, values).await?)
}

/// Finds the Helm releases that haven't succeeded, in the permits that serve the same holder and member as `like`.
pub async fn find_releases(tx: &Tx, like: &Permit) -> Result<Vec<(Permit, ListedChange)>, Error> {
    let filters = [
        P::ClusterId.eq(like.cluster.0),
        P::Holder.is_in([like.holder.as_str(), ACCESS_HOLDER]),
        P::MemberId.eq(like.member.0),
        C::Release.is_not_null(),
        C::Succeeded.is_null().or(C::Succeeded.eq(false)),
    ];
    from_rows(&tx.query_all(&select(filters)).await?)
}

/// Finds the Helm releases that are running in a cluster.
pub async fn find_running_releases(tx: &Tx, cluster: ClusterId) -> Result<Vec<(Permit, ListedChange)>, Error> {
    let is_running = [P::Stage.is_in(RUNNING_STAGES), C::UsedAt.is_not_null(), C::Succeeded.is_null()];
    let filters = [P::ClusterId.eq(cluster.0), C::Release.is_not_null()].into_iter().chain(is_running);
    from_rows(&tx.query_all(&select(filters)).await?)
}

/// Finds an Application's syncs that haven't started, in drafts and requests.
pub async fn find_waiting_syncs(
    tx: &Tx,
    cluster: ClusterId,
    object: &str,
) -> Result<Vec<(Permit, ListedChange)>, Error> {
    let filters = [P::ClusterId.eq(cluster.0), C::ReportedBy.eq(object), C::Release.is_null(), C::UsedAt.is_null()];
    from_rows(&tx.query_all(&select(filters)).await?)
}

/// Finds the changes that have passed, and wait for this object to report their end.
pub async fn find_unreported(
    tx: &Tx,
    cluster: ClusterId,
    object: Digest,
) -> Result<Vec<(Permit, ListedChange)>, Error> {
    let filters = [
        P::ClusterId.eq(cluster.0),
        P::Stage.is_in(RUNNING_STAGES),
        C::ReportedBy.eq(object.to_string()),
        C::UsedAt.is_not_null(),
        C::Succeeded.is_null(),
    ];
    from_rows(&tx.query_all(&select(filters)).await?)
}

pub async fn find(tx: &Tx, permit: RequestId, key: Digest) -> Result<Option<ListedChange>, Error> {
    let rows = tx.query_all(&select([P::Id.eq(permit.0), C::Key.eq(key.to_string())])).await?;
    Ok(from_rows(&rows)?.pop().map(|(_, change)| change))
}

pub async fn list(tx: &Tx, permit: RequestId) -> Result<Vec<ListedChange>, Error> {
    let rows = tx.query_all(&select([P::Id.eq(permit.0)])).await?;
    Ok(from_rows(&rows)?.into_iter().map(|(_, change)| change).collect())
}

/// Returns whether a change of the payload has yet to pass, or to be reported on.
pub async fn has_unfinished(tx: &Tx, permit: RequestId) -> Result<bool, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| {
        let is_unfinished = C::UsedAt.is_null().or(C::ReportedBy.is_not_null().and(C::Succeeded.is_null()));
        let query = Entity::find().select_only().column(C::Key).filter(C::PermitId.into_expr().eq(parameter(1)));
        query.filter(C::Position.is_not_null()).filter(is_unfinished).limit(1).into_query()
    });
    Ok(QUERY.first_row(tx, [permit.0.into()]).await?.is_some())
}

pub async fn release(tx: &Tx, permit: RequestId, key: &str) -> Result<Option<String>, Error> {
    let query = Entity::find_by_id((permit.0, key.to_owned())).select_only().column(C::Release);
    Ok(query.into_tuple::<Option<String>>().one(&**tx).await?.flatten())
}

/// Joins the proposals of a draft, in their order.
pub async fn proposal(tx: &Tx, permit: RequestId) -> Result<Option<Proposal>, Error> {
    let query = Entity::find().select_only().column(C::Proposal).filter(C::PermitId.eq(permit.0));
    let query = query.filter(C::Proposal.is_not_null()).order_by_asc(C::Position);
    let texts: Vec<String> = query.into_tuple().all(&**tx).await?;
    Ok(Proposal::join(texts.iter().map(|text| json::deserialize(text)).collect::<Result<Vec<_>, _>>()?))
}

/// Drops a draft's proposals, once the request's payload holds them.
pub async fn clear_proposals(tx: &Tx, permit: RequestId) -> Result<(), Error> {
    let update = Entity::update_many().col_expr(C::Proposal, Expr::value(None::<String>));
    update.filter(C::PermitId.eq(permit.0)).exec(&**tx).await?;
    Ok(())
}
