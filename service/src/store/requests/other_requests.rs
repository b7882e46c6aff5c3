//! Finds the requests that give another one its context: unfinished ones on its target, runs of its
//! artifact elsewhere, and a rejection of its payload. No query reads the target's whole past.

use super::queue::on_target;
use super::search::likely;
use super::{from_joined_rows, read_many, related};
use crate::store::database::cache::open_requests::{CachedRequest, with_open_requests_in_any_tx};
use crate::store::database::prepared::{PreparedQuery, parameter};
use crate::store::entities::claims;
use crate::store::entities::requests::{Column as C, Entity};
use crate::store::{Reader, Tx};
use crate::{Error, OrInternal};
use governance::ids::OrganizationId;
use governance::payloads::payload;
use governance::reporting::evidence::ApprovalBasis;
use governance::request::{RELEASE_ACTIONS, Request};
use governance::{Action, Resources, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Select};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Limits the rejections that are looked at. The reader may not be able to read the newest.
const MAX_REJECTIONS: u64 = 5;

/// Limits the unfinished requests that a page names.
const MAX_UNFINISHED: usize = 5;

/// Returns the other requests in the environment that are running, or are open and older or rollbacks. The most
/// important come first. Each comes with whether it's a rollback.
pub(crate) async fn unfinished_before(
    tx: &Tx,
    reader: Reader,
    request: &Request,
    now: Timestamp,
) -> Result<Vec<(Request, bool)>, Error> {
    let Some(environment) = request.target.environment.filter(|_| request.takes_turns()) else { return Ok(Vec::new()) };
    // A write can't use the cache. It only asks in order to find a waiting rollback, and those are rare.
    if !tx.is_read_only() && !has_waiting_rollback(tx, reader.organization, environment.0).await? {
        return Ok(Vec::new());
    }

    let is_before = |other: &&CachedRequest| {
        let goes_first =
            other.state == StateName::Executing || other.is_rollback || other.number.unsigned_abs() < request.number;
        other.environment == Some(environment.0)
            && other.id != request.id.0
            && other.is_in_state(other.state, now)
            && !other.is_overtaken
            && other.replaced_by.is_none()
            && goes_first
    };
    let rank =
        |other: &CachedRequest| (other.state != StateName::Executing, !other.is_rollback, -other.number, other.id);
    let mut ranked = with_open_requests_in_any_tx(tx, reader.organization, |all| {
        Vec::from_iter(all.iter().filter(is_before).map(rank))
    })
    .await?;
    ranked.sort_unstable();
    ranked.truncate(MAX_UNFINISHED);

    let ids = Vec::from_iter(ranked.iter().map(|(.., id)| *id));
    let mut found = read_many(tx, reader, ids.clone(), now).await?;
    found.sort_by_key(|other| ids.iter().position(|id| *id == other.id.0));
    let with_kind = |other: Request| {
        let is_rollback = ranked.iter().any(|(_, is_no_rollback, _, id)| *id == other.id.0 && !is_no_rollback);
        (other, is_rollback)
    };
    Ok(found.into_iter().map(with_kind).collect())
}

async fn has_waiting_rollback(tx: &Tx, organization: OrganizationId, environment: uuid::Uuid) -> Result<bool, Error> {
    let actions = [Action::RollbackExecute, Action::ClusterRollback];
    let waiting = Entity::find()
        .select_only()
        .column(C::Number)
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.is_in([StateName::Pending.into_str(), StateName::Approved.into_str()]))
        .filter(C::EnvironmentId.eq(environment))
        .filter(C::Action.is_in(actions.iter().map(Action::key)).or(C::RollsBackTo.is_not_null()));
    Ok(waiting.into_tuple::<i64>().one(&**tx).await?.is_some())
}

/// Whether a release that was claimed after `since` is running in the request's environment.
pub(crate) async fn has_running_release(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    since: Timestamp,
) -> Result<bool, Error> {
    let Some(environment) = request.target.environment else { return Ok(false) };
    let running = Entity::find()
        .select_only()
        .column(C::Id)
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.eq(StateName::Executing.into_str()))
        .filter(C::EnvironmentId.eq(environment.0))
        .filter(likely(C::Action.is_in(RELEASE_ACTIONS.iter().map(Action::key))));
    let their_claims = claims::Entity::find().filter(claims::Column::RequestId.in_subquery(running.into_query()));
    Ok(their_claims.filter(claims::Column::ClaimedAt.gt(since)).one(&**tx).await?.is_some())
}

fn with_related_action(request: &Request) -> Select<Entity> {
    let actions = request.related_actions();
    Entity::find().select_only().filter(likely(C::Action.is_in(actions.iter().map(Action::key))))
}

