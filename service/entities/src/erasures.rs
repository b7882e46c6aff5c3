//! The erasure of one member's personal data.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "erasures")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// Numbers the organization's erased people. The number is part of the alias that replaces the person's name.
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    pub member_id: Uuid,
    pub at: DateTimeUtc,
    /// The names and addresses to search for, as JSON. `None` once the erasure is finished.
    pub person: Option<String>,
    /// The sequence number of the last event searched, or -1 once the database file holds no copy of the data.
    pub searched: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
