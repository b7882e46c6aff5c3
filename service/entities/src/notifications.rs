//! A notification to one member about one request.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "notifications")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub member_id: Uuid,
    pub request_id: Uuid,
    pub kind: String,
    pub at: DateTimeUtc,
    pub event_id: Option<Uuid>,
    pub read_at: Option<DateTimeUtc>,
    /// The time when the notification stopped requiring action.
    pub handled_at: Option<DateTimeUtc>,
    /// The id of the event that resolved the notification.
    pub handled_by: Option<Uuid>,
    /// The reason why the request asks no one, as JSON, if this notifies its requester of that.
    pub unasked: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
