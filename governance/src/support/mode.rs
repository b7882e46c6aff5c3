//! The mode of a binding, for policies and schedules.

use serde::{Deserialize, Serialize};
use std::str::FromStr;

/// Whether a binding requires approval, or only records what would have needed it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    Observe,
    #[default]
    Enforce,
}

impl Mode {
    /// Returns the serialized name.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Observe => "observe",
            Self::Enforce => "enforce",
        }
    }
}

impl FromStr for Mode {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        [Self::Observe, Self::Enforce].into_iter().find(|mode| mode.word() == text).ok_or(())
    }
}
