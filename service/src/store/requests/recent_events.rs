//! Finds the requests that recently had an event of one kind.

use super::deployments::MAX_IDS_PER_QUERY;
use super::search::likely;
use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{Column, Entity};
use crate::store::entities::requests;
use governance::event::EventKind;
use governance::ids::{ClusterId, EnvironmentId, OrganizationId, ProjectId, RequestId};
use governance::{StateName, Target, Timestamp};
use sea_orm::sea_query::{Expr, ExprTrait, SubQueryStatement};
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait};
use uuid::Uuid;

pub(crate) struct RequestEvent {
    pub sequence: i64,
    pub at: Timestamp,
    pub request: Option<RequestId>,
    pub target: Target,
}

/// Where and when the events that a caller wants can be.
pub(crate) struct EventScope {
    /// Events without an environment are in the scope, too.
    pub environments: Vec<EnvironmentId>,
    pub since: Timestamp,
}

/// Returns the last events before the sequence number `before`, the newest first. Of claims, it returns only those of
/// running requests. With a `scope`, it can skip events outside it.
pub(crate) async fn before(
    tx: &Tx,
    organization: OrganizationId,
    kind: EventKind,
    scope: Option<&EventScope>,
    before: i64,
    limit: u64,
) -> Result<Vec<RequestEvent>, Error> {
    type Row = (i64, Timestamp, Option<Uuid>, Option<Uuid>, Option<Uuid>, Option<Uuid>);
    let filter = match (kind, scope.filter(|scope| scope.environments.len() <= MAX_IDS_PER_QUERY)) {
        (EventKind::RequestClaimed, _) => claims_of_running_requests(organization),
        (EventKind::RequestSucceeded | EventKind::RequestFailed, Some(scope)) => results_in(organization, kind, scope),
        _ => Condition::all().add(Column::OrganizationId.eq(organization.0)).add(Column::Kind.eq(kind.key())),
    };
    let query = Entity::find()
        .select_only()
        .columns([Column::Sequence, Column::At, Column::RequestId])
        .columns([Column::ProjectId, Column::EnvironmentId, Column::ClusterId])
        .filter(filter)
        .filter(Column::Sequence.lt(before))
        .order_by_desc(Column::Sequence)
        .limit(limit);
    let event = |(sequence, at, request, project, environment, cluster): Row| {
        // An event also names the cluster that merely hosts its environment.
        let cluster = if environment.is_some() { None } else { cluster.map(ClusterId) };
        let target = Target { project: project.map(ProjectId), environment: environment.map(EnvironmentId), cluster };
        RequestEvent { sequence, at, request: request.map(RequestId), target }
    };
    Ok(query.into_tuple::<Row>().all(&**tx).await?.into_iter().map(event).collect())
}

/// Starts from the few running requests, instead of from all claims.
fn claims_of_running_requests(organization: OrganizationId) -> Condition {
    let running = requests::Entity::find()
        .select_only()
        .column(requests::Column::Id)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::State.eq(StateName::Executing.into_str()));
    Condition::all()
        .add(Column::RequestId.in_subquery(running.into_query()))
        .add(likely(Column::Kind.eq(EventKind::RequestClaimed.key())))
}

/// Starts from the partial index of such results by environment. SQLite uses it only if the kind is no parameter.
fn results_in(organization: OrganizationId, kind: EventKind, scope: &EventScope) -> Condition {
    let first = Entity::find()
        .select_only()
        .column(Column::Sequence)
        .filter(Column::OrganizationId.eq(organization.0))
        .filter(Column::At.gte(scope.since))
        .order_by_asc(Column::At)
        .order_by_asc(Column::Sequence)
        .limit(1);
    let environments = Column::EnvironmentId.is_in(scope.environments.iter().map(|id| id.0));
    Condition::all()
        .add(likely(Column::OrganizationId.eq(organization.0)))
        .add(Expr::cust(format!("kind = '{}'", kind.key())))
        .add(environments.or(Column::EnvironmentId.is_null()))
        .add(Column::Sequence.into_expr().gte(SubQueryStatement::from(first.into_query())))
}
