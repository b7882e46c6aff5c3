//! The position in an organization's audit log up to which insights are aggregated.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "insight_progress")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// The sequence number of the last event that was counted.
    pub sequence: i64,
    /// Only release 0.8.0 reads it. A high value keeps its processes from counting during an upgrade.
    pub listed: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
