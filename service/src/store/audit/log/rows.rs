//! Reads audit log rows for display. A tampered row can hold anything, so each row is decoded separately and shown as
//! unreadable if that fails. Otherwise, one bad row would hide the whole page.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{self, Column as C};
use governance::ids::{ClusterId, EnvironmentId, ProjectId};
use governance::{Place, Timestamp};
use sea_orm::sea_query::{Query, SelectStatement};
use sea_orm::{ConnectionTrait, FromQueryResult, IdenStatic, QueryResult, TryGetable};
use uuid::Uuid;

/// A whole row, or a part of one, that a search can return.
pub(super) trait EventRow: Sized + Send {
    /// Runs a query for events, which must select all columns. The rows can come in any order.
    fn read(tx: &Tx, query: SelectStatement) -> impl Future<Output = Result<Vec<Self>, Error>> + Send;
    fn sequence(&self) -> i64;
    fn at(&self) -> Timestamp;
}

impl EventRow for events::Model {
    async fn read(tx: &Tx, query: SelectStatement) -> Result<Vec<Self>, Error> {
        read(tx, &query).await
    }

    fn sequence(&self) -> i64 {
        self.sequence
    }

    fn at(&self) -> Timestamp {
        self.at
    }
}

/// An event without its texts, which loads several times as fast.
pub(super) struct EventStub {
    pub id: Uuid,
    pub sequence: i64,
    pub at: Timestamp,
    pub request_id: Option<Uuid>,
    pub token_id: Option<Uuid>,
    pub places: [Option<Place>; 3],
    /// Changes whenever the texts do, because only an erasure rewrites them.
    pub erased: Option<String>,
}

impl EventRow for EventStub {
    async fn read(tx: &Tx, query: SelectStatement) -> Result<Vec<Self>, Error> {
        let places = [C::ProjectId, C::EnvironmentId, C::ClusterId];
        let mut stubs = Query::select();
        stubs.columns([C::Id, C::Sequence, C::At, C::RequestId, C::TokenId]).columns(places).column(C::Erased);
        let statement = tx.get_database_backend().build(stubs.from_subquery(query, "whole"));

        // By position, because looking up each column's name would take most of the time.
        let decode = |row: &QueryResult| {
            let id = |position: usize| row.try_get_by_index::<Option<Uuid>>(position).ok().flatten();
            Self {
                id: id(0).unwrap_or_default(),
                sequence: row.try_get_by_index(1).unwrap_or_default(),
                at: row.try_get_by_index(2).unwrap_or_default(),
                request_id: id(3),
                token_id: id(4),
                places: [
                    id(5).map(|id| Place::Project(ProjectId(id))),
                    id(6).map(|id| Place::Environment(EnvironmentId(id))),
                    id(7).map(|id| Place::Cluster(ClusterId(id))),
                ],
                erased: row.try_get_by_index(8).unwrap_or_default(),
            }
        };
        Ok(tx.query_all_raw(statement).await?.iter().map(decode).collect())
    }

    fn sequence(&self) -> i64 {
        self.sequence
    }

    fn at(&self) -> Timestamp {
        self.at
    }
}

/// Runs a query for events. The query must select all columns.
pub(super) async fn read(tx: &Tx, query: &SelectStatement) -> Result<Vec<events::Model>, Error> {
    let found = tx.query_all_raw(tx.get_database_backend().build(query)).await?;
    Ok(found
        .iter()
        .map(|row| events::Model::from_query_result(row, "").unwrap_or_else(|_| decode_damaged_row(row)))
        .collect())
}

/// Decodes the readable columns of a row that has a value of the wrong type, which SQLite allows. Leaves `happening`
/// empty, so that the event is shown as unreadable.
fn decode_damaged_row(row: &QueryResult) -> events::Model {
    events::Model {
        id: try_column(row, C::Id).unwrap_or_default(),
        organization_id: try_column(row, C::OrganizationId).unwrap_or_default(),
        sequence: try_column(row, C::Sequence).unwrap_or_default(),
        at: try_column(row, C::At).unwrap_or_default(),
        actor_id: try_column(row, C::ActorId),
        token_id: try_column(row, C::TokenId),
        kind: try_column(row, C::Kind).unwrap_or_default(),
        subject: try_column(row, C::Subject).unwrap_or_default(),
        request_id: try_column(row, C::RequestId),
        session_id: try_column(row, C::SessionId),
        project_id: try_column(row, C::ProjectId),
        environment_id: try_column(row, C::EnvironmentId),
        cluster_id: try_column(row, C::ClusterId),
        happening: String::new(),
        prominent: try_column(row, C::Prominent).unwrap_or_default(),
        hash: try_column(row, C::Hash).unwrap_or_default(),
        salt: try_column(row, C::Salt),
        erased: try_column(row, C::Erased),
    }
}

fn try_column<T: TryGetable>(row: &QueryResult, column: C) -> Option<T> {
    row.try_get("", column.as_str()).ok()
}
