//! API types for single sign-on and SCIM settings.

use crate::Timestamp;
use crate::ids::Ref;
use serde::{Deserialize, Serialize};

/// The single sign-on settings: the rules for joining, and the mapping of providers' groups to teams and org roles.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignOnView {
    /// The providers that are configured on the server.
    pub providers: Vec<ProviderView>,
    pub joining: Vec<JoiningView>,
    pub groups: Vec<GroupView>,
    /// The providers that manage people by SCIM.
    pub scim: Vec<ScimView>,
}

/// An identity provider, such as Okta.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ProviderView {
    pub name: String,
    pub issuer: String,
    /// Whether the provider sends people's groups, at login or by SCIM.
    pub sends_groups: bool,
}

/// People who can join without an invitation: everyone with an email address of the domain, or everyone in the group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct JoiningView {
    pub provider: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// The org role that these people get.
    pub org_role: Ref,
}

/// The teams and org roles that everyone in a group has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct GroupView {
    pub provider: String,
    pub group: String,
    pub teams: Vec<Ref>,
    pub org_roles: Vec<Ref>,
}

/// `PUT /single-sign-on`: all rules. Rules that you leave out are removed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct SignOnBody {
    pub joining: Vec<JoiningBody>,
    pub groups: Vec<GroupBody>,
}

/// A rule that lets people join without an invitation. Set either a domain or a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct JoiningBody {
    /// The provider's name or issuer. Optional if there is only one provider.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provider: Option<String>,
    /// A domain of email addresses, such as `example.com`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub domain: Option<String>,
    /// A group, as the provider sends it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// The org role that these people get, by id or name.
    pub org_role: String,
}

/// A rule that gives teams, org roles or both to everyone in a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct GroupBody {
    /// The provider's name or issuer. Optional if there is only one provider.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provider: Option<String>,
    /// The group, as the provider sends it.
    pub group: String,
    /// The teams, by id or name.
    pub teams: Vec<String>,
    /// The org roles, by id or name.
    pub org_roles: Vec<String>,
}

/// A provider that manages people by SCIM.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ScimView {
    pub provider: String,
    /// The base URL to enter at the provider.
    pub url: String,
    /// The org role that new members get. Absent if it was deleted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub org_role: Option<Ref>,
    /// The number of active users that the provider has sent.
    pub users: u64,
    /// The names of the groups that the provider has sent.
    pub groups: Vec<String>,
    /// The time of the provider's last call, to the minute.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub last_used_at: Option<Timestamp>,
}

/// `POST /single-sign-on/scim`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ScimBody {
    /// The provider's name or issuer. Optional if there is only one provider.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub provider: Option<String>,
    /// The org role that new members get, by id or name.
    pub org_role: String,
}

/// The SCIM credentials to enter at the provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ScimToken {
    /// The base URL.
    pub url: String,
    /// The bearer token, which is shown only once.
    pub secret: String,
}
