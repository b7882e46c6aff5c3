//! A newtype for each kind of ID, so they can't be mixed up. This crate parses IDs but never generates them. Callers
//! pass in new ones.

use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::fmt;
use std::str::FromStr;
use uuid::Uuid;

macro_rules! ids {
    ($($(#[$doc:meta])* $name:ident),+ $(,)?) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
        #[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
        #[serde(transparent)]
        pub struct $name(pub Uuid);

        // Same order as the bytes, but faster to compare as integers.
        impl Ord for $name {
            #[inline]
            fn cmp(&self, other: &Self) -> Ordering { self.0.as_u128().cmp(&other.0.as_u128()) }
        }

        impl PartialOrd for $name {
            #[inline]
            fn partial_cmp(&self, other: &Self) -> Option<Ordering> { Some(self.cmp(other)) }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { self.0.fmt(f) }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { write!(f, "{}({})", stringify!($name), self.0) }
        }

        impl FromStr for $name {
            type Err = uuid::Error;
            fn from_str(text: &str) -> Result<Self, Self::Err> { text.parse().map(Self) }
        }

        impl From<Uuid> for $name {
            fn from(id: Uuid) -> Self { Self(id) }
        }
    )+};
}

ids! {
    /// An organization, which is the tenant.
    OrganizationId,
    /// A login: an email address and a password. A login can belong to any number of organizations.
    LoginId,
    /// A person in one organization.
    MemberId,
    /// A named role that carries permissions.
    OrgRoleId,
    /// A named set of members.
    TeamId,
    /// A delegation of one member's approvals to another member.
    DelegationId,
    /// A project.
    ProjectId,
    /// An environment of a project.
    EnvironmentId,
    /// A cluster.
    ClusterId,
    /// An approval policy template, across all its versions.
    TemplateId,
    /// The binding of a template to one resource.
    BindingId,
    /// A schedule, across all its versions.
    ScheduleId,
    /// A request.
    RequestId,
    /// The one-time claim of an approved request.
    ClaimId,
    /// An entry of the audit log.
    EventId,
    /// A break-glass session.
    BreakGlassSessionId,
    /// A notification to one member about one request.
    NotificationId,
    /// A follow-up task from the review of a break-glass session.
    FollowUpId,
    /// An API token.
    TokenId,
    /// One secret of a service account's token, or a trusted pipeline.
    SecretId,
    /// An invitation to join an organization.
    InvitationId,
    /// A webhook that receives events.
    WebhookId,
    /// The delivery of one event to one webhook.
    DeliveryId,
    /// A webhook that runs approved requests.
    ExecutorId,
    /// One run of a request by its executor.
    ExecutionId,
}

/// A reference to an object, with its ID and name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Ref {
    pub id: Uuid,
    pub name: String,
}

impl Ref {
    pub fn new(id: Uuid, name: impl Into<String>) -> Self {
        Self { id, name: name.into() }
    }
}
