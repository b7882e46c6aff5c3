//! How people prove that it's them at the moment of an act, such as an approval (docs/rules.md, section 7).

use crate::Timestamp;
use crate::refusal::Refusal;
use chrono::TimeDelta;
use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// What someone proves it with, besides a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Factor {
    /// A passkey or a security key.
    Passkey,
    /// A one-time code from an authenticator app.
    Code,
}

impl Factor {
    /// The word for it.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Passkey => "passkey",
            Self::Code => "code",
        }
    }

    /// What it is called in a person's list: "passkey", "authenticator app".
    pub const fn name(self) -> &'static str {
        match self {
            Self::Passkey => t!(people.passkey),
            Self::Code => t!(people.authenticator_app),
        }
    }
}

impl FromStr for Factor {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        [Self::Passkey, Self::Code].into_iter().find(|factor| factor.word() == text).ok_or(())
    }
}

/// That someone proved it, and when.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmation {
    pub by: Factor,
    pub at: Timestamp,
}

impl Confirmation {
    /// How long it counts.
    pub const LASTS: TimeDelta = TimeDelta::minutes(5);

    /// Whether it counts at an instant. The clocks of two servers can differ a little, so it can be of later, too.
    pub fn counts(&self, now: Timestamp) -> bool {
        (now - self.at).abs() <= Self::LASTS
    }

    /// What confirms an act that must be confirmed.
    ///
    /// # Errors
    /// [`Refusal::StepUpRequired`] if nothing does.
    pub fn of_act(confirmation: Option<Self>, now: Timestamp) -> Result<Factor, Refusal> {
        confirmation.filter(|given| given.counts(now)).map(|given| given.by).ok_or(Refusal::StepUpRequired)
    }
}
