//! A project. Rows are soft-deleted, because the history refers to them.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "projects")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub slug: String,
    pub name: String,
    /// The project's other names, as a JSON list.
    pub aliases: Option<String>,
    pub deleted_at: Option<DateTimeUtc>,
    /// The mode and the grants, as JSON. `None` if they were never set.
    pub access: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
