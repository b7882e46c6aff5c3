//! A binding of a policy to one resource, or to the whole organization.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "bindings")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub policy_id: Uuid,
    /// The kind of resource: organization, project, environment or cluster.
    pub level: String,
    /// `None` for the whole organization.
    pub resource_id: Option<Uuid>,
    /// The resource's id as text, or else the organization's id. Never null, so that a unique index can cover it.
    pub resource_key: String,
    /// Whether the policy is enforced or only observed.
    pub mode: String,
    pub created_at: DateTimeUtc,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
