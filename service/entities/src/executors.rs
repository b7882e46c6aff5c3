//! An executor: a webhook that runs the approved requests of a project or cluster.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "executors")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub project_id: Option<Uuid>,
    pub cluster_id: Option<Uuid>,
    pub url: String,
    pub actions: String,
    pub secret: String,
    pub previous_secret: Option<String>,
    /// The end of the grace period for `previous_secret` after a rotation.
    pub previous_until: Option<DateTimeUtc>,
    /// The time limit for reporting a result.
    pub limit_minutes: i32,
    pub enabled: bool,
    pub created_at: DateTimeUtc,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
