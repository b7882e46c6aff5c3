//! A queued or posted direct message in Slack.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, Default, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "slack_messages")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub member_id: Uuid,
    pub request_id: Option<Uuid>,
    pub event_id: Option<Uuid>,
    pub purpose: String,
    /// For a message that links an account: the link in progress, as JSON.
    pub link: Option<String>,
    pub channel: Option<String>,
    /// Slack's ID of the message in its channel, once it's posted.
    pub ts: Option<String>,
    pub content_hash: Option<String>,
    /// Whether changes of the request update the message.
    pub is_live: bool,
    /// Whether the request has changed since the last lease.
    pub is_stale: bool,
    pub attempts: i32,
    /// The failed attempts since the last successful one.
    pub failures: i32,
    pub created_at: DateTimeUtc,
    /// The time of the next attempt, or the end of the current lease.
    pub next_at: Option<DateTimeUtc>,
    /// Slack's time of the newest click that was handled.
    pub clicked_at: Option<DateTimeUtc>,
    pub last_error: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
