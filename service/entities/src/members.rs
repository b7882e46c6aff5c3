//! A person in an organization, or a service account. Service accounts have no login.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "members")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub login_id: Option<Uuid>,
    pub name: String,
    pub email: String,
    pub active: bool,
    pub joined_at: DateTimeUtc,
    pub github_name: Option<String>,
    pub gitlab_name: Option<String>,
    /// Another member who is the same person, and who counts instead of this one.
    pub duplicate_of: Option<Uuid>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
