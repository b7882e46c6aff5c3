//! A queued or sent notification email to a member.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "mails")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub member_id: Uuid,
    pub request_id: Option<Uuid>,
    pub event_id: Option<Uuid>,
    /// The reason for the email: a kind of notification, an alert or a test.
    pub occasion: String,
    pub state: String,
    pub attempts: i32,
    pub created_at: DateTimeUtc,
    /// The time of the next attempt, or the end of the current lease.
    pub next_at: Option<DateTimeUtc>,
    pub sent_at: Option<DateTimeUtc>,
    pub last_error: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
