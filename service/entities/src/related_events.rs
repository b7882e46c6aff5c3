//! A lookup table for the audit log's filters. It lists an event under a person or a target that its own columns don't
//! name. A trigger on `events` fills it.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "related_events")]
pub struct Model {
    /// The member for whom a pipeline acted, or a project, an environment or a cluster that the event's request affects.
    #[sea_orm(primary_key, auto_increment = false)]
    pub related_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub sequence: i64,
    pub at: DateTimeUtc,
    pub organization_id: Uuid,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
