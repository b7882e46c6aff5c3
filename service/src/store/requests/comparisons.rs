//! Stores the comparisons of releases with their bases, in the rows of their summaries. So lists parse no payload, and
//! a comparison is deleted with its payload.
//!
//! A success can change the base. Comparing payloads is too slow for its transaction, so that's only made due.
//! A request that is already overtaken isn't even touched, because hundreds can pile up. It [catches up](catch_up) when
//! someone reads it, or when it's approved.

use super::LoadedRequest;
use crate::Error;
use crate::store::database::json;
use crate::store::entities::change_summaries::{Column as C, Entity};
use crate::store::entities::requests;
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use governance::delivery::pipelines::Origin;
use governance::ids::{EnvironmentId, OrganizationId, RequestId};
use governance::payloads::change_summary::{ReleaseImages, ReleaseOutline};
use governance::payloads::comparison::{BaseDoubt, Comparison, LegsInReasons};
use governance::request::Request;
use governance::{Action, StateName, Timestamp};
use sea_orm::sea_query::{Expr, ExprTrait, Query};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, JoinType, QueryFilter, QueryOrder,
    QuerySelect, RelationDef, Statement, UpdateMany,
};
use uuid::Uuid;

/// Runs can end in another order than their requests were opened in, so the log decides. `CROSS JOIN` makes SQLite start
/// at the index `change_summaries_deployed`.
const SUCCESSES_SQL: &str = "SELECT summary.request_id, summary.outline, requests.reason \
    FROM change_summaries AS summary CROSS JOIN requests \
    WHERE summary.deployed_to = $1 AND requests.id = summary.request_id \
    ORDER BY summary.deployed_sequence DESC LIMIT $2";

/// An overtaken release that is further behind gets a new base, even if no success concerns it.
const MAX_SUCCESSES_CHECKED: u16 = 20;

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
    reason: String,
    is_release: bool,
    outline: Option<String>,
}

/// A release whose comparison is due.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DueComparison {
    pub organization: OrganizationId,
    pub request: RequestId,
    /// The newest success that can be its base.
    pub newest: RequestId,
}

/// A release that has succeeded.
pub(crate) struct Success {
    pub id: RequestId,
    /// `None` if it was opened before 0.6.0.
    pub outline: Option<ReleaseOutline>,
    pub reason: String,
}

/// The result of comparing a release, if its target has had one before.
pub(crate) type Compared = Result<Comparison, BaseDoubt>;

/// Returns an environment's last releases with a payload that describes a state, the newest success first.
pub(crate) async fn last_successes(tx: &Tx, environment: EnvironmentId, limit: u16) -> Result<Vec<Success>, Error> {
    let values = [environment.0.into(), i64::from(limit).into()];
    let query = Statement::from_sql_and_values(tx.get_database_backend(), SUCCESSES_SQL, values);
    let mut found = Vec::new();
    for row in tx.query_all_raw(query).await? {
        let outline = parse_outline(row.try_get_by_index(1)?)?;
        found.push(Success { id: RequestId(row.try_get_by_index(0)?), outline, reason: row.try_get_by_index(2)? });
    }
    Ok(found)
}

pub(super) fn parse_outline(stored: Option<String>) -> Result<Option<ReleaseOutline>, Error> {
    stored.as_deref().map(json::deserialize).transpose()
}

/// Joins a query of requests with their summaries.
pub(super) fn summary_of_request() -> RelationDef {
    requests::Entity::belongs_to(Entity).from(requests::Column::Id).to(C::RequestId).into()
}

