//! Reads audit log rows for display. A tampered row can hold anything, so each row is decoded separately and shown as
//! unreadable if that fails. Otherwise, one bad row would hide the whole page.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::events::{self, Column as C};
use sea_orm::sea_query::SelectStatement;
use sea_orm::{ConnectionTrait, FromQueryResult, IdenStatic, QueryResult, TryGetable};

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
