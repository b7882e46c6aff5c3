//! The progress of the background job (sweep) that updates approvers' notifications after membership changes.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "notification_sweeps")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// The sequence number of the last membership change that is applied to all pending requests.
    pub done: i64,
    /// The sequence number of the last membership change that the running sweep applies, if one is running.
    pub target: Option<i64>,
    /// The running sweep's cursor: requests with a lower number are still to be processed.
    pub before: Option<i64>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