/// Returns the releases with another payload that the request's run opened for the same part, leg and environment.
/// An attempt that came to nothing isn't one, because a re-run can render another payload. Nor is a run's own rollback.
pub(crate) async fn siblings(
    tx: &Tx,
    request: &Request,
    outline: &ReleaseOutline,
    origin: Option<&Origin>,
) -> Result<Vec<Uuid>, Error> {
    use requests::Column as R;
    let Some(run_url) = origin.and_then(|origin| origin.run_url.as_ref()) else { return Ok(Vec::new()) };
    let rows = requests::Entity::find()
        .select_only()
        .columns([R::Id, R::EnvironmentId, R::Digest, R::Action, R::State, R::Reason])
        .columns([C::IsRelease, C::Outline])
        .join(JoinType::InnerJoin, summary_of_request())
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
            && COUNTING_STATES.iter().any(|state| state.into_str() == other.state)
    };
    let reasons = rows.iter().map(|other| other.reason.as_str());
    let legs = LegsInReasons::from_reasons(reasons.chain([request.reason.as_str()]));
    let mut found = Vec::new();
    for other in rows.into_iter().filter(is_sibling) {
        let is_same_leg = legs.find(&other.reason) == legs.find(&request.reason);
        if is_same_leg && parse_outline(other.outline)?.is_none_or(|other| outline.conflicts_with(&other)) {
            found.push(other.id);
        }
    }
    Ok(found)
}

/// The state of a release's comparison.
#[derive(Clone, Copy)]
pub(crate) enum ComparisonState<'a> {
    None,
    /// Due since this time. No success after this one can be the base.
    Due(Timestamp, RequestId),
    Done(&'a Compared),
}

fn update(state: ComparisonState<'_>) -> Result<UpdateMany<Entity>, Error> {
    let (base, due_at, comparison, doubt) = match state {
        ComparisonState::None => (None, None, None, None),
        ComparisonState::Due(at, newest) => (Some(newest), Some(at), None, None),
        ComparisonState::Done(Ok(found)) => (Some(found.base.id), None, Some(json::serialize(found)?), None),
        ComparisonState::Done(Err(doubt)) => (None, None, None, Some(json::serialize(doubt)?)),
    };
    let mut update = Entity::update_many();
    if let ComparisonState::Due(_, newest) = state {
        update = update.col_expr(C::KnownSuccessId, Expr::value(newest.0));
    }
    Ok(update
        .col_expr(C::BaseId, Expr::value(base.map(|id| id.0)))
        .col_expr(C::CompareAt, Expr::value(due_at))
        .col_expr(C::Comparison, Expr::value(comparison))
        .col_expr(C::BaseDoubt, Expr::value(doubt)))
}

/// Makes the comparisons of the releases among these requests due, because `newest` has succeeded.
pub(crate) async fn make_due(tx: &Tx, ids: &[Uuid], newest: RequestId, now: Timestamp) -> Result<(), Error> {
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let releases = C::RequestId.is_in(ids.iter().copied());
        update(ComparisonState::Due(now, newest))?.filter(releases).filter(C::IsRelease.eq(true)).exec(&**tx).await?;
    }
    Ok(())
}

/// Returns the environment's newest success, if this release is overtaken and has missed one that can change its base.
pub(super) async fn missed_success(tx: &Tx, release: &LoadedRequest) -> Result<Option<RequestId>, Error> {
    let Some(environment) = release.request.target.environment else { return Ok(None) };
    if !release.hints.is_release || release.request.overtaken_by().is_none() {
        return Ok(None);
    }
    let known = Entity::find_by_id(release.request.id.0).select_only().column(C::KnownSuccessId);
    let known: Option<Uuid> = known.into_tuple().one(&**tx).await?.flatten();
    let successes = last_successes(tx, environment, MAX_SUCCESSES_CHECKED).await?;
    let missed = Vec::from_iter(successes.iter().take_while(|success| Some(success.id.0) != known));
    let outline = release.hints.outline()?;
    let can_change_base = |success: &&Success| match (&outline, &success.outline) {
        (Some(own), Some(other)) => own.is_affected_by(other),
        _ => true,
    };
    let is_behind = missed.len() == usize::from(MAX_SUCCESSES_CHECKED) || missed.iter().any(can_change_base);
    Ok(if is_behind { successes.first().map(|success| success.id) } else { None })
}

