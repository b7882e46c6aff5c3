//! One saved version of a schedule.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "schedule_versions")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub schedule_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub version: i32,
    pub organization_id: Uuid,
    /// The schedule with its bindings, as JSON.
    pub content: String,
    /// Whether this version is in effect. An archived schedule has no such version.
    pub is_current: bool,
    pub saved_by: Uuid,
    pub saved_at: DateTimeUtc,
    /// The environment names that the binding to the organization is limited to, as a JSON list.
    pub environments: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
