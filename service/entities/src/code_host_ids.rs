//! The id that a GitHub or GitLab account name had in the first CI ID token that mentioned it.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "code_host_ids")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub host: String,
    pub issuer: String,
    /// `owner` for a repository's owner, or `actor` for the user who started a job.
    pub kind: String,
    pub name: String,
    /// The id that GitHub or GitLab (`host`) assigned to the account. `id` is only the row's key.
    pub host_id: String,
    pub first_seen_at: DateTimeUtc,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
