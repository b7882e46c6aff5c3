//! API types for the initial setup, invitations and memberships.

use crate::Timestamp;
use crate::ids::{MemberId, OrganizationId};
use serde::{Deserialize, Serialize};

/// The input for the initial setup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SetupBody {
    /// The organization's name.
    pub organization: String,
    /// The owner's name.
    pub name: String,
    pub email: String,
    pub password: String,
    /// The organization's time zone, as an IANA name. Defaults to UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timezone: Option<String>,
}

/// An invitation, as the invited person sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct InvitationShown {
    /// The organization's name.
    pub organization: String,
    pub email: String,
    /// Whether the email address already has a login. If so, accept with its password.
    pub has_login: bool,
    /// Whether you can only join on the invitation's page, with single sign-on.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_provider: bool,
}

/// A one-time link with which a member chooses a new password. The link is shown only once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PasswordLink {
    pub url: String,
    pub expires_at: Timestamp,
}

/// An organization by id, slug and name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct OrganizationRef {
    pub id: OrganizationId,
    pub slug: String,
    pub name: String,
}

/// A membership in an organization.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Membership {
    pub organization: OrganizationRef,
    pub member: MemberId,
    /// The member's name in this organization.
    pub name: String,
}
