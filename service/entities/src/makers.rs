//! The member who made an account, a service account's secret or a trusted pipeline.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "makers")]
pub struct Model {
    /// A member's ID, or a token's `secret_id`.
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub made_by: Uuid,
    /// Whom that member counted as then.
    pub first_made_by: Uuid,
    /// The token of a secret.
    pub token_id: Option<Uuid>,
    pub is_confirmed: bool,
    /// Whether the account's first login at its provider will confirm it.
    pub awaits_provider: bool,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
