//! The access token with which Countersign re-runs the jobs of one issuer of ID tokens.

use crate::StoredSecret;
use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "code_host_tokens")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub issuer: String,
    pub host: String,
    pub token: StoredSecret,
    pub account_id: i64,
    pub account_name: String,
    pub saved_at: DateTimeUtc,
    /// The host's answer, once it has refused the token.
    pub refusal: Option<String>,
    /// The end of the host's last rate limit.
    pub paused_until: Option<DateTimeUtc>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
