//! API types for service accounts and the tokens of their pipeline jobs.

use super::Ref;
use super::directory::{TokenScope, TokenView};
use crate::delivery::pipelines::NameKind;
use crate::{CodeHost, Timestamp};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A service account, the identity that pipelines act as. Service accounts never approve.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct ServiceAccountView {
    pub id: Uuid,
    pub name: String,
    pub active: bool,
    /// The team to contact about this service account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub team: Option<Ref>,
    pub scopes: Vec<TokenScope>,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub created_at: Timestamp,
    /// The account's API tokens and trusted pipelines, except revoked ones.
    pub tokens: Vec<TokenView>,
}

/// `POST /service-accounts` and `PUT /service-accounts/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ServiceAccountBody {
    pub name: String,
    /// The team to contact about this service account, by id or name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
    /// The scopes of the account's API tokens. `tokens.manage` isn't allowed.
    #[cfg_attr(feature = "openapi", schema(value_type = Vec<TokenScope>))]
    pub scopes: Vec<String>,
    /// If `false`, the account's API tokens don't work.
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
    /// The number of days until the token expires. Leave out for no expiry.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 1, maximum = 3650))]
    pub expires_in_days: Option<i64>,
}

/// `POST /session/pipeline`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct PipelineSessionBody {
    /// The ID token that GitHub Actions or GitLab issued to the job, with the server's URL as its audience.
    pub id_token: String,
    /// Your organization, by slug or id. Needed only if several organizations on the server trust the job.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub organization: Option<String>,
    /// The service account, by id or name. Needed only if several trust the job.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
    /// For a re-run at GitHub: the person who started it, such as `github:octocat`. Unless they also started the first
    /// run, the starter counts as unknown.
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
    /// The member who started the job. Absent if the starter is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub triggered_by: Option<Ref>,
}

/// The id that a GitHub or GitLab name had in the first ID token that used it. Jobs with another id under this name are
/// refused.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CodeHostIdView {
    pub id: Uuid,
    pub host: CodeHost,
    pub issuer: String,
    pub kind: NameKind,
    /// The name at GitHub or GitLab, in lower case.
    pub name: String,
    /// The id at GitHub or GitLab.
    pub host_id: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub first_seen_at: Timestamp,
}

/// Your user names at GitHub and GitLab. If a job that you started opens a request, you count as the requester.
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

/// An issuer of ID tokens, and the token with which Countersign re-runs its jobs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct CodeHostTokenView {
    pub host: CodeHost,
    pub issuer: String,
    /// The only address that gets the token.
    pub api_url: String,
    /// The username of the token's account. Absent without a token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub account: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>, format = DateTime))]
    pub saved_at: Option<Timestamp>,
    /// The host's answer, once it has refused the token. Nothing is re-run until you replace it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<String>,
}

impl CodeHostTokenView {
    /// Returns the view of an issuer without a token.
    pub fn new(host: CodeHost, issuer: String) -> Self {
        Self { host, api_url: host.api_url(&issuer), issuer, account: None, saved_at: None, refusal: None }
    }

    pub const fn is_usable(&self) -> bool {
        self.account.is_some() && self.refusal.is_none()
    }
}
