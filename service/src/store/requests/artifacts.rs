//! Finds the runs of a request's artifact, for policies with `requireSuccessIn`.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::claims;
use crate::store::entities::requests::{self as rows, Column as C};
use crate::store::organization::facts;
use crate::{Error, OrInternal};
use governance::gate::current_access_scope;
use governance::ids::{EnvironmentId, OrganizationId, RequestId};
use governance::request::{ArtifactHistory, EnvironmentRun, Request};
use governance::{Action, Facts, Place, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Requests can finish in another order than they were opened in, so this many are compared.
const MAX_COMPARED_RUNS: u64 = 20;

/// The runs after one of the artifact's that are searched for a rollback. At least half of them are.
const MAX_LATER_RUNS: u64 = 100;

/// Loads the history of an open request with promotion rules. Other requests cost no query. It names no other
/// artifact of a private environment, because its texts reach approvers who have no grant there.
pub(crate) async fn load_history(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
) -> Result<Option<ArtifactHistory>, Error> {
    let is_open = matches!(request.state.name(), StateName::Pending | StateName::Approved);
    if !is_open || request.promotion_rules().next().is_none() {
        return Ok(None);
    }
    let mut history = ArtifactHistory::default();
    let Some(artifact) = request.artifact() else { return Ok(Some(history)) };
    let related = request.related_actions();
    if let Some(target) = request.target.environment {
        let succeeded = finished(target, &artifact, &related).filter(C::State.eq(StateName::Succeeded.into_str()));
        let succeeded = succeeded.order_by_desc(C::Number);
        history.on_target = load_runs(tx, succeeded, 1).await?.first().map(EnvironmentRun::summary);
    }
    let Facts { roster, resources, .. } = &facts::load(tx, organization).await?;
    let is_private = |environment| {
        let scope =
            current_access_scope(request.action, &[Place::Environment(environment).target(resources)], resources);
        roster.private_resources(&scope).next().is_some()
    };
    for (environment, soak) in request.upstream_environments(resources) {
        history.add_runs(environment, &artifact, soak, &runs_around(tx, environment, &artifact, &related).await?);
        if !history.runs.contains_key(&environment) && !is_private(environment) {
            let other = last_artifact(tx, organization, environment, &related).await?;
            history.other_artifacts.extend(other.map(|other| (environment, other)));
        }
    }
    Ok(Some(history))
}

/// The SQL for [`Request::artifact`], as the index `requests_artifact` has it.
fn artifact_column() -> Expr {
    Expr::cust("COALESCE(artifact, digest)")
}

/// The SQL for the artifact that a request names.
pub(super) fn named_artifact() -> Expr {
    Expr::cust("NULLIF(requests.artifact, requests.content_digest)")
}

fn in_environment(environment: EnvironmentId, actions: &[Action]) -> Select<rows::Entity> {
    let keys = actions.iter().map(Action::key);
    rows::Entity::find().select_only().filter(C::EnvironmentId.eq(environment.0)).filter(C::Action.is_in(keys))
}

fn finished(environment: EnvironmentId, artifact: &str, actions: &[Action]) -> Select<rows::Entity> {
    in_environment(environment, actions).filter(is_finished_run_of(artifact))
}

fn is_finished_run_of(artifact: &str) -> Expr {
    // SQLite uses a partial index only if the query repeats its condition without parameters.
    artifact_column().eq(artifact).and(Expr::cust("state IN ('succeeded', 'failed')"))
}

/// Returns the artifact's newest finished runs, with the runs that were claimed before and after each.
async fn runs_around(
    tx: &Tx,
    environment: EnvironmentId,
    artifact: &str,
    actions: &[Action],
) -> Result<Vec<EnvironmentRun>, Error> {
    use claims::Column::ClaimedAt;
    let own = finished(environment, artifact, actions).order_by_desc(C::Number);
    let mut runs = load_runs(tx, own, MAX_COMPARED_RUNS).await?;
    let claims: BTreeSet<Timestamp> = runs.iter().map(|run| run.claimed_at).collect();
    let mut loaded_until = None;
    for claimed_at in claims {
        if loaded_until.is_some_and(|until| claimed_at < until) {
            continue;
        }
        let before = in_environment(environment, actions).filter(ClaimedAt.lt(claimed_at)).order_by_desc(ClaimedAt);
        let after = in_environment(environment, actions).filter(ClaimedAt.gte(claimed_at)).order_by_asc(ClaimedAt);
        runs.extend(load_runs(tx, before, MAX_COMPARED_RUNS).await?);
        let after = load_runs(tx, after, MAX_LATER_RUNS).await?;
        // Another of the artifact's runs needs its own query only if too few were loaded after it.
        let is_complete = (after.len() as u64) < MAX_LATER_RUNS;
        loaded_until =
            if is_complete { Some(Timestamp::MAX_UTC) } else { after.get(after.len() / 2).map(|run| run.claimed_at) };
        runs.extend(after);
    }
    Ok(runs)
}

async fn load_runs(tx: &Tx, query: Select<rows::Entity>, limit: u64) -> Result<Vec<EnvironmentRun>, Error> {
    let claim = rows::Entity::belongs_to(claims::Entity).from(C::Id).to(claims::Column::RequestId);
    let query = query
        .join(sea_orm::JoinType::InnerJoin, claim.into())
        .columns([C::Id, C::Number, C::Action, C::StateDetail])
        .expr(artifact_column())
        .column(claims::Column::ClaimedAt);
    let found: Vec<(Uuid, i64, String, String, String, Timestamp)> = query.limit(limit).into_tuple().all(&**tx).await?;
    let run = |(id, number, action, state, artifact, claimed_at): (Uuid, i64, String, String, String, Timestamp)| {
        let (number, action) = (u64::try_from(number).or_internal()?, action.parse().or_internal()?);
        Ok(EnvironmentRun::new(RequestId(id), number, action, artifact, claimed_at, &json::deserialize(&state)?))
    };
    found.into_iter().map(run).collect()
}

async fn last_artifact(
    tx: &Tx,
    organization: OrganizationId,
    environment: EnvironmentId,
    actions: &[Action],
) -> Result<Option<String>, Error> {
    let query = in_environment(environment, actions)
        .expr(artifact_column())
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.eq(StateName::Succeeded.into_str()))
        .order_by_desc(C::Number);
    // Requests without a payload share one digest, which names no artifact.
    let last: Option<String> = query.into_tuple().one(&**tx).await?;
    Ok(last.filter(|artifact| *artifact != governance::payloads::payload::digest(None).to_string()))
}
