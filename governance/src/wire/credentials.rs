//! API types for a claim that returns tokens.

use super::requests::ClaimBody;
use crate::Timestamp;
use crate::ids::ClaimId;
use crate::payload::Digest;
use serde::{Deserialize, Serialize};
use std::fmt;

/// `POST /requests/{id}/claim`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = ClaimBody))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct NewClaimBody {
    pub payload_digest: Digest,
    /// Allows the claim even if a newer request for the same action and target has already run. Otherwise, such a claim
    /// is refused as `newer-released`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_older: bool,
    /// Up to 5 audiences of at most 255 characters, such as `sts.amazonaws.com`. The claim returns a token for each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub audiences: Vec<String>,
}

impl From<ClaimBody> for NewClaimBody {
    fn from(ClaimBody { payload_digest, allow_older }: ClaimBody) -> Self {
        Self { payload_digest, allow_older, audiences: Vec::new() }
    }
}

/// The response to a successful claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = ClaimView))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ClaimWithCredentials {
    pub claim_id: ClaimId,
    /// One for each of the `audiences`. A repeated claim has none once the run has ended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub credentials: Vec<Credential>,
}

impl ClaimWithCredentials {
    pub const fn new(claim_id: ClaimId, credentials: Vec<Credential>) -> Self {
        Self { claim_id, credentials }
    }
}

/// `POST /requests/{id}/tokens`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[non_exhaustive]
pub struct RenewedTokens {
    /// One for each audience of the access.
    pub credentials: Vec<Credential>,
}

impl RenewedTokens {
    pub const fn new(credentials: Vec<Credential>) -> Self {
        Self { credentials }
    }
}

/// An OpenID Connect token.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Credential {
    pub audience: String,
    /// `REVIEW:TARGET_ID:SERVICE_ACCOUNT_ID:ACTION`, where REVIEW is `approved`, `break_glass` or `unreviewed`. A person's
    /// has `person_approved` or `person_break_glass`, and `people` in place of the account.
    pub subject: String,
    /// The signed token. Countersign doesn't store it.
    pub token: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub expires_at: Timestamp,
}

impl Credential {
    pub const fn new(audience: String, subject: String, token: String, expires_at: Timestamp) -> Self {
        Self { audience, subject, token, expires_at }
    }
}

/// Leaves out the token, so that no log can hold it.
impl fmt::Debug for Credential {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { audience, subject, .. } = self;
        f.debug_struct("Credential").field("audience", audience).field("subject", subject).finish_non_exhaustive()
    }
}

/// The issuer of your organization's tokens.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[non_exhaustive]
pub struct IssuerView {
    /// The `iss` of each token.
    pub issuer: String,
    /// The life of a token.
    pub minutes: u16,
}

impl IssuerView {
    pub const fn new(issuer: String, minutes: u16) -> Self {
        Self { issuer, minutes }
    }
}
