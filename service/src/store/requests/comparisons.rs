//! Stores the comparisons of releases with their bases, in the rows of their summaries. So lists parse no payload, and
//! a comparison is deleted with its payload.
//!
//! The base changes in the transaction of a success. Comparing payloads is too slow for that, so it's only made due.

use crate::Error;
use crate::store::database::json;
use crate::store::entities::change_summaries::{Column as C, Entity};
use crate::store::entities::requests;
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::comparison::Comparison;
use governance::ids::{EnvironmentId, OrganizationId, RequestId};
use governance::pipelines::Origin;
use governance::request::Request;
use governance::{Action, StateName, Timestamp};
use sea_orm::sea_query::{Expr, ExprTrait, Query};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, JoinType, QueryFilter, QueryOrder,
    QuerySelect, RelationDef, UpdateMany,
};
use uuid::Uuid;

/// Runs can end in another order than their requests were opened in, so the log decides. SQLite uses the partial index
/// `events_succeeded` only if the query repeats its condition without parameters. `CROSS JOIN` makes it start there.
const BASE_SQL: &str = "(SELECT events.request_id FROM events CROSS JOIN change_summaries AS summary \
    WHERE events.environment_id = environments.id AND events.kind = 'request.succeeded' \
    AND summary.request_id = events.request_id AND summary.is_release ORDER BY events.sequence DESC LIMIT 1)";

/// The states in which a request is, or can become, a part of what its run deploys.
const COUNTING_STATES: [StateName; 4] =
    [StateName::Pending, StateName::Approved, StateName::Executing, StateName::Succeeded];

#[derive(FromQueryResult)]
struct RequestOfRun {
    id: Uuid,
    environment_id: Option<Uuid>,
    digest: String,
    action: String,
    state: String,
    is_release: bool,
}

/// A release whose comparison is due.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DueComparison {
    pub organization: OrganizationId,
    pub request: RequestId,
    pub base: RequestId,
}

/// Returns the last release that succeeded in an environment, with a payload that describes a state.
pub(crate) async fn find_base(tx: &Tx, environment: EnvironmentId) -> Result<Option<RequestId>, Error> {
    use crate::store::entities::environments::{Column, Entity};
    let query = Query::select().expr(Expr::cust(BASE_SQL)).from(Entity).and_where(Column::Id.eq(environment.0)).take();
    let Some(row) = tx.query_one(&query).await? else { return Ok(None) };
    Ok(row.try_get_by_index::<Option<Uuid>>(0)?.map(RequestId))
}

/// Returns the releases with another payload that the request's run opened for the same environment, as a matrix does.
/// An attempt that came to nothing isn't one, because a re-run can render another payload. Nor is a run's own rollback.
pub(crate) async fn siblings(tx: &Tx, request: &Request, origin: Option<&Origin>) -> Result<Vec<Uuid>, Error> {
    use requests::Column as R;
    let Some(run_url) = origin.and_then(|origin| origin.run_url.as_ref()) else { return Ok(Vec::new()) };
    let rows = requests::Entity::find()
        .select_only()
        .columns([R::Id, R::EnvironmentId, R::Digest, R::Action, R::State])
        .column(C::IsRelease)
        .join(JoinType::InnerJoin, requests::Entity::belongs_to(Entity).from(R::Id).to(C::RequestId).into())
        .filter(R::Run.eq(run_url))
        .into_model::<RequestOfRun>()
        .all(&**tx)
        .await?;
    // Filtering in SQL would let the database prefer the index of the environment's whole past.
    let is_sibling = |other: &RequestOfRun| {
        other.is_release
            && other.environment_id == request.target.environment.map(|id| id.0)
            && other.digest != request.digest.to_string()
            && (other.action == Action::RollbackExecute.key()) == (request.action == Action::RollbackExecute)
            && COUNTING_STATES.iter().any(|state| state.word() == other.state)
    };
    Ok(rows.into_iter().filter(is_sibling).map(|other| other.id).collect())
}

fn update(base: Option<RequestId>, compare_at: Option<Timestamp>, comparison: Option<String>) -> UpdateMany<Entity> {
    Entity::update_many()
        .col_expr(C::BaseId, Expr::value(base.map(|id| id.0)))
        .col_expr(C::CompareAt, Expr::value(compare_at))
        .col_expr(C::Comparison, Expr::value(comparison))
}

