//! Queries for long polls, and for the watcher that wakes them up.

use super::overtaking;
use crate::Error;
use crate::store::database::json;
use crate::store::database::prepared::{PreparedQuery, parameter};
use crate::store::entities::{events, organizations, requests, reviews};
use crate::store::{MAX_ROWS_PER_STATEMENT, Reader, Tx};
use governance::ids::{OrganizationId, RequestId};
use governance::{Refusal, State, Timestamp};
use sea_orm::{ColumnTrait, EntityTrait, ExprTrait, JoinType, QueryFilter, QuerySelect, QueryTrait};
use uuid::Uuid;

/// An organization's latest event sequence number, and the version of its cached [`facts`](crate::store::organization::facts).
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

/// Returns the requests that were changed by an event after the sequence `after`, up to and including `until`.
pub(crate) async fn changed_requests(
    tx: &Tx,
    organization: OrganizationId,
    after: i64,
    until: i64,
) -> Result<Vec<RequestId>, Error> {
    use events::Column as C;
    let query = events::Entity::find().select_only().columns([C::RequestId, C::Kind]);
    let query = query.filter(C::OrganizationId.eq(organization.0)).filter(C::Sequence.between(after + 1, until));
    overtaking::changed_by(tx, query.into_tuple().all(&**tx).await?).await
}

/// Records a sign that the job which opened the request is waiting for it.
pub(crate) async fn set_polled_at(tx: &Tx, id: RequestId, at: Timestamp) -> Result<(), Error> {
    let update = requests::Entity::update_many().col_expr(requests::Column::PolledAt, at.into());
    Ok(tx.write_later(update.filter(requests::Column::Id.eq(id.0))).await?)
}

/// The parts of a request that end a long poll.
pub(crate) struct RequestStatus {
    pub state: State,
    pub reviews: usize,
    pub is_overtaken: bool,
}

/// Builds the whole request only to see whether a limited reader can read it.
pub(crate) async fn status(tx: &Tx, reader: Reader, id: RequestId, now: Timestamp) -> Result<RequestStatus, Error> {
    static QUERY: PreparedQuery = PreparedQuery::new(|| {
        use requests::Column as C;
        let reviews = requests::Entity::belongs_to(reviews::Entity).from(C::Id).to(reviews::Column::RequestId);
        requests::Entity::find()
            .select_only()
            .columns([C::StateDetail, C::OvertakenById])
            .column(reviews::Column::MemberId)
            .join(JoinType::LeftJoin, reviews.into())
            .filter(C::Id.into_expr().eq(parameter(1)))
            .filter(C::OrganizationId.into_expr().eq(parameter(2)))
            .into_query()
    });
    if reader.limit(tx).await?.is_some() {
        let request = super::read(tx, reader, id, now).await?;
        let is_overtaken = request.overtaken_by().is_some();
        return Ok(RequestStatus { state: request.state, reviews: request.reviews.len(), is_overtaken });
    }
    let rows = QUERY.rows(tx, [id.0.into(), reader.organization.0.into()]).await?;
    let (state, overtaken_by, reviewer): (String, Option<Uuid>, Option<Uuid>) =
        rows.first().ok_or(Refusal::RequestNotFound)?.try_get_many_by_index()?;
    let reviews = reviewer.map_or(0, |_| rows.len());
    Ok(RequestStatus { state: json::deserialize(&state)?, reviews, is_overtaken: overtaken_by.is_some() })
}
