//! Someone whose personal data is erased.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "erasures")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub number: i64,
    pub member_id: Uuid,
    pub at: DateTimeUtc,
    /// What is looked for, in JSON; nothing once all of it is erased.
    pub person: Option<String>,
    /// Up to which event the log was looked through. It's -1 once the database file is scrubbed, too.
    pub searched: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
