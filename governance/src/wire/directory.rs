//! API types for members, teams, org roles, resources, API tokens and the organization.

use super::Ref;
use crate::Timestamp;
use crate::delivery::pipelines::TrustedPipeline;
use crate::facts::Superseding;
use crate::organization::people::Permission;
use crate::organization::resources::Freeze;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct MemberView {
    pub id: Uuid,
    pub name: String,
    pub email: String,
    pub active: bool,
    pub teams: Vec<Ref>,
    pub org_roles: Vec<Ref>,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub joined_at: Timestamp,
    /// Another member who is the same person, and counts instead of this one. Usually absent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub duplicate_of: Option<Ref>,
    /// The member who let this one in, until someone else confirms the account. The two count as one person.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counts_as: Option<Ref>,
}

/// `PATCH /members/{id}`. Fields that you leave out stay as they are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct MemberBody {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub active: Option<bool>,
    /// The complete list of teams, by id or name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub teams: Option<Vec<String>>,
    /// The complete list of org roles, by id or name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub org_roles: Option<Vec<String>>,
}

/// `POST /invitations`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct InvitationBody {
    pub email: String,
    pub org_roles: Vec<String>,
    pub teams: Vec<String>,
}

/// An invitation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct InvitationView {
    pub id: Uuid,
    pub email: String,
    pub org_roles: Vec<Ref>,
    pub teams: Vec<Ref>,
    pub invited_by: Ref,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub expires_at: Timestamp,
    /// Why the link doesn't work, if it doesn't. Inviting the address again replaces such an invitation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
}

/// A new invitation with its one-time link, which is shown only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Invited {
    pub invitation: InvitationView,
    pub url: String,
}

/// `POST /invitations/{secret}/acceptance`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct AcceptBody {
    pub name: String,
    pub password: String,
}

/// A team.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TeamView {
    pub id: Uuid,
    pub name: String,
    pub members: Vec<Ref>,
}

/// `POST /teams`, `PUT /teams/{id}`: name and the whole list of members (ids, email addresses or names).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct TeamBody {
    pub name: String,
    pub members: Vec<String>,
}

/// An org role.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct OrgRoleView {
    pub id: Uuid,
    pub name: String,
    pub permissions: Vec<Permission>,
    pub built_in: bool,
    /// The number of members with this role.
    pub holders: usize,
}

/// `POST /org-roles`, `PUT /org-roles/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct OrgRoleBody {
    pub name: String,
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<crate::Permission>))]
    pub permissions: Vec<String>,
}

/// A project.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProjectView {
    pub id: Uuid,
    pub slug: String,
    pub name: String,
    pub environments: Vec<EnvironmentView>,
    /// Other names that pipelines and other tools use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
}

/// `POST /projects`, `PUT /projects/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ProjectBody {
    pub slug: String,
    pub name: String,
    /// Other names that pipelines can use, such as `acme/api`. Leave out to keep them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub aliases: Option<Vec<String>>,
}

/// An environment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct EnvironmentView {
    pub id: Uuid,
    pub project: Ref,
    pub name: String,
    /// The cluster that hosts the environment.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<Ref>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub freeze: Option<Freeze>,
    /// Other names that pipelines and other tools use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// The environment's own labels.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// The labels inherited from the cluster.
    #[serde(default, rename = "inheritedLabels", skip_serializing_if = "BTreeMap::is_empty")]
    pub inherited_labels: BTreeMap<String, String>,
    /// A second name that conditions, schedules and filters match.
    #[serde(default, rename = "countsAs", skip_serializing_if = "Option::is_none")]
    pub counts_as: Option<String>,
}

/// Deserializes `null` as an empty name, to distinguish it from an absent field.
pub(super) fn null_as_empty<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    Option::deserialize(deserializer).map(|name| Some(name.unwrap_or_default()))
}

/// `POST /environments`, `PUT /environments/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct EnvironmentBody {
    pub project: String,
    pub name: String,
    /// The cluster that hosts the environment, or `null` for none. Leaving it out also means none, but is refused if a
    /// policy would then no longer apply to the environment.
    #[serde(deserialize_with = "null_as_empty", skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// Other names that pipelines can use, such as `review/login`. Leave out to keep them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub aliases: Option<Vec<String>>,
    /// All of the environment's labels, such as `{"tier": "critical"}`. Leave out to keep them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub labels: Option<BTreeMap<String, String>>,
    /// A second name that conditions, schedules and filters match, such as `production`, or `null` for none. Leave
    /// out to keep it. A new environment that is named like `prod-eu` then counts as `production`, unless it's a preview.
    #[serde(deserialize_with = "null_as_empty", skip_serializing_if = "Option::is_none")]
    pub counts_as: Option<String>,
}

/// A cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ClusterView {
    pub id: Uuid,
    pub slug: String,
    pub name: String,
    /// The environment name that policy conditions use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// Other names that pipelines and other tools use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub aliases: Vec<String>,
    /// The cluster's labels. The environments that it hosts inherit them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
}

/// `POST /clusters`, `PUT /clusters/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct ClusterBody {
    pub slug: String,
    pub name: String,
    /// The environment name that policy conditions use, or `null` for none. Leaving it out means `production`
    /// for a cluster that is named like `prod-us`, if it's new or has that value. Otherwise it means none, but is refused if
    /// a policy would then no longer apply to the cluster.
    #[serde(deserialize_with = "null_as_empty", skip_serializing_if = "Option::is_none")]
    pub environment: Option<String>,
    /// Other names that pipelines can use, such as `me@prod.eu-west-1.eksctl.io`. Leave out to keep them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub aliases: Option<Vec<String>>,
    /// All of the cluster's labels, such as `{"tier": "critical"}`. Leave out to keep them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub labels: Option<BTreeMap<String, String>>,
}

