//! Finds what was last deployed to environments.

use crate::store::entities::{environments, events, requests};
use crate::store::{Reader, Tx};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::ids::{EnvironmentId, RequestId};
use governance::wire::coverage::Deployment;
use governance::wire::requests::RequestRef;
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, JoinType, QueryFilter, QuerySelect, QueryTrait};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Runs can end in another order than their requests were opened in, so the log decides. SQLite uses the partial index
/// `events_succeeded` only if the query repeats its condition without parameters.
const LATEST_EVENT_SQL: &str = "(SELECT latest.id FROM events AS latest JOIN requests AS run ON run.id = latest.request_id \
     WHERE latest.environment_id = environments.id AND latest.kind = 'request.succeeded' \
     AND run.action IN ('release.deploy', 'promotion.execute', 'rollback.execute') ORDER BY latest.sequence DESC LIMIT 1)";

/// Stays below each database's limit on parameters.
pub(super) const MAX_IDS_PER_QUERY: usize = 2_000;

/// Leaves out the environments whose last deployment the reader can't read.
pub(crate) async fn latest(
    tx: &Tx,
    reader: Reader,
    ids: &[EnvironmentId],
    now: Timestamp,
) -> Result<BTreeMap<EnvironmentId, Deployment>, Error> {
    use events::Column as E;
    use requests::Column as R;
    let mut found = BTreeMap::new();
    for ids in ids.chunks(MAX_IDS_PER_QUERY) {
        let newest = environments::Entity::find()
            .select_only()
            .expr(Expr::cust(LATEST_EVENT_SQL))
            .filter(environments::Column::Id.is_in(ids.iter().map(|id| id.0)));
        let request = events::Entity::belongs_to(requests::Entity).from(E::RequestId).to(R::Id);
        let query = events::Entity::find()
            .select_only()
            .columns([E::EnvironmentId, E::At])
            .columns([R::Id, R::Number])
            .expr(super::artifacts::named_artifact())
            .join(JoinType::InnerJoin, request.into())
            .filter(E::Id.in_subquery(newest.into_query()));
        let mut rows: Vec<(Uuid, Timestamp, Uuid, i64, Option<String>)> = query.into_tuple().all(&**tx).await?;
        reader.retain(tx, &mut rows, |row| Some(RequestId(row.2)), now).await?;
        for (environment, at, id, number, artifact) in rows {
            let request = RequestRef { id: RequestId(id), number: u64::try_from(number).or_internal()? };
            found.insert(EnvironmentId(environment), Deployment { request, artifact, at });
        }
    }
    Ok(found)
}
