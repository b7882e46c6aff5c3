//! The verification progress of an organization's audit log.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "audit_checks")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// The sequence number of the last event that incremental verification has checked, in the background or on demand.
    /// `hash` is the chain's hash at that event.
    pub sequence: i64,
    pub hash: String,
    /// The sequence number of the last event that the current sweep has checked. A sweep verifies the whole log again.
    /// `swept_hash` is the chain's hash at that event.
    pub swept: i64,
    pub swept_hash: String,
    /// The time when a sweep last reached the end of the log.
    pub swept_at: Option<DateTimeUtc>,
    pub checked_at: Option<DateTimeUtc>,
    /// The first fault in the log, as JSON. `found_at` is when verification found it.
    pub fault: Option<String>,
    pub found_at: Option<DateTimeUtc>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
