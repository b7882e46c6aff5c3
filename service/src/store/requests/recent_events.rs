//! Finds the requests that recently had an event of one kind.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{Column, Entity};
use governance::event::EventKind;
use governance::ids::{ClusterId, EnvironmentId, OrganizationId, ProjectId, RequestId};
use governance::{Target, Timestamp};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect};
use uuid::Uuid;

pub(crate) struct RequestEvent {
    pub sequence: i64,
    pub at: Timestamp,
    pub request: Option<RequestId>,
    pub target: Target,
}

/// Returns the last events before the sequence number `before`, the newest first.
pub(crate) async fn before(
    tx: &Tx,
    organization: OrganizationId,
    kind: EventKind,
    before: i64,
    limit: u64,
) -> Result<Vec<RequestEvent>, Error> {
    type Row = (i64, Timestamp, Option<Uuid>, Option<Uuid>, Option<Uuid>, Option<Uuid>);
    let query = Entity::find()
        .select_only()
        .columns([Column::Sequence, Column::At, Column::RequestId])
        .columns([Column::ProjectId, Column::EnvironmentId, Column::ClusterId])
        .filter(Column::OrganizationId.eq(organization.0))
        .filter(Column::Kind.eq(kind.key()))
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
