//! The delivery of one event to one webhook. This table is the webhook outbox.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "deliveries")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub webhook_id: Uuid,
    pub event_id: Option<Uuid>,
    pub body: Option<String>,
    pub state: String,
    pub attempts: i32,
    /// The number of attempts before the last manual retry. They no longer count towards the retry limit.
    pub forgiven: i32,
    pub created_at: DateTimeUtc,
    /// The time of the next attempt, or the end of the current lease.
    pub next_at: Option<DateTimeUtc>,
    pub delivered_at: Option<DateTimeUtc>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {
    #[sea_orm(has_many = "super::delivery_attempts::Entity")]
    Attempts,
}

impl Related<super::delivery_attempts::Entity> for Entity {
    fn to() -> RelationDef {
        Relation::Attempts.def()
    }
}

impl ActiveModelBehavior for ActiveModel {}
