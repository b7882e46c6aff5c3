//! A change that a permit lists, and its use.

use sea_orm::entity::prelude::*;

#[derive(Clone, Debug, PartialEq, Eq, DeriveEntityModel)]
#[sea_orm(table_name = "gate_changes")]
pub struct Model {
    #[sea_orm(primary_key, auto_increment = false)]
    pub permit_id: Uuid,
    /// The change's digest, or another key under which it's looked up.
    #[sea_orm(primary_key, auto_increment = false)]
    pub key: String,
    /// The place in the payload. `None` for a change that only follows from the payload.
    pub position: Option<i32>,
    pub reuse: String,
    /// The key of the object whose update will report the end of a Helm release or an Argo CD sync.
    pub reported_by: Option<String>,
    /// That report.
    pub succeeded: Option<bool>,
    /// The time at which it passed, or at which its tool reported a failure.
    pub used_at: Option<DateTimeUtc>,
    /// The namespace that it passed in. A manifest can leave it open.
    pub namespace: Option<String>,
    /// The part of the payload as JSON, until the request is opened.
    pub proposal: Option<String>,
    /// The Helm release as JSON.
    pub release: Option<String>,
    /// A digest of the revisions that an Argo CD sync applies.
    pub revision: Option<String>,
}

#[derive(Copy, Clone, Debug, EnumIter, DeriveRelation)]
pub enum Relation {}

impl ActiveModelBehavior for ActiveModel {}
