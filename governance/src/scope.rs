//! The four kinds of things that policies are bound to and actions are aimed at.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The kind of resource that a template can be bound to, or that an action can be aimed at.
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
    /// The four levels, from the widest.
    pub const ALL: [Self; 4] = [Self::Organization, Self::Project, Self::Cluster, Self::Environment];

    /// The word for it, in lower case.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Organization => "organization",
            Self::Project => "project",
            Self::Cluster => "cluster",
            Self::Environment => "environment",
        }
    }

    /// Something at this level, in words that name its kind: "environment api / production", "the organization".
    pub fn named(self, name: &str) -> String {
        match self {
            Self::Organization => name.to_owned(),
            level => format!("{} {name}", level.word()),
        }
    }

    /// What a binding at this level applies to, in words.
    pub const fn applies_to(self) -> &'static str {
        match self {
            Self::Organization => t!(resources.scope_organization),
            Self::Project => t!(resources.scope_project),
            Self::Cluster => t!(resources.scope_cluster),
            Self::Environment => t!(resources.scope_environment),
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
