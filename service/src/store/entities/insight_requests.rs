//! Links an insights metric to a decided or expired request that it counts.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "insight_requests")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub organization_id: Uuid,
    /// The organization, policy, project or team that the metric belongs to, or the member who approved within seconds.
    /// Expired requests and requester-approver pairs use derived ids (`store::insights::expired_metric_id`, `pair_metric_id`).
    #[sea_orm(primary_key, auto_increment = false)]
    pub part_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub day: Date,
    #[sea_orm(primary_key, auto_increment = false)]
    pub request_id: Uuid,
    /// The time until the first review, or until that member's approval if `part_id` is a member.
    pub review_seconds: Option<i64>,
    /// The time until the request was decided or expired.
    pub decision_seconds: i64,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
