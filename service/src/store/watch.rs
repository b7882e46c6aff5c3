//! Queries for the watcher that wakes up long polls.

use super::entities::{events, organizations};
use super::{MAX_ROWS_PER_STATEMENT, Tx};
use crate::Error;
use governance::ids::{OrganizationId, RequestId};
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QuerySelect};
use uuid::Uuid;

/// An organization's latest event sequence number, and the version of its cached [`facts`](super::facts).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WatchPosition {
    pub sequence: i64,
    pub facts_version: Uuid,
}

pub(crate) async fn positions(tx: &Tx, ids: &[OrganizationId]) -> Result<Vec<(OrganizationId, WatchPosition)>, Error> {
    use organizations::Column as C;
    let mut positions = Vec::with_capacity(ids.len());
    for ids in ids.chunks(MAX_ROWS_PER_STATEMENT) {
        let query = organizations::Entity::find().select_only().columns([C::Id, C::EventSequence, C::FactsVersion]);
        let rows = query.filter(C::Id.is_in(ids.iter().map(|id| id.0))).into_tuple().all(&**tx).await?;
        let position = |(id, sequence, facts_version)| (OrganizationId(id), WatchPosition { sequence, facts_version });
        positions.extend(rows.into_iter().map(position));
    }
    Ok(positions)
}

/// Returns the requests that have an event after the sequence `after`, up to and including `until`.
pub(crate) async fn changed_requests(
    tx: &Tx,
    organization: OrganizationId,
    after: i64,
    until: i64,
) -> Result<Vec<RequestId>, Error> {
    use events::Column as C;
    let query = events::Entity::find().select_only().column(C::RequestId);
    let query = query.filter(C::OrganizationId.eq(organization.0)).filter(C::Sequence.between(after + 1, until));
    let ids: Vec<Option<Uuid>> = query.into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().flatten().map(RequestId).collect())
}
