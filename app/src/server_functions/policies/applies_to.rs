//! The policy editor's "applies to" choice.

use governance::Scope;
use governance::resources::Place;
use governance::wire::policies::PlaceBody;

/// The resources that a new policy applies to. The form encodes it as one string, such as `environment:<id>`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AppliesTo {
    /// All environments with these names in any project, including future ones.
    Named(Vec<String>),
    Organization,
    /// Holds the project's id. Likewise, `Environment` and `Cluster` hold an id, not a name.
    Project(String),
    Environment(String),
    Cluster(String),
}

impl AppliesTo {
    /// Parses the form value. Returns `None` if nothing is selected.
    pub fn parse(value: &str) -> Option<Self> {
        let (kind, argument) = value.split_once(':').unwrap_or((value, ""));
        let argument = || argument.to_owned();
        Some(match kind {
            "named" => Self::Named(argument().split(',').map(str::to_owned).collect()),
            "organization" => Self::Organization,
            "project" => Self::Project(argument()),
            "environment" => Self::Environment(argument()),
            "cluster" => Self::Cluster(argument()),
            _ => return None,
        })
    }

    pub fn value(&self) -> String {
        match self {
            Self::Named(names) => format!("named:{}", names.join(",")),
            Self::Organization => "organization".to_owned(),
            Self::Project(id) => format!("project:{id}"),
            Self::Environment(id) => format!("environment:{id}"),
            Self::Cluster(id) => format!("cluster:{id}"),
        }
    }

    /// Returns the scope that the policy must have for this choice.
    pub fn scope(&self) -> Scope {
        match self {
            Self::Named(_) | Self::Organization => Scope::Organization,
            Self::Project(_) => Scope::Project,
            Self::Environment(_) => Scope::Environment,
            Self::Cluster(_) => Scope::Cluster,
        }
    }

    /// Like [`Self::place`], for a preview. Returns `None` if the choice holds no ID.
    pub fn bound_place(&self) -> Option<Place> {
        match self {
            Self::Named(_) | Self::Organization => Some(Place::Organization),
            Self::Project(id) => id.parse().ok().map(Place::Project),
            Self::Environment(id) => id.parse().ok().map(Place::Environment),
            Self::Cluster(id) => id.parse().ok().map(Place::Cluster),
        }
    }

    /// Returns the resource to bind the policy to. `Named` binds to the organization, because environment names are a
    /// policy condition.
    pub fn place(self) -> PlaceBody {
        match self {
            Self::Named(_) | Self::Organization => PlaceBody { organization: Some(true), ..PlaceBody::default() },
            Self::Project(id) => PlaceBody { project: Some(id), ..PlaceBody::default() },
            Self::Environment(id) => PlaceBody { environment: Some(id), ..PlaceBody::default() },
            Self::Cluster(id) => PlaceBody { cluster: Some(id), ..PlaceBody::default() },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_choice_round_trips_through_its_form_value() {
        let id = || "0-1".to_owned();
        let named = AppliesTo::Named(vec!["production".into(), "live".into()]);
        let some = [AppliesTo::Project(id()), AppliesTo::Environment(id()), AppliesTo::Cluster(id())];
        for choice in some.into_iter().chain([named, AppliesTo::Organization]) {
            assert_eq!(AppliesTo::parse(&choice.value()), Some(choice));
        }
        assert_eq!(AppliesTo::parse(""), None);
    }
}
