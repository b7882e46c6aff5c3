//! An organization (the tenant), with its settings and counters.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "organizations")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub slug: String,
    pub name: String,
    pub timezone: String,
    pub request_ttl_seconds: i64,
    pub approval_ttl_seconds: i64,
    /// Whether older requests are marked or cancelled when a newer one supersedes them.
    pub superseding: String,
    /// The number of the newest request.
    pub request_sequence: i64,
    /// The sequence number of the newest event.
    pub event_sequence: i64,
    /// The latest timestamp of any event.
    pub event_at: Option<DateTimeUtc>,
    /// The minimum length of a break-glass session.
    pub session_shortest_seconds: i64,
    /// The maximum length of a break-glass session.
    pub session_longest_seconds: i64,
    /// The minimum time between a member's break-glass sessions.
    pub session_pause_seconds: i64,
    /// Owners are alerted if a member starts more break-glass sessions than this in a calendar month.
    pub sessions_a_month: i32,
    /// The time allowed for reviewing a break-glass session after it ends.
    pub review_due_seconds: i64,
    /// Whether an overdue review blocks the member's next break-glass session.
    pub review_blocks: bool,
    /// Whether starting a break-glass session requires confirmation with a second factor.
    pub session_step_up: bool,
    pub second_factor_required: bool,
    pub created_at: DateTimeUtc,
    /// The number of people whose personal data was erased.
    pub erased_people: i64,
    /// The retention period for payloads. 0 keeps them forever.
    pub payload_months: i32,
    /// A random value that database triggers replace whenever data cached by `service::store::facts` changes.
    pub facts_version: Uuid,
    /// Like `facts_version`, for members, service accounts, teams and roles.
    pub people_version: Uuid,
    /// For projects, environments, clusters, actions, schedules and restores.
    pub resources_version: Uuid,
    /// For policies and bindings.
    pub policies_version: Uuid,
    /// For the set of tokens that aren't revoked.
    pub tokens_version: Uuid,
    /// The time from which the audit log holds evidence. `None` right after an upgrade.
    pub baseline_at: Option<DateTimeUtc>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
