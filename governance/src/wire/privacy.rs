//! API types for erasing personal data and for payload retention.

use crate::Timestamp;
use crate::support::fields::{FieldErrors, required_line};
use crate::support::names::same;
use crate::wire::requests::check_text;
use serde::{Deserialize, Serialize};

/// `POST /members/{id}/erasure`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ErasureBody {
    /// The member's name, as a confirmation.
    pub member_name: String,
    /// The reason for the erasure. The audit log keeps it, so don't name anyone.
    pub reason: String,
    /// Whether to also erase the reasons and comments that the member wrote.
    pub texts: bool,
}

impl ErasureBody {
    /// Checks that the confirmation matches the name `member` and that a reason is given. Returns the reason.
    pub fn check(&self, member: &str) -> Result<String, FieldErrors> {
        let mut errors = FieldErrors::default();
        let name = required_line(&mut errors, "memberName", &self.member_name, 100);
        if !name.is_empty() && !same(&name, member) {
            errors.add("memberName", t!(people.erasure_name_differs, member));
        }
        let reason = check_text("reason", &self.reason);
        match &reason {
            Ok(reason) if reason.is_empty() => errors.add("reason", t!(fields.required)),
            Ok(_) => {}
            Err(reason_errors) => errors.0.extend(reason_errors.0.clone()),
        }
        errors.or(())?;
        reason
    }
}

/// The retention period of payloads: `GET` and `PUT /retention`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Retention {
    /// Payloads of finished requests are removed this many months after the request was opened. 0 keeps them.
    #[cfg_attr(feature = "openapi", schema(maximum = 120))]
    pub payload_months: u32,
}

impl Retention {
    /// Checks that the period is at most 120 months.
    pub fn check(self) -> Result<Self, FieldErrors> {
        if self.payload_months <= 120 {
            return Ok(self);
        }
        Err(FieldErrors::one("payloadMonths", t!(audit.retention_out_of_range)))
    }

    /// Describes the period, such as "for 12 months" or "forever".
    pub fn describe(self) -> String {
        match self.payload_months {
            0 => t!(audit.kept_forever).to_owned(),
            count => t!(audit.kept_for, count),
        }
    }
}

/// A notice that a payload was removed after its retention period. Its digest is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase")]
pub struct PayloadRemoved {
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
    /// The organization keeps payloads for this many months.
    pub after_months: u32,
}
