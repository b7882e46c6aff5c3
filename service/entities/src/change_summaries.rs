//! The summary of a request's payload. It has its own table, because SQLite would read through the payload to reach it.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "change_summaries")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub request_id: Uuid,
    /// The summary, as JSON.
    pub summary: String,
    /// Whether the request deploys, promotes or rolls back, with a payload that describes a state.
    pub is_release: bool,
    /// The request that this one is compared with. While `compare_at` is set, the newest that the base can be.
    pub base_id: Option<Uuid>,
    /// Set until the payload has been compared with that of the base: the time from which a worker does so.
    pub compare_at: Option<DateTimeUtc>,
    /// The comparison, as JSON. `None` if the payloads can't be compared.
    pub comparison: Option<String>,
    /// A release's outline, as JSON. `None` if it was opened before 0.6.0.
    pub outline: Option<String>,
    /// The reason why a release has no base, as JSON.
    pub base_doubt: Option<String>,
    /// The environment in which the release has succeeded. A trigger on `events` sets this column and the next.
    pub deployed_to: Option<Uuid>,
    /// The sequence of the event of that success.
    pub deployed_sequence: Option<i64>,
    /// The environment's newest success when the release was opened, or last got a new base.
    pub known_success_id: Option<Uuid>,
    /// The last time that the release got a new base late, because it was overtaken.
    pub caught_up_at: Option<DateTimeUtc>,
    /// The payload's images, as JSON. `None` until they're first needed, unless a release was opened in 0.8.0 or later.
    pub images: Option<String>,
    /// A deployment's commits since its base, as JSON.
    pub commits: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
