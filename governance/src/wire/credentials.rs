//! API types for the tokens that a claim returns.

use crate::Timestamp;
use serde::{Deserialize, Serialize};
use std::fmt;

/// `POST /requests/{id}/tokens`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RenewedTokens {
    /// One for each audience of the access.
    pub credentials: Vec<Credential>,
}

/// An OpenID Connect token.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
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
pub struct IssuerView {
    /// The `iss` of each token.
    pub issuer: String,
    /// The life of a token.
    pub minutes: u16,
}
