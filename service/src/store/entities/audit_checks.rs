//! The verification progress of an organization's audit log.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "audit_checks")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// The last event covered by incremental verification, in the background or on demand. `hash` is the chain's hash
    /// at that event.
    pub sequence: i64,
    pub hash: String,
    /// The last event that the current sweep of the whole log has verified. `swept_hash` is the chain's hash at that
    /// event.
    pub swept: i64,
    pub swept_hash: String,
    /// The time when a sweep last reached the end of the log.
    pub swept_at: Option<DateTimeUtc>,
    pub checked_at: Option<DateTimeUtc>,
    /// The first fault in the log, as JSON.
    pub fault: Option<String>,
    /// The time when the fault was found.
    pub found_at: Option<DateTimeUtc>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
