//! A secret that a CI job received in exchange for its ID token. Only the hashes of both are stored.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "pipeline_sessions")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub token_id: Uuid,
    pub secret_hash: String,
    pub id_token_hash: String,
    /// The names that identify the person who started the job, as a JSON list.
    pub started_by: String,
    pub expires_at: DateTimeUtc,
    /// The job's origin and starters, as JSON.
    pub job: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
