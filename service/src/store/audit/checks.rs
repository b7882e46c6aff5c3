//! Stores how far each organization's audit log has been verified.
//!
//! Anyone with write access to the database can change this too. Only the signed checkpoints, and a sweep that verifies
//! the log from its first event, are authoritative.

use crate::store::entities::audit_checks as table;
use crate::store::{Tx, json};
use crate::{Error, OrInternal};
use governance::Timestamp;
use governance::audit::{Fault, Hash};
use governance::ids::OrganizationId;
use sea_orm::sea_query::OnConflict;
use sea_orm::{EntityTrait, Iterable, Set};

/// The verification state of one organization's audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    /// The last event covered by the incremental verification of new events. `hash` is the chain's hash at that event.
    pub sequence: u64,
    pub hash: Hash,
    /// The last event that the current sweep of the whole log has verified.
    pub swept: u64,
    pub swept_hash: Hash,
    /// The time when a sweep last reached the end of the log.
    pub swept_at: Option<Timestamp>,
    pub checked_at: Option<Timestamp>,
    /// The first fault in the log, and the time when it was found.
    pub fault: Option<(Fault, Timestamp)>,
}

impl Default for Check {
    fn default() -> Self {
        Self {
            sequence: 0,
            hash: Hash::GENESIS,
            swept: 0,
            swept_hash: Hash::GENESIS,
            swept_at: None,
            checked_at: None,
            fault: None,
        }
    }
}

/// Loads an organization's progress. Returns the default if the row is missing or unreadable.
pub async fn load_check(tx: &Tx, organization: OrganizationId) -> Result<Check, Error> {
    let row = table::Entity::find_by_id(organization.0).one(&**tx).await?;
    Ok(row.and_then(read).unwrap_or_default())
}

fn read(row: table::Model) -> Option<Check> {
    Some(Check {
        sequence: row.sequence.try_into().ok()?,
        hash: row.hash.parse().ok()?,
        swept: row.swept.try_into().ok()?,
        swept_hash: row.swept_hash.parse().ok()?,
        swept_at: row.swept_at,
        checked_at: row.checked_at,
        fault: match (row.fault, row.found_at) {
            (Some(fault), Some(at)) => Some((json::read(&fault).ok()?, at)),
            _ => None,
        },
    })
}

pub async fn save_check(tx: &Tx, organization: OrganizationId, check: &Check) -> Result<(), Error> {
    let number = |sequence: u64| i64::try_from(sequence).or_internal();
    let row = table::ActiveModel {
        organization_id: Set(organization.0),
        sequence: Set(number(check.sequence)?),
        hash: Set(check.hash.to_string()),
        swept: Set(number(check.swept)?),
        swept_hash: Set(check.swept_hash.to_string()),
        swept_at: Set(check.swept_at),
        checked_at: Set(check.checked_at),
        fault: Set(check.fault.as_ref().map(|(fault, _)| json::write(fault)).transpose()?),
        found_at: Set(check.fault.as_ref().map(|(_, at)| *at)),
    };
    let again = OnConflict::column(table::Column::OrganizationId).update_columns(table::Column::iter()).to_owned();
    table::Entity::insert(row).on_conflict(again).exec_without_returning(&**tx).await?;
    Ok(())
}