/// Makes an overtaken release's comparison due if it has missed a success. The organization must be locked.
pub(crate) async fn catch_up(tx: &Tx, release: &LoadedRequest, now: Timestamp) -> Result<(), Error> {
    let Some(newest) = missed_success(tx, release).await? else { return Ok(()) };
    let update = update(ComparisonState::Due(now, newest))?.col_expr(C::CaughtUpAt, Expr::value(now));
    Ok(tx.write_later(update.filter(C::RequestId.eq(release.request.id.0))).await?)
}

/// Returns the time of a release's last [`catch_up`]. Until then, lists showed an earlier base.
pub(crate) async fn caught_up_at(tx: &Tx, id: RequestId) -> Result<Option<Timestamp>, Error> {
    let query = Entity::find_by_id(id.0).select_only().column(C::CaughtUpAt);
    Ok(query.into_tuple::<Option<Timestamp>>().one(&**tx).await?.flatten())
}

/// Stores the outline, the images and the comparison of a release that was just inserted. `newest` is its environment's last success.
pub(crate) async fn save_new(
    tx: &Tx,
    loaded: &mut LoadedRequest,
    outline: &ReleaseOutline,
    images: &ReleaseImages,
    state: ComparisonState<'_>,
    newest: Option<RequestId>,
) -> Result<(), Error> {
    loaded.hints.outline = Some(json::serialize(outline)?);
    if let ComparisonState::Done(Err(doubt)) = state {
        loaded.hints.base_doubt = Some(*doubt);
    }
    let mut update = update(state)?.col_expr(C::Outline, Expr::value(loaded.hints.outline.clone()));
    update = update.col_expr(C::Images, Expr::value(json::serialize(images)?));
    // A comparison that is due has set this column.
    if !matches!(state, ComparisonState::Due(..)) {
        update = update.col_expr(C::KnownSuccessId, Expr::value(newest.map(|id| id.0)));
    }
    Ok(tx.write_later(update.filter(C::RequestId.eq(loaded.request.id.0))).await?)
}

/// The organization must be locked.
pub(crate) async fn save(tx: &Tx, id: RequestId, state: ComparisonState<'_>) -> Result<(), Error> {
    Ok(tx.write_later(update(state)?.filter(C::RequestId.eq(id.0))).await?)
}

/// Removes the comparisons of these requests, and all that have one of them as their base. Returns whose they were.
pub(crate) async fn remove(tx: &Tx, ids: &[Uuid]) -> Result<Vec<Uuid>, Error> {
    let mut removed = Vec::new();
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let found = Entity::find().select_only().column(C::RequestId).filter(involves(ids));
        removed.extend(found.into_tuple::<Uuid>().all(&**tx).await?);
        update(ComparisonState::None)?.filter(involves(ids)).exec(&**tx).await?;
    }
    Ok(removed)
}

/// Like [`remove`], because a run has sent several payloads. Closed requests keep what their approvers saw.
pub(crate) async fn mark_as_siblings(tx: &Tx, ids: &[Uuid]) -> Result<(), Error> {
    let is_open = Query::select()
        .expr(Expr::value(1))
        .from(requests::Entity)
        .and_where(requests::Column::Id.into_expr().equals((Entity, C::RequestId)))
        .and_where(requests::Column::State.is_in([StateName::Pending, StateName::Approved].map(<&str>::from)))
        .take();
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let update = update(ComparisonState::Done(&Err(BaseDoubt::SeveralPayloads)))?;
        update.filter(involves(ids)).filter(Expr::exists(is_open.clone())).exec(&**tx).await?;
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
    let due = |(organization, request, newest)| DueComparison {
        organization: OrganizationId(organization),
        request: RequestId(request),
        newest: RequestId(newest),
    };
    Ok(rows.into_iter().map(due).collect())
}

pub(crate) async fn postpone(tx: &Tx, id: RequestId, until: Timestamp) -> Result<(), Error> {
    let update = Entity::update_many().col_expr(C::CompareAt, Expr::value(until));
    update.filter(C::RequestId.eq(id.0)).filter(C::CompareAt.is_not_null()).exec(&**tx).await?;
    Ok(())
}
