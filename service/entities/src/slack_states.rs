//! The changing state of a Slack connection. It has its own table, so that it doesn't invalidate the cached facts.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, Default, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "slack_states")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// The process that holds the socket until `leased_until`.
    pub holder: Option<Uuid>,
    pub leased_until: Option<DateTimeUtc>,
    pub socket_since: Option<DateTimeUtc>,
    /// The app's open sockets, as Slack counted them.
    pub sockets: i32,
    pub socket_error: Option<String>,
    pub last_click_at: Option<DateTimeUtc>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
