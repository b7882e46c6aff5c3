//! The two choices for the place in the policy editor's sentence: "in [production] of [all projects]". Each sets its own
//! part of the policy, so that changing one never changes the other.

use governance::Scope;
use governance::resources::Place;
use governance::wire::policies::PlaceBody;

/// The first choice, which sets the policy's environment condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EnvironmentChoice {
    All,
    /// Names without commas.
    Named(Vec<String>),
    /// The names in the picker below the sentence.
    Chosen,
}

impl EnvironmentChoice {
    pub fn parse(value: &str) -> Self {
        match value.strip_prefix("named:") {
            Some(names) => Self::Named(names.split(',').map(str::to_owned).collect()),
            None if value == "all" => Self::All,
            None => Self::Chosen,
        }
    }

    pub fn value(&self) -> String {
        match self {
            Self::All => "all".to_owned(),
            Self::Named(names) => format!("named:{}", names.join(",")),
            Self::Chosen => "chosen".to_owned(),
        }
    }
}

/// The second choice, which sets the policy's scope and binds it. The form encodes it as `project:<id>`, for example.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AppliesTo {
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
            "organization" => Self::Organization,
            "project" => Self::Project(argument()),
            "environment" => Self::Environment(argument()),
            "cluster" => Self::Cluster(argument()),
            _ => return None,
        })
    }

    pub fn value(&self) -> String {
        match self {
            Self::Organization => "organization".to_owned(),
            Self::Project(id) => format!("project:{id}"),
            Self::Environment(id) => format!("environment:{id}"),
            Self::Cluster(id) => format!("cluster:{id}"),
        }
    }

    /// Returns the scope that the policy must have for this choice.
    pub fn scope(&self) -> Scope {
        match self {
            Self::Organization => Scope::Organization,
            Self::Project(_) => Scope::Project,
            Self::Environment(_) => Scope::Environment,
            Self::Cluster(_) => Scope::Cluster,
        }
    }

    /// Like [`Self::place`], for a preview. Returns `None` if the choice holds no ID.
    pub fn bound_place(&self) -> Option<Place> {
        match self {
            Self::Organization => Some(Place::Organization),
            Self::Project(id) => id.parse().ok().map(Place::Project),
            Self::Environment(id) => id.parse().ok().map(Place::Environment),
            Self::Cluster(id) => id.parse().ok().map(Place::Cluster),
        }
    }

    /// Returns the resource to bind the policy to.
    pub fn place(self) -> PlaceBody {
        match self {
            Self::Organization => PlaceBody { organization: Some(true), ..PlaceBody::default() },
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
        let some = [AppliesTo::Project(id()), AppliesTo::Environment(id()), AppliesTo::Cluster(id())];
        for choice in some.into_iter().chain([AppliesTo::Organization]) {
            assert_eq!(AppliesTo::parse(&choice.value()), Some(choice));
        }
        assert_eq!(AppliesTo::parse(""), None);
        let named = EnvironmentChoice::Named(vec!["live".into(), "production".into()]);
        for choice in [EnvironmentChoice::All, named, EnvironmentChoice::Chosen] {
            assert_eq!(EnvironmentChoice::parse(&choice.value()), choice);
        }
    }
}
