//! Links an insights metric to a decided or expired request that it counts.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "insight_requests")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// The metric's id: an organization, policy, project or team, or a member who approved within seconds. For expired
    /// requests and requester-approver pairs, see `expired_metric_id` and `pair_metric_id` in `store::requests::insights`.
    #[sea_orm(primary_key, auto_increment = false)]
    pub part_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub day: Date,
    #[sea_orm(primary_key, auto_increment = false)]
    pub request_id: Uuid,
    /// The time from opening until the first review or, if `part_id` is a member, until that member's approval.
    pub review_seconds: Option<i64>,
    /// The time from opening until the request was decided or expired.
    pub decision_seconds: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
