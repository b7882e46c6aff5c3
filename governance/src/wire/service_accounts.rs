//! Service accounts, and what the jobs of their pipelines get.

use super::Ref;
use super::directory::{TokenScope, TokenView};
use crate::pipelines::NameKind;
use crate::{CodeHost, Timestamp};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A service account: pipelines act as it. It never approves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ServiceAccountView {
    pub id: Uuid,
    pub name: String,
    pub active: bool,
    /// The team to ask about it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub team: Option<Ref>,
    pub scopes: Vec<TokenScope>,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// Its API tokens and trusted pipelines, without those that are revoked.
    pub tokens: Vec<TokenView>,
}

/// `POST /service-accounts` and `PUT /service-accounts/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ServiceAccountBody {
    pub name: String,
    /// The team to ask about it, by id or name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
    /// What its API tokens can do. Not `tokens.manage`.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<TokenScope>))]
    pub scopes: Vec<String>,
    /// If false, its API tokens don't work.
    pub active: bool,
}

impl Default for ServiceAccountBody {
    fn default() -> Self {
        Self { name: String::new(), team: None, scopes: Vec::new(), active: true }
    }
}

/// `POST /service-accounts/{id}/tokens`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct AccountTokenBody {
    pub name: String,
    /// Days until it expires. Leave out for never.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 3650))]
    pub expires_in_days: Option<i64>,
}

/// `POST /session/pipeline`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct PipelineSessionBody {
    /// The ID token that GitHub Actions or GitLab gave to the job, for the audience that is the server's URL.
    pub id_token: String,
    /// Your organization, by slug or id. Needed only if several organizations on the server trust the job.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub organization: Option<String>,
    /// The service account, by id or name. Needed only if several trust the job.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
    /// For a re-run at GitHub: who started it, such as `github:octocat`. Unless they also started the first run, the
    /// starter counts as unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub triggered_by: Option<String>,
}

/// An API token for one job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PipelineSession {
    /// The API token.
    pub token: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub expires_at: Timestamp,
    pub service_account: Ref,
    /// The member who started the job. Absent if no one knows who did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub triggered_by: Option<Ref>,
}

/// The id that a name at GitHub or GitLab had in the first ID token. Jobs with another id under this name are refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CodeHostIdView {
    pub id: Uuid,
    pub host: CodeHost,
    pub issuer: String,
    pub kind: NameKind,
    /// In lower case.
    pub name: String,
    /// The id at GitHub or GitLab.
    pub host_id: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub first_seen_at: Timestamp,
}

/// Your names where pipelines run. If a job that you started opens a request, you count as the requester.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, default)]
pub struct CodeHostNames {
    /// Your user name at GitHub.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub github: Option<String>,
    /// Your user name at GitLab.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub gitlab: Option<String>,
}
