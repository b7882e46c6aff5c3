//! The erasure of one member's personal data.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "erasures")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// Numbers the organization's erased people. Used in the person's alias.
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    pub member_id: Uuid,
    pub at: DateTimeUtc,
    /// The names and addresses to search for, as JSON. `None` once the erasure is finished.
    pub person: Option<String>,
    /// The sequence of the last event searched. Set to -1 once the database file has been scrubbed too.
    pub searched: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
