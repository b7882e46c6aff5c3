//! Second factors, with which people confirm actions such as an approval (docs/reference/rules.md, section 7).

use crate::Timestamp;
use crate::refusal::Refusal;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};

/// A second factor that proves someone's identity in addition to a password.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, strum::EnumString, strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Factor {
    /// A passkey or a security key.
    Passkey,
    /// A one-time code from an authenticator app.
    Code,
}

impl Factor {
    /// Returns the display name: "passkey", "authenticator app".
    pub const fn name(self) -> &'static str {
        match self {
            Self::Passkey => t!(people.passkey),
            Self::Code => t!(people.authenticator_app),
        }
    }
}

/// A successful second-factor check, and its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmation {
    pub by: Factor,
    pub at: Timestamp,
}

impl Confirmation {
    /// The time for which a confirmation stays valid.
    pub const TTL: TimeDelta = TimeDelta::minutes(5);

    /// Whether the confirmation is valid at `now`. Accepts a future timestamp, because server clocks can differ.
    pub fn is_valid_at(&self, now: Timestamp) -> bool {
        (now - self.at).abs() <= Self::TTL
    }

    /// Returns the factor of a valid confirmation. Fails with [`Refusal::StepUpRequired`] if it's missing or expired.
    pub fn require(confirmation: Option<Self>, now: Timestamp) -> Result<Factor, Refusal> {
        confirmation
            .filter(|confirmed| confirmed.is_valid_at(now))
            .map(|confirmed| confirmed.by)
            .ok_or(Refusal::StepUpRequired)
    }
}
