//! Tells a PostgreSQL database from one that was restored from its dump.
//!
//! `pg_restore` creates the tables anew, which gives them other OIDs. Those repeat in fresh clusters, so the cluster's
//! identifier counts, too. A standby and `VACUUM FULL` keep both.

use crate::Error;
use crate::store::Tx;
use crate::store::entities::database_identities::{Entity, Model};
use sea_orm::{ConnectionTrait, DatabaseBackend, EntityTrait, IntoActiveModel, Statement};

const CURRENT: &str = "SELECT system_identifier || ' ' || 'events'::regclass::oid FROM pg_control_system()";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Identity {
    Same,
    /// The database is new, or from a release that stored none.
    Unknown,
    Changed,
}

pub(crate) async fn compare(tx: &Tx) -> Result<Identity, Error> {
    let Some(current) = read_current(tx).await? else { return Ok(Identity::Same) };
    Ok(match Entity::find().one(&**tx).await? {
        None => Identity::Unknown,
        Some(stored) if stored == current => Identity::Same,
        Some(_) => Identity::Changed,
    })
}

pub(crate) async fn save_current(tx: &Tx) -> Result<(), Error> {
    Entity::delete_many().exec(&**tx).await?;
    if let Some(current) = read_current(tx).await? {
        Entity::insert(current.into_active_model()).on_conflict_do_nothing().exec_without_returning(&**tx).await?;
    }
    Ok(())
}

async fn read_current(tx: &Tx) -> Result<Option<Model>, Error> {
    if tx.get_database_backend() != DatabaseBackend::Postgres {
        return Ok(None);
    }
    let row = tx.query_one_raw(Statement::from_string(DatabaseBackend::Postgres, CURRENT)).await?;
    Ok(row.map(|row| row.try_get_by_index(0)).transpose()?.map(|identity| Model { identity }))
}
