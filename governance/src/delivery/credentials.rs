//! The OpenID Connect tokens that a claim can return, so that a job has no access before its request is approved
//! (docs/guides/credentials.md). `request/credentials.rs` decides who gets one.

use crate::Timestamp;
use crate::ids::{MemberId, OrganizationId};
use crate::organization::action::Action;
use crate::organization::resources::Target;
use crate::support::fields::FieldErrors;
use crate::support::visible::one_line;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

const MAX_AUDIENCES: usize = 5;
const MAX_AUDIENCE_CHARS: usize = 255;

/// The first part of a token's subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ReviewLevel {
    /// An enforced policy counted an approval by someone other than the requester.
    Approved,
    BreakGlass,
    Unreviewed,
    /// Like `Approved`, for a person's access. It has a value of its own, so that no pipeline's trust matches it.
    PersonApproved,
    PersonBreakGlass,
}

impl ReviewLevel {
    pub const fn is_for_person(self) -> bool {
        matches!(self, Self::PersonApproved | Self::PersonBreakGlass)
    }

    /// Like [`Self::subject`], for people. One trust serves all of them, because the policy decides who gets in.
    pub fn subject_for_people(self, target: Uuid, action: Action) -> String {
        format!("{}:{target}:people:{}", self.into_str(), action.key())
    }

    /// Returns a token's subject. Other systems store it in their trust, so its format must never change.
    pub fn subject(self, target: Uuid, account: MemberId, action: Action) -> String {
        format!("{}:{target}:{account}:{}", self.into_str(), action.key())
    }
}

/// Returns the ID by which a subject names a target.
pub fn target_id(target: &Target, organization: OrganizationId) -> Uuid {
    let environment = target.environment.map(|id| id.0);
    let cluster = target.cluster.map(|id| id.0);
    let project = target.project.map(|id| id.0);
    environment.or(cluster).or(project).unwrap_or(organization.0)
}

/// The record of the tokens that a claim returned. It holds no token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct IssuedCredentials {
    pub subject: String,
    pub review: ReviewLevel,
    /// The number of people besides the requester whose approvals counted.
    pub approvals: usize,
    /// One for each token.
    pub audiences: Vec<String>,
    /// The ID of the key that signed the tokens.
    pub kid: String,
    /// For a person, the end of the access. Their tokens are renewed until then.
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub expires_at: Timestamp,
}

impl IssuedCredentials {
    /// Returns "Countersign issued a token for sts.amazonaws.com", without a full stop.
    pub fn describe(&self) -> String {
        let (count, audiences) = (self.audiences.len(), self.audiences.join(", "));
        match self.review {
            ReviewLevel::Approved | ReviewLevel::PersonApproved => t!(credentials.issued, count, audiences),
            ReviewLevel::BreakGlass | ReviewLevel::PersonBreakGlass => {
                t!(credentials.issued_under_break_glass, count, audiences)
            }
            ReviewLevel::Unreviewed => t!(credentials.issued_unreviewed, count, audiences),
        }
    }
}

/// Returns the audiences without repeats, in their order.
pub fn check_audiences(given: &[String]) -> Result<Vec<String>, FieldErrors> {
    let mut audiences = Vec::new();
    for audience in given {
        // The log and the report show audiences, so none can hide a character.
        if audience.is_empty() || one_line(audience, MAX_AUDIENCE_CHARS) != *audience {
            return Err(FieldErrors::one("audiences", t!(credentials.invalid_audience, max = MAX_AUDIENCE_CHARS)));
        }
        if !audiences.contains(audience) {
            audiences.push(audience.clone());
        }
        if audiences.len() > MAX_AUDIENCES {
            return Err(FieldErrors::one("audiences", t!(credentials.too_many_audiences, max = MAX_AUDIENCES)));
        }
    }
    Ok(audiences)
}

/// The content of a token. Its own claims are strings, because some verifiers compare nothing else.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TokenClaims {
    pub iss: String,
    pub sub: String,
    pub aud: String,
    pub jti: String,
    pub iat: i64,
    pub nbf: i64,
    pub exp: i64,
    pub review: ReviewLevel,
    pub approvals: String,
    pub action: Action,
    pub target: String,
    pub request_id: String,
    pub request_number: String,
    pub digest: String,
    pub starter_verified: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repository: Option<String>,
    #[serde(rename = "ref", skip_serializing_if = "Option::is_none")]
    pub git_ref: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sha: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run_id: Option<String>,
    /// The ID of the member, in a person's token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member: Option<String>,
}

impl TokenClaims {
    pub const NAMES: &[&str] = &[
        "iss",
        "sub",
        "aud",
        "jti",
        "iat",
        "nbf",
        "exp",
        "review",
        "approvals",
        "action",
        "target",
        "request_id",
        "request_number",
        "digest",
        "starter_verified",
        "repository",
        "ref",
        "sha",
        "run_id",
        "member",
    ];
}
