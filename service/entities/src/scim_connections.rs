//! A SCIM connection to an identity provider that manages an organization's members.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "scim_connections")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub issuer: String,
    pub role_id: Uuid,
    pub secret_hash: String,
    pub last_used_at: Option<DateTimeUtc>,
    /// The owner who created the token, if that was recorded.
    pub made_by: Option<Uuid>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
