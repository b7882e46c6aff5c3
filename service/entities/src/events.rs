//! One entry of the audit log.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "events")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub id: Uuid,
    pub organization_id: Uuid,
    pub sequence: i64,
    pub at: DateTimeUtc,
    pub actor_id: Option<Uuid>,
    pub token_id: Option<Uuid>,
    pub kind: String,
    /// A readable name of the thing that the event is about, such as "project api".
    pub subject: String,
    pub request_id: Option<Uuid>,
    pub session_id: Option<Uuid>,
    pub project_id: Option<Uuid>,
    pub environment_id: Option<Uuid>,
    pub cluster_id: Option<Uuid>,
    /// The event's kind and details, as JSON.
    pub happening: String,
    /// Whether the event is highlighted in the log, as break-glass events are.
    pub prominent: bool,
    /// The chain's hash after this event.
    pub hash: String,
    /// The salt for hashing the event's text. `None` for erased events, and for events that predate salts.
    pub salt: Option<String>,
    /// The proof that replaces erased text in the hash chain, as JSON.
    pub erased: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
