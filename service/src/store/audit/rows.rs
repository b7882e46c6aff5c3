//! Reads the audit log in order. Rows might have been tampered with, so each is parsed separately, and an unreadable
//! row becomes a fault.

use super::parse_entry_with_hash;
use crate::store::Tx;
use crate::store::entities::{events, organizations};
use crate::{Error, OrInternal};
use events::Column as C;
use governance::audit::{Fault, FaultKind, Hash, Row};
use governance::ids::OrganizationId;
use sea_orm::{
    ColumnTrait, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QueryResult, QuerySelect,
    QueryTrait,
};

/// Returns up to `limit` events after sequence `after`. The list ends at the first unreadable row.
pub async fn rows_after(
    tx: &Tx,
    organization: OrganizationId,
    after: u64,
    limit: u64,
) -> Result<Vec<Result<Row, Fault>>, Error> {
    let query = events::Entity::find()
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Sequence.gt(i64::try_from(after).or_internal()?))
        .order_by_asc(C::Sequence)
        .limit(limit)
        .build(tx.get_database_backend());
    let mut rows = Vec::new();
    for raw_row in tx.query_all_raw(query).await? {
        let next = after + rows.len() as u64 + 1;
        let read = parse_raw_row(&raw_row, next);
        let is_unreadable = read.is_err();
        rows.push(read);
        if is_unreadable {
            break;
        }
    }
    Ok(rows)
}

/// Parses a raw row. `expected_sequence` identifies the row in the fault if a column can't be decoded.
fn parse_raw_row(raw_row: &QueryResult, expected_sequence: u64) -> Result<Row, Fault> {
    let event = events::Model::from_query_result(raw_row, "").map_err(|error| {
        let message = t!(audit.column_invalid, sequence = expected_sequence, error);
        Fault { sequence: expected_sequence, kind: FaultKind::Unreadable, description: message }
    })?;
    parse_entry_with_hash(&event)
}

/// Returns an event's stored hash, or `None` if the event is missing or its hash is malformed.
pub async fn stored_hash(tx: &Tx, organization: OrganizationId, sequence: i64) -> Result<Option<Hash>, Error> {
    let hash: Option<String> = events::Entity::find()
        .select_only()
        .column(C::Hash)
        .filter(C::OrganizationId.eq(organization.0))
        .filter(C::Sequence.eq(sequence))
        .into_tuple()
        .one(&**tx)
        .await?;
    Ok(hash.and_then(|hash| hash.parse().ok()))
}

/// Returns the highest sequence in the table, even if that row was inserted by hand. Returns 0 for an empty log.
pub async fn last_sequence(tx: &Tx, organization: OrganizationId) -> Result<i64, Error> {
    let last: Option<i64> = events::Entity::find()
        .select_only()
        .column(C::Sequence)
        .filter(C::OrganizationId.eq(organization.0))
        .order_by_desc(C::Sequence)
        .limit(1)
        .into_tuple()
        .one(&**tx)
        .await?;
    Ok(last.unwrap_or_default())
}

/// Returns the number of events according to the organization's counter.
pub async fn event_count(tx: &Tx, organization: OrganizationId) -> Result<u64, Error> {
    let count: Option<i64> = organizations::Entity::find_by_id(organization.0)
        .select_only()
        .column(organizations::Column::EventSequence)
        .into_tuple()
        .one(&**tx)
        .await?;
    count.ok_or(Error::NotFound(t!(errors.organization)))?.try_into().or_internal()
}
