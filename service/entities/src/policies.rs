//! A policy. The content of each version is in `policy_versions`.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "policies")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub name: String,
    /// The current version.
    pub version: i32,
    pub created_at: DateTimeUtc,
    pub archived_at: Option<DateTimeUtc>,
    /// Stays set while the policy is enforced, even if no one can satisfy it any more.
    pub guards_itself: bool,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
