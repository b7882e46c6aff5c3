//! Finds the runs of a request's artifact, for policies with `requireSuccessIn`.

use super::entities::claims;
use super::entities::requests::{self as rows, Column as C};
use super::{Tx, facts, json};
use crate::{Error, OrInternal};
use governance::ids::{EnvironmentId, OrganizationId, RequestId};
use governance::request::{ArtifactHistory, ArtifactRun, Request, State};
use governance::{Action, StateName, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use std::ops::Range;
use uuid::Uuid;

/// Requests can finish in another order than they were opened in, so this many are compared.
const MAX_COMPARED_RUNS: u64 = 20;

/// Loads the history of an open request with promotion rules. Other requests cost no query.
pub(super) async fn load_history(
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
        let succeeded = finished(target, &artifact, &related).filter(C::State.eq(StateName::Succeeded.word()));
        history.on_target = newest_run(tx, succeeded).await?;
    }
    for (environment, soak) in request.upstream_environments(&facts::directory(tx, organization).await?) {
        match newest_run(tx, finished(environment, &artifact, &[request.action])).await? {
            Some(run) => {
                let replaced_at =
                    first_other_claim(tx, environment, &artifact, &related, run.at..run.at + soak).await?;
                history.runs.insert(environment, ArtifactRun { replaced_at, ..run });
            }
            None => {
                let other = last_artifact(tx, organization, environment, request.action).await?;
                history.other_artifacts.extend(other.map(|other| (environment, other)));
            }
        }
    }
    Ok(Some(history))
}

/// The SQL for [`Request::artifact`], as the index `requests_artifact` has it.
fn artifact_column() -> Expr {
    Expr::cust("COALESCE(artifact, digest)")
}

fn in_environment(environment: EnvironmentId, actions: &[Action]) -> Select<rows::Entity> {
    let keys = actions.iter().map(Action::key);
    rows::Entity::find().select_only().filter(C::EnvironmentId.eq(environment.0)).filter(C::Action.is_in(keys))
}

fn finished(environment: EnvironmentId, artifact: &str, actions: &[Action]) -> Select<rows::Entity> {
    // SQLite uses a partial index only if the query repeats its condition without parameters.
    let is_finished = Expr::cust("state IN ('succeeded', 'failed')");
    in_environment(environment, actions).filter(artifact_column().eq(artifact)).filter(is_finished)
}

async fn newest_run(tx: &Tx, query: Select<rows::Entity>) -> Result<Option<ArtifactRun>, Error> {
    let query = query.columns([C::Id, C::Number, C::StateDetail]).order_by_desc(C::Number).limit(MAX_COMPARED_RUNS);
    let mut runs = Vec::new();
    for (id, number, state) in query.into_tuple::<(Uuid, i64, String)>().all(&**tx).await? {
        let (succeeded, at) = match json::deserialize(&state)? {
            State::Succeeded { at, .. } => (true, at),
            State::Failed { at, .. } => (false, at),
            _ => continue,
        };
        let number = u64::try_from(number).or_internal()?;
        runs.push(ArtifactRun { request: RequestId(id), number, succeeded, at, replaced_at: None });
    }
    Ok(runs.into_iter().max_by_key(|run| (run.at, run.number)))
}

/// Returns when another artifact was first claimed in an environment within a period.
async fn first_other_claim(
    tx: &Tx,
    environment: EnvironmentId,
    artifact: &str,
    actions: &[Action],
    period: Range<Timestamp>,
) -> Result<Option<Timestamp>, Error> {
    if period.is_empty() {
        return Ok(None);
    }
    let claims = rows::Entity::belongs_to(claims::Entity).from(C::Id).to(claims::Column::RequestId);
    let query = in_environment(environment, actions)
        .join(sea_orm::JoinType::InnerJoin, claims.into())
        .column(claims::Column::ClaimedAt)
        .filter(artifact_column().ne(artifact))
        .filter(claims::Column::ClaimedAt.gte(period.start))
        .filter(claims::Column::ClaimedAt.lt(period.end))
        .order_by_asc(claims::Column::ClaimedAt);
    Ok(query.into_tuple().one(&**tx).await?)
}

async fn last_artifact(
    tx: &Tx,
    organization: OrganizationId,
    environment: EnvironmentId,
    action: Action,
) -> Result<Option<String>, Error> {
    let query = in_environment(environment, &[action])
        .expr(artifact_column())
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::State.eq(StateName::Succeeded.word()))
        .order_by_desc(C::Number);
    // Requests without a payload share one digest, which names no artifact.
    let last: Option<String> = query.into_tuple().one(&**tx).await?;
    Ok(last.filter(|artifact| *artifact != governance::payload::digest(None).to_string()))
}
