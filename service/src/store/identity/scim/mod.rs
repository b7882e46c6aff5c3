//! Stores the users and groups that identity providers send over SCIM. All writes need the organization's lock.

pub mod connections;
pub mod groups;
pub mod removals;
pub mod users;

use governance::Timestamp;
use governance::support::names;
use sea_orm::{ColumnTrait, Condition};
use uuid::Uuid;

/// A SCIM user or group, with the id and timestamps that Countersign assigns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resource<T> {
    pub id: Uuid,
    pub attributes: T,
    pub created_at: Timestamp,
    pub changed_at: Timestamp,
}

/// A filter for SCIM users or groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lookup<'a> {
    All,
    Id(Uuid),
    /// Matches a user's `userName` or a group's `displayName`, ignoring case.
    Name(&'a str),
    ExternalId(&'a str),
}

impl Lookup<'_> {
    fn condition<C: ColumnTrait>(self, id: C, name_key: C, external_id: C) -> Condition {
        match self {
            Self::All => Condition::all(),
            // PostgreSQL rejects text with a NUL character. No stored value has one, so match nothing.
            Self::Name(text) | Self::ExternalId(text) if text.contains('\0') => Condition::all().add(id.is_null()),
            Self::Id(value) => Condition::all().add(id.eq(value)),
            Self::Name(value) => Condition::all().add(name_key.eq(names::key(value))),
            Self::ExternalId(value) => Condition::all().add(external_id.eq(value)),
        }
    }
}
