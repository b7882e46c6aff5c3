//! The tree of checks that explains a verdict.

use serde::{Deserialize, Serialize};

/// The kind of check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    Policy,
    Bound,
    Protects,
    Environments,
    Labels,
    Weekdays,
    Hours,
    TimeMatch,
    Changes,
    Quorum,
    MinApprovals,
    MinDistinctTeams,
    RequiredUser,
    RequiredTeam,
    RequiredOrgRole,
    During,
}

/// The result of a check, with its reasons.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Finding {
    pub rule: Rule,
    /// Whether the check passed.
    pub holds: bool,
    /// A description of the result.
    #[serde(rename = "says")]
    pub description: String,
    /// The nested checks that explain the result.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(no_recursion))]
    pub because: Vec<Finding>,
}

impl Finding {
    /// Creates a finding without nested findings.
    pub fn new(rule: Rule, holds: bool, message: impl Into<String>) -> Self {
        Self { rule, holds, description: message.into(), because: Vec::new() }
    }

    /// Appends nested findings that explain this one.
    #[must_use]
    pub fn because(mut self, reasons: impl IntoIterator<Item = Self>) -> Self {
        self.because.extend(reasons);
        self
    }
}
