//! A cluster. Rows are soft-deleted, because the history refers to them.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "clusters")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub slug: String,
    pub name: String,
    /// The environment name that policy conditions see if a target names only the cluster.
    pub environment: Option<String>,
    /// The cluster's other names, as a JSON list.
    pub aliases: Option<String>,
    /// The labels, as a JSON object.
    pub labels: Option<String>,
    pub deleted_at: Option<DateTimeUtc>,
    /// The settings of the cluster's gate, as JSON.
    pub gate: Option<String>,
    /// The mode and the grants, as JSON. `None` if they were never set.
    pub access: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
