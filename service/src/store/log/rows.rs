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
    Ok(found.iter().map(|row| events::Model::from_query_result(row, "").unwrap_or_else(|_| damaged(row))).collect())
}

/// Decodes the readable columns of a row that has a value of the wrong type, which SQLite allows. Leaves `happening`
/// empty, so that the event is shown as unreadable.
fn damaged(row: &QueryResult) -> events::Model {
    events::Model {
        id: column(row, C::Id).unwrap_or_default(),
        organization_id: column(row, C::OrganizationId).unwrap_or_default(),
        sequence: column(row, C::Sequence).unwrap_or_default(),
        at: column(row, C::At).unwrap_or_default(),
        actor_id: column(row, C::ActorId),
        token_id: column(row, C::TokenId),
        kind: column(row, C::Kind).unwrap_or_default(),
        subject: column(row, C::Subject).unwrap_or_default(),
        request_id: column(row, C::RequestId),
        session_id: column(row, C::SessionId),
        project_id: column(row, C::ProjectId),
        environment_id: column(row, C::EnvironmentId),
        cluster_id: column(row, C::ClusterId),
        happening: String::new(),
        prominent: column(row, C::Prominent).unwrap_or_default(),
        hash: column(row, C::Hash).unwrap_or_default(),
        salt: column(row, C::Salt),
        erased: column(row, C::Erased),
    }
}

fn column<T: TryGetable>(row: &QueryResult, column: C) -> Option<T> {
    row.try_get("", column.as_str()).ok()
}