/// Gives the releases among these requests a new base, and makes their comparisons due.
pub(crate) async fn set_base(tx: &Tx, ids: &[Uuid], base: RequestId, now: Timestamp) -> Result<(), Error> {
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let releases = C::RequestId.is_in(ids.iter().copied());
        update(Some(base), Some(now), None).filter(releases).filter(C::IsRelease.eq(true)).exec(&**tx).await?;
    }
    Ok(())
}

/// Stores the result of comparing a release with `base`. The organization must be locked.
pub(crate) async fn save(
    tx: &Tx,
    id: RequestId,
    base: RequestId,
    comparison: Option<&Comparison>,
) -> Result<(), Error> {
    let comparison = comparison.map(json::serialize).transpose()?;
    Ok(tx.write_later(update(Some(base), None, comparison).filter(C::RequestId.eq(id.0))).await?)
}

/// Removes the comparisons of these requests, and all that have one of them as their base. Returns whose they were.
pub(crate) async fn remove(tx: &Tx, ids: &[Uuid]) -> Result<Vec<Uuid>, Error> {
    let mut removed = Vec::new();
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let found = Entity::find().select_only().column(C::RequestId).filter(involves(ids));
        removed.extend(found.into_tuple::<Uuid>().all(&**tx).await?);
        update(None, None, None).filter(involves(ids)).exec(&**tx).await?;
    }
    Ok(removed)
}

/// Like [`remove`], but only for open requests. The others keep what their approvers saw.
pub(crate) async fn remove_from_open(tx: &Tx, ids: &[Uuid]) -> Result<(), Error> {
    let is_open = Query::select()
        .expr(Expr::value(1))
        .from(requests::Entity)
        .and_where(requests::Column::Id.into_expr().equals((Entity, C::RequestId)))
        .and_where(requests::Column::State.is_in([StateName::Pending, StateName::Approved].map(StateName::word)))
        .take();
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        update(None, None, None).filter(involves(ids)).filter(Expr::exists(is_open.clone())).exec(&**tx).await?;
    }
    Ok(())
}

/// Matches the comparisons of these requests, and those with one of them as their base.
fn involves(ids: &[Uuid]) -> Condition {
    Condition::any().add(C::RequestId.is_in(ids.iter().copied())).add(C::BaseId.is_in(ids.iter().copied()))
}

/// Returns the comparisons that are due in all organizations, the longest due first, and then the newest.
pub(crate) async fn due(tx: &Tx, now: Timestamp, limit: u64) -> Result<Vec<DueComparison>, Error> {
    let query = Entity::find().filter(C::CompareAt.lte(now)).order_by_asc(C::CompareAt).order_by_desc(C::RequestId);
    fetch_due(tx, query.limit(limit)).await
}

pub(crate) async fn find_due(
    tx: &Tx,
    organization: OrganizationId,
    id: RequestId,
) -> Result<Option<DueComparison>, Error> {
    let found = fetch_due(tx, Entity::find_by_id(id.0).filter(C::CompareAt.is_not_null())).await?;
    Ok(found.into_iter().find(|due| due.organization == organization))
}

async fn fetch_due(tx: &Tx, query: sea_orm::Select<Entity>) -> Result<Vec<DueComparison>, Error> {
    let request: RelationDef = Entity::belongs_to(requests::Entity).from(C::RequestId).to(requests::Column::Id).into();
    let query = query.select_only().column(requests::Column::OrganizationId).columns([C::RequestId, C::BaseId]);
    let rows: Vec<(Uuid, Uuid, Uuid)> = query.join(JoinType::InnerJoin, request).into_tuple().all(&**tx).await?;
    let due = |(organization, request, base)| DueComparison {
        organization: OrganizationId(organization),
        request: RequestId(request),
        base: RequestId(base),
    };
    Ok(rows.into_iter().map(due).collect())
}

pub(crate) async fn postpone(tx: &Tx, id: RequestId, until: Timestamp) -> Result<(), Error> {
    let update = Entity::update_many().col_expr(C::CompareAt, Expr::value(until));
    update.filter(C::RequestId.eq(id.0)).filter(C::CompareAt.is_not_null()).exec(&**tx).await?;
    Ok(())
}
