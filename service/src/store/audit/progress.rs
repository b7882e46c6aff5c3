//! Stores how far each organization's audit log has been verified.
//!
//! Anyone with write access to the database can change the stored progress. Only the signed checkpoints, and a sweep
//! that verifies the log from its first event, are authoritative.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::audit_checks as table;
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::audit::{Fault, Hash};
use governance::ids::OrganizationId;
use sea_orm::sea_query::OnConflict;
use sea_orm::{EntityTrait, Iterable, Set};

/// The verification state of one organization's audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VerificationProgress {
    /// The last event covered by the incremental verification of new events. `hash` is the chain's hash at that event.
    pub sequence: u64,
    pub hash: Hash,
    /// The last event that the current sweep of the whole log has verified.
    pub sweep_sequence: u64,
    pub sweep_hash: Hash,
    /// The time when a sweep last reached the end of the log.
    pub sweep_finished_at: Option<Timestamp>,
    pub checked_at: Option<Timestamp>,
    /// The first fault in the log, and the time when it was found.
    pub fault: Option<(Fault, Timestamp)>,
}

impl Default for VerificationProgress {
    fn default() -> Self {
        Self {
            sequence: 0,
            hash: Hash::GENESIS,
            sweep_sequence: 0,
            sweep_hash: Hash::GENESIS,
            sweep_finished_at: None,
            checked_at: None,
            fault: None,
        }
    }
}

/// Loads an organization's progress. Returns the default if the row is missing or unreadable.
pub async fn load_progress(tx: &Tx, organization: OrganizationId) -> Result<VerificationProgress, Error> {
    let row = table::Entity::find_by_id(organization.0).one(&**tx).await?;
    Ok(row.and_then(from_row).unwrap_or_default())
}

fn from_row(row: table::Model) -> Option<VerificationProgress> {
    Some(VerificationProgress {
        sequence: row.sequence.try_into().ok()?,
        hash: row.hash.parse().ok()?,
        sweep_sequence: row.swept.try_into().ok()?,
        sweep_hash: row.swept_hash.parse().ok()?,
        sweep_finished_at: row.swept_at,
        checked_at: row.checked_at,
        fault: match (row.fault, row.found_at) {
            (Some(fault), Some(at)) => Some((json::deserialize(&fault).ok()?, at)),
            _ => None,
        },
    })
}

pub async fn save_progress(
    tx: &Tx,
    organization: OrganizationId,
    progress: &VerificationProgress,
) -> Result<(), Error> {
    let to_i64 = |sequence: u64| i64::try_from(sequence).or_internal();
    let row = table::ActiveModel {
        organization_id: Set(organization.0),
        sequence: Set(to_i64(progress.sequence)?),
        hash: Set(progress.hash.to_string()),
        swept: Set(to_i64(progress.sweep_sequence)?),
        swept_hash: Set(progress.sweep_hash.to_string()),
        swept_at: Set(progress.sweep_finished_at),
        checked_at: Set(progress.checked_at),
        fault: Set(progress.fault.as_ref().map(|(fault, _)| json::serialize(fault)).transpose()?),
        found_at: Set(progress.fault.as_ref().map(|(_, at)| *at)),
    };
    let upsert = OnConflict::column(table::Column::OrganizationId).update_columns(table::Column::iter()).to_owned();
    table::Entity::insert(row).on_conflict(upsert).exec_without_returning(&**tx).await?;
    Ok(())
}
