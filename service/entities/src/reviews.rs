//! One member's review of a request. The row is deleted if the review is retracted.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "reviews")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub request_id: Uuid,
    #[sea_orm(primary_key, auto_increment = false)]
    pub member_id: Uuid,
    pub verdict: String,
    pub comment: String,
    pub at: DateTimeUtc,
    /// The kind of second factor that confirmed the review, if a policy required one.
    pub confirmed: Option<String>,
    /// The member for whom the reviewer acted as a delegate.
    pub on_behalf_of: Option<Uuid>,
    /// The chat app in which the review was submitted.
    pub via: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
