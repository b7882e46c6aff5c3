//! The four kinds of resources that policies are bound to and actions target.

use serde::{Deserialize, Serialize};
use std::fmt;

/// The kind of resource that a template can be bound to, or that an action can target.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    strum::EnumString,
    strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Scope {
    Organization,
    Project,
    Cluster,
    Environment,
}

impl Scope {
    /// All scopes, widest first.
    pub const ALL: [Self; 4] = [Self::Organization, Self::Project, Self::Cluster, Self::Environment];

    /// Prefixes `name` with the scope, as in "environment api / production". The organization gets no prefix.
    pub fn qualify_name(self, name: &str) -> String {
        match self {
            Self::Organization => name.to_owned(),
            level => format!("{} {name}", level.into_str()),
        }
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.into_str())
    }
}
