//! The job that last opened or continued a request, and the outbox that re-runs it.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "request_jobs")]
pub struct Model {
    /// The request's ID.
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub issuer: String,
    /// The link to the job's run, which identifies it.
    pub run: String,
    /// The job's repository and run, as JSON.
    pub origin: String,
    pub job_id: i64,
    /// The member whom the ID token of the request's first job named.
    pub starter_id: Option<Uuid>,
    pub is_from_listed_bot: bool,
    pub attempts: i32,
    pub next_at: Option<DateTimeUtc>,
    pub ready_at: Option<DateTimeUtc>,
    pub started_at: Option<DateTimeUtc>,
    pub failure: Option<String>,
    /// The re-runs that Countersign asked for, as JSON.
    pub posts: String,
    /// The link to the job's commit, which also names its repository. Jobs from before 0.7.0 have none.
    pub commit_link: Option<String>,
    pub is_readable: bool,
    pub delay: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
