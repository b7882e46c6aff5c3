//! Stores each organization's last restore from a backup, and finds what that restore affects.

use super::json;
use crate::store::cluster_gates::permits::Stage;
use crate::store::entities::requests::{self as request_rows, Column as R};
use crate::store::entities::restores::{Column as C, Entity, Model};
use crate::store::entities::{account_links, executions, gate_permits, setup_links, web_sessions};
use crate::store::{Reader, Tx, requests};
use crate::{Error, OrInternal};
use chrono::DateTime;
use governance::delivery::execution::ExecutionState;
use governance::delivery::restore::Restore;
use governance::ids::{OrganizationId, RequestId};
use governance::{Request, StateName, Timestamp};
use sea_orm::sea_query::{Expr, OnConflict};
use sea_orm::{
    ColumnTrait, ConnectionTrait, DatabaseBackend, EntityTrait, IntoActiveModel, QueryFilter, QueryOrder, QuerySelect,
    Statement,
};
use std::os::unix::fs::FileExt;
use uuid::Uuid;

/// The mark counts seconds from 2020, because SQLite gives it only 31 bits.
const MARK_EPOCH: i64 = 1_577_836_800;

/// Marks a SQLite file as restored at this time, or removes the mark. It's in the file's header, so the backup of an
/// earlier release needs no migration for it, and that release can still open the file.
pub(crate) async fn set_mark(tx: &Tx, at: Option<Timestamp>) -> Result<(), Error> {
    if tx.get_database_backend() == DatabaseBackend::Sqlite {
        let seconds = i32::try_from(at.map_or(0, |at| at.timestamp() + 1 - MARK_EPOCH)).or_internal()?;
        tx.execute_unprepared(&format!("PRAGMA user_version = {seconds}")).await?;
    }
    Ok(())
}

/// Writes the latest possible mark into a file's header. A connection would switch the file to a write-ahead log, which
/// network folders don't support.
pub(crate) fn write_latest_mark(file: &std::fs::File) -> std::io::Result<()> {
    /// The place of `user_version` in SQLite's file format.
    const OFFSET: u64 = 60;
    file.write_all_at(&i32::MAX.to_be_bytes(), OFFSET)
}

pub(crate) async fn is_recorded_after(tx: &Tx, at: Timestamp) -> Result<bool, Error> {
    Ok(Entity::find().filter(C::At.gt(at)).one(&**tx).await?.is_some())
}

/// Returns the time of [`set_mark`], rounded up.
pub(crate) async fn find_mark(tx: &Tx) -> Result<Option<Timestamp>, Error> {
    if tx.get_database_backend() != DatabaseBackend::Sqlite {
        return Ok(None);
    }
    let row = tx.query_one_raw(Statement::from_string(DatabaseBackend::Sqlite, "PRAGMA user_version")).await?;
    let seconds: Option<i64> = row.map(|row| row.try_get_by_index(0)).transpose()?;
    Ok(seconds.filter(|seconds| *seconds != 0).and_then(|seconds| DateTime::from_timestamp(MARK_EPOCH + seconds, 0)))
}

pub(in crate::store) async fn find(tx: &Tx, organization: OrganizationId) -> Result<Option<Restore>, Error> {
    let Some(row) = Entity::find_by_id(organization.0).one(&**tx).await? else { return Ok(None) };
    let mut restore = Restore::new(row.at);
    (restore.confirmed, restore.is_checked) = (json::deserialize(&row.confirmed)?, row.is_checked);
    Ok(Some(restore))
}

/// The organization must be locked.
pub(crate) async fn save(tx: &Tx, organization: OrganizationId, restore: &Restore) -> Result<(), Error> {
    let (confirmed, is_checked) = (json::serialize(&restore.confirmed)?, restore.is_checked);
    let row = Model { organization_id: organization.0, at: restore.at, confirmed, is_checked };
    let replace = OnConflict::column(C::OrganizationId).update_columns([C::At, C::Confirmed, C::IsChecked]).to_owned();
    tx.clear_snapshots();
    Entity::insert(row.into_active_model()).on_conflict(replace).exec_without_returning(&**tx).await?;
    Ok(())
}

/// Ends the browser sessions, one-time links for logins, and running permits of gates from before `at`.
pub(crate) async fn end_access_before(tx: &Tx, at: Timestamp) -> Result<(), Error> {
    web_sessions::Entity::delete_many().filter(web_sessions::Column::CreatedAt.lte(at)).exec(&**tx).await?;
    account_links::Entity::delete_many().filter(account_links::Column::CreatedAt.lte(at)).exec(&**tx).await?;
    setup_links::Entity::delete_many().exec(&**tx).await?;
    let permits = gate_permits::Entity::update_many().col_expr(gate_permits::Column::DueAt, Expr::value(at));
    permits.filter(gate_permits::Column::Stage.eq(Stage::Claimed.into_str())).exec(&**tx).await?;
    Ok(())
}

/// Returns the requests that were on their way to an executor at `at`.
pub(crate) async fn list_unacknowledged(
    tx: &Tx,
    organization: OrganizationId,
    at: Timestamp,
) -> Result<Vec<RequestId>, Error> {
    use executions::Column as E;
    let sent = executions::Entity::find()
        .filter(E::OrganizationId.eq(organization.0))
        .filter(E::State.eq(ExecutionState::Sent.into_str()));
    let ids: Vec<Uuid> =
        sent.filter(E::CreatedAt.lte(at)).select_only().column(E::RequestId).into_tuple().all(&**tx).await?;
    Ok(ids.into_iter().map(RequestId).collect())
}

/// Returns the approved requests that were opened before the restore and aren't confirmed, the oldest first.
pub(crate) async fn list_approved(
    tx: &Tx,
    reader: Reader,
    restore: &Restore,
    now: Timestamp,
) -> Result<Vec<Request>, Error> {
    let approved = request_rows::Entity::find()
        .filter(R::OrganizationId.eq(reader.organization.0))
        .filter(R::State.eq(StateName::Approved.into_str()))
        .filter(R::Deadline.gt(now))
        .filter(R::OpenedAt.lte(restore.at))
        .order_by_asc(R::Number);
    let mut found = Vec::new();
    for rows in approved.all(&**tx).await?.chunks(crate::store::MAX_ROWS_PER_STATEMENT) {
        found.extend(requests::from_rows(tx, reader, rows.to_vec(), now).await?);
    }
    Ok(found)
}
