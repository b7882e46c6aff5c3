//! A webhook: an endpoint that receives an organization's events.

use crate::StoredSecret;
use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "webhooks")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub name: String,
    pub format: String,
    pub url: StoredSecret,
    /// The filter that selects the events to send.
    pub events: String,
    pub secret: StoredSecret,
    pub previous_secret: Option<StoredSecret>,
    /// The end of the grace period for `previous_secret` after a rotation.
    pub previous_until: Option<DateTimeUtc>,
    pub enabled: bool,
    /// The reason, if Countersign itself disabled the webhook.
    pub disabled_because: Option<String>,
    pub created_at: DateTimeUtc,
    pub paused_until: Option<DateTimeUtc>,
    /// The CDEvents version, for the CDEvents format.
    pub cdevents: String,
    /// The chat product that messages are formatted for, such as Slack or Rocket.Chat.
    pub chat: String,
    /// The projects and clusters that the webhook is limited to, as JSON.
    pub targets: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
