//! An API token. Only the hash of its secret is stored.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "tokens")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub owner_id: Uuid,
    pub name: String,
    pub prefix: String,
    pub secret_hash: String,
    /// The hash of the secret before the last rotation.
    pub previous_hash: Option<String>,
    /// The time until which the previous secret is still accepted.
    pub previous_until: Option<DateTimeUtc>,
    pub previous_used_at: Option<DateTimeUtc>,
    pub scopes: String,
    pub created_at: DateTimeUtc,
    pub expires_at: Option<DateTimeUtc>,
    pub last_used_at: Option<DateTimeUtc>,
    pub revoked_at: Option<DateTimeUtc>,
    /// The trusted pipeline whose jobs can exchange their ID tokens for this token, as JSON.
    pub pipeline: Option<String>,
    /// Whether the jobs of GitHub's merge queue can name their requester.
    pub allow_merge_queue: bool,
    /// The names of the bots that can start the pipeline's jobs, as JSON.
    pub bots: Option<String>,
    /// The secret's row in `makers`. A member's own token has none.
    pub secret_id: Option<Uuid>,
    pub previous_secret_id: Option<Uuid>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
