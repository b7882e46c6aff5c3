//! A delegation: one member approves on behalf of another for a range of days.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "delegations")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    /// The member who is away.
    pub member_id: Uuid,
    /// The member who approves on their behalf.
    pub delegate_id: Uuid,
    /// `first_day` and `last_day` are in the organization's time zone.
    pub first_day: Date,
    pub last_day: Date,
    pub note: String,
    pub created_at: DateTimeUtc,
    /// The time when the start was recorded. The delegation is only in force after that.
    pub started_at: Option<DateTimeUtc>,
    pub ended_at: Option<DateTimeUtc>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
