//! A member's Slack user, found by their email address or linked by themselves.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, Default, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "slack_users")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub member_id: Uuid,
    pub organization_id: Uuid,
    pub user_id: Option<String>,
    pub user_name: Option<String>,
    /// The conversation between the user and the app.
    pub channel: Option<String>,
    pub linked_at: Option<DateTimeUtc>,
    /// The address that was looked up, unless the user is linked.
    pub email: Option<String>,
    pub problem: Option<String>,
    pub checked_at: Option<DateTimeUtc>,
    /// The kinds of notification that the member doesn't want in Slack, separated by spaces.
    pub muted: String,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
