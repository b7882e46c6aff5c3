//! The four kinds of resources that policies are bound to and actions target.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The kind of resource that a template can be bound to, or that an action can target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Scope {
    Organization,
    Project,
    Cluster,
    Environment,
}

impl Scope {
    /// All scopes, widest first.
    pub const ALL: [Self; 4] = [Self::Organization, Self::Project, Self::Cluster, Self::Environment];

    /// Returns the scope's name in lower case.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Organization => "organization",
            Self::Project => "project",
            Self::Cluster => "cluster",
            Self::Environment => "environment",
        }
    }

    /// Prefixes `name` with the scope, as in "environment api / production". The organization gets no prefix.
    pub fn qualify_name(self, name: &str) -> String {
        match self {
            Self::Organization => name.to_owned(),
            level => format!("{} {name}", level.word()),
        }
    }
}

impl FromStr for Scope {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|scope| scope.word() == text).ok_or(())
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}
