//! A queued email about a person's account, independent of their organizations.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "account_mails")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub login_id: Option<Uuid>,
    pub address: String,
    /// The kind of email and its data, as JSON.
    pub about: String,
    pub attempts: i32,
    pub created_at: DateTimeUtc,
    /// The time of the next attempt, or the end of the current lease.
    pub next_at: DateTimeUtc,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
