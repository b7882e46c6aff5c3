//! The changes of one command at a gate, from their first denial until their approval is spent.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "gate_permits")]
pub struct Model {
    /// The ID of the request, even before it's opened, so that a denial can link to it.
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub cluster_id: Uuid,
    /// A digest of the Kubernetes user, and of the person whom Argo CD names.
    pub holder: String,
    pub member_id: Uuid,
    pub stage: String,
    pub is_break_glass: bool,
    /// The size of the payload in bytes.
    pub size: i64,
    /// The number of changes in the payload.
    pub count: i32,
    /// The end of the stage.
    pub due_at: DateTimeUtc,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