/// Matches the last finished run of an artifact for each action and each other environment of a project. It repeats the
/// expression and the condition of the index `requests_project_artifact`.
const IS_LAST_RUN: &str = "requests.organization_id = $1 AND requests.number IN (SELECT MAX(other.number) FROM requests AS other \
    WHERE other.project_id = $2 AND COALESCE(other.artifact, other.digest) = $3 AND other.environment_id <> $4 \
    AND other.state IN ('succeeded', 'failed') GROUP BY other.environment_id, other.action)";

/// Returns the last finished run of the request's artifact in each other environment of its project.
pub(crate) async fn runs_elsewhere(
    tx: &Tx,
    reader: Reader,
    request: &Request,
    resources: &Resources,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| related::select_whole(Expr::cust(IS_LAST_RUN), parameter(5)));
    let (Some(artifact), Some(own)) = (request.artifact(), request.target.environment) else { return Ok(Vec::new()) };
    let project = request.target.project.map(|id| id.0);
    let values = [reader.organization.0.into(), project.into(), artifact.into(), own.0.into(), now.into()];
    let found = QUERY.rows(tx, values).await?;
    let mut runs = from_joined_rows(tx, reader, &found, now).await?;
    let actions = request.related_actions();
    runs.retain(|run| actions.contains(&run.action));
    // The newest run comes first, so it stands for its environment.
    let mut seen = BTreeSet::new();
    runs.retain(|run| run.target.environment.is_some_and(|id| resources.environment(id).is_some() && seen.insert(id)));
    Ok(runs)
}

/// Returns the newest other request with the same payload and target that was rejected, unless that payload has
/// been approved and run there since.
pub(crate) async fn find_rejected(
    tx: &Tx,
    reader: Reader,
    request: &Request,
    now: Timestamp,
) -> Result<Option<Request>, Error> {
    // Requests without a payload share one digest, which says nothing about them.
    if request.digest == payload::digest(None) {
        return Ok(None);
    }
    let query = with_related_action(request)
        .column(C::Id)
        .filter(C::Digest.eq(request.digest.to_string()))
        // SQLite uses a partial index only if the query repeats its condition without parameters.
        .filter(Expr::cust("state = 'rejected'"))
        .filter(likely(on_target(request.target).add(C::OrganizationId.eq(reader.organization.0))))
        .order_by_desc(C::Number)
        .limit(MAX_REJECTIONS);
    let ids = query.into_tuple().all(&**tx).await?;
    let Some(rejected) = read_many(tx, reader, ids, now).await?.into_iter().next() else { return Ok(None) };
    let overruling = with_related_action(request)
        .column(C::Id)
        .filter(C::OrganizationId.eq(reader.organization.0))
        .filter(on_target(request.target))
        .filter(C::Number.gt(i64::try_from(rejected.number).or_internal()?))
        .filter(C::Digest.eq(request.digest.to_string()))
        .filter(likely(C::State.eq(StateName::Succeeded.into_str())))
        .filter(likely(C::Basis.eq(ApprovalBasis::Approved.into_str())));
    let is_overruled = overruling.into_tuple::<Uuid>().one(&**tx).await?.is_some();
    Ok((!is_overruled).then_some(rejected))
}

/// Returns the project's rejected requests for the same artifact, the newest first. Leaves out one whose artifact has
/// since been approved and run for its environment and leg.
pub(crate) async fn rejections_of_artifact(
    tx: &Tx,
    reader: Reader,
    request: &Request,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    const IS_OVERRULED: &str = "EXISTS (SELECT 1 FROM requests AS later WHERE later.project_id = requests.project_id \
        AND COALESCE(later.artifact, later.digest) = COALESCE(requests.artifact, requests.digest) \
        AND later.environment_id = requests.environment_id AND later.number > requests.number \
        AND later.state IN ('succeeded', 'failed') AND later.basis || '' = 'approved' \
        AND COALESCE(later.leg, '') = COALESCE(requests.leg, ''))";
    let (Some(artifact), Some(project)) = (request.artifact(), request.target.project) else { return Ok(Vec::new()) };
    let query = with_related_action(request)
        .column(C::Id)
        .filter(C::ProjectId.eq(project.0))
        .filter(Expr::cust("COALESCE(artifact, digest)").eq(artifact))
        .filter(Expr::cust("state = 'rejected'"))
        .filter(Expr::cust(IS_OVERRULED).not())
        .order_by_desc(C::Number)
        .limit(MAX_REJECTIONS);
    read_many(tx, reader, query.into_tuple().all(&**tx).await?, now).await
}
