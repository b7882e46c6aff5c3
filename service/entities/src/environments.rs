//! An environment of a project. Rows are soft-deleted, because the history refers to them.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "environments")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub project_id: Uuid,
    pub name: String,
    pub cluster_id: Option<Uuid>,
    pub frozen_at: Option<DateTimeUtc>,
    pub frozen_by: Option<Uuid>,
    pub freeze_reason: Option<String>,
    /// The environment's other names, as a JSON list.
    pub aliases: Option<String>,
    /// The labels, as a JSON object.
    pub labels: Option<String>,
    pub deleted_at: Option<DateTimeUtc>,
    pub counts_as: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
