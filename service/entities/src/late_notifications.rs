//! A deferred job to notify a request's approvers, used if there are too many to notify immediately.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "late_notifications")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub request_id: Uuid,
    pub organization_id: Uuid,
    pub event_id: Option<Uuid>,
    pub at: DateTimeUtc,
    /// The members who already know about the request and are skipped, as JSON.
    pub knowing: String,
    /// Whether members who were notified before are notified again.
    pub again: bool,
    /// Whether the request is no longer pending.
    pub ended: bool,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