/// A set of operations that an API token can perform. A token has at most its owner's permissions, and can't review
/// requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub enum TokenScope {
    /// Open requests.
    #[serde(rename = "requests.open")]
    RequestsOpen,
    /// Read requests, policies, bindings and the directory.
    #[serde(rename = "requests.read")]
    RequestsRead,
    /// Claim, report on and cancel requests.
    #[serde(rename = "requests.claim")]
    RequestsClaim,
    /// Create, change, bind and archive policies.
    #[serde(rename = "policies.manage")]
    PoliciesManage,
    /// Change the directory: members, teams, roles, projects, environments, clusters, the organization.
    #[serde(rename = "directory.manage")]
    DirectoryManage,
    /// Read the audit log.
    #[serde(rename = "audit.read")]
    AuditRead,
    /// Issue and revoke tokens, never with more scopes than the calling token has.
    #[serde(rename = "tokens.manage")]
    TokensManage,
}

impl TokenScope {
    pub const ALL: [Self; 7] = [
        Self::RequestsOpen,
        Self::RequestsRead,
        Self::RequestsClaim,
        Self::PoliciesManage,
        Self::DirectoryManage,
        Self::AuditRead,
        Self::TokensManage,
    ];

    /// The scopes that a typical pipeline needs.
    pub const PIPELINE_DEFAULTS: [Self; 3] = [Self::RequestsOpen, Self::RequestsRead, Self::RequestsClaim];

    pub const fn key(self) -> &'static str {
        match self {
            Self::RequestsOpen => "requests.open",
            Self::RequestsRead => "requests.read",
            Self::RequestsClaim => "requests.claim",
            Self::PoliciesManage => "policies.manage",
            Self::DirectoryManage => "directory.manage",
            Self::AuditRead => "audit.read",
            Self::TokensManage => "tokens.manage",
        }
    }

    /// Returns the permissions that this scope gives a service account. Acting on its own requests needs no permission.
    pub const fn permissions(self) -> &'static [Permission] {
        match self {
            Self::RequestsOpen => &[Permission::RequestsOpen],
            Self::RequestsRead | Self::RequestsClaim => &[],
            Self::PoliciesManage => &[Permission::PoliciesManage],
            Self::DirectoryManage => {
                &[Permission::ResourcesManage, Permission::MembersManage, Permission::OrganizationManage]
            }
            Self::AuditRead => &[Permission::AuditRead],
            Self::TokensManage => &[Permission::TokensManage],
        }
    }

    /// Returns a short description of what the scope allows.
    pub const fn description(self) -> &'static str {
        match self {
            Self::RequestsOpen => t!(permissions.scope_requests_open),
            Self::RequestsRead => t!(permissions.scope_requests_read),
            Self::RequestsClaim => t!(permissions.scope_requests_claim),
            Self::PoliciesManage => t!(permissions.scope_policies_manage),
            Self::DirectoryManage => t!(permissions.scope_directory_manage),
            Self::AuditRead => t!(permissions.scope_audit_read),
            Self::TokensManage => t!(permissions.scope_tokens_manage),
        }
    }
}

impl std::str::FromStr for TokenScope {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|scope| scope.key() == text).ok_or(())
    }
}

/// An API token, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct TokenView {
    pub id: Uuid,
    pub name: String,
    /// The first characters of the secret.
    pub prefix: String,
    pub owner: Ref,
    pub scopes: Vec<TokenScope>,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub expires_at: Option<Timestamp>,
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub last_used_at: Option<Timestamp>,
    /// The time until which the previous secret stays valid. Absent if no previous secret is valid.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub previous_until: Option<Timestamp>,
    /// The last use of the previous secret after the rotation. Absent if it wasn't used, or is no longer valid.
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub previous_used_at: Option<Timestamp>,
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub revoked_at: Option<Timestamp>,
    /// The trusted pipeline whose jobs exchange their ID token for this token. Such a token has no secret and no
    /// `prefix`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pipeline: Option<TrustedPipeline>,
}

/// `POST /tokens`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct TokenBody {
    pub name: String,
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<TokenScope>))]
    pub scopes: Vec<String>,
    /// The number of days until the token expires. Leave out for no expiry.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 3650))]
    pub expires_in_days: Option<i64>,
}

/// `POST /tokens/{id}/secret`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct RotateTokenBody {
    /// The number of hours for which the previous secret stays valid: 0 to 168. Defaults to 24.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 0, maximum = 168))]
    pub keep_previous_hours: Option<u32>,
    /// The number of days until the token expires. Leave out to keep its expiry.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 3650))]
    pub expires_in_days: Option<i64>,
}

/// A new token with its secret, which is shown only once.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TokenIssued {
    pub token: TokenView,
    pub secret: String,
}

/// The organization and its settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct OrganizationView {
    pub id: Uuid,
    pub slug: String,
    pub name: String,
    pub timezone: String,
    pub request_ttl_hours: i64,
    pub approval_ttl_hours: i64,
    /// The handling of older pending requests with the same action and target.
    pub superseding: Superseding,
    /// Whether members need a passkey or an authenticator app to use this organization.
    pub require_second_factor: bool,
}

/// `PUT /organization`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct OrganizationBody {
    pub name: String,
    pub timezone: String,
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 8760))]
    pub request_ttl_hours: i64,
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 8760))]
    pub approval_ttl_hours: i64,
    /// Leave out to keep the current setting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub superseding: Option<Superseding>,
    /// Leave out to keep the current setting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub require_second_factor: Option<bool>,
}

/// Settings for the content of emails and chat messages. `GET` and `PUT /message-settings`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MessageSettings {
    /// Whether messages summarize the changes in a request's payload. On by default.
    pub show_changes: bool,
}
