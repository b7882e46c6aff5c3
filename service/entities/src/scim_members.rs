//! The access that a SCIM provider has removed from a member.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "scim_members")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub member_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub issuer: String,
    /// Whether this provider deactivated the member. A provider can only reactivate members that it deactivated.
    pub deactivated: bool,
    /// The groups that the member has left since a login last reported their groups, as JSON.
    pub left_groups: String,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
