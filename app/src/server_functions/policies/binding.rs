//! Reads the policy editor's last step. Each scope has its own field "Bind to", and only the chosen scope's counts.

use governance::policy::Mode;
use governance::wire::policies::PlaceBody;
use governance::{FieldErrors, Place, Scope};

use super::form::PolicyForm;

pub(crate) const BIND_IN_TEST_MODE: &str = "observe";
pub(crate) const BIND_LATER: &str = "later";

/// The value of "Bind to" that adds no binding. An empty value means that the choice is still missing.
pub(crate) const NO_PLACE: &str = "none";

pub(crate) const fn place_field(scope: Scope) -> &'static str {
    match scope {
        Scope::Organization => "bindTo.organization",
        Scope::Project => "bindTo.project",
        Scope::Cluster => "bindTo.cluster",
        Scope::Environment => "bindTo.environment",
    }
}

/// Returns the value of "Bind to" that stands for this place.
pub fn place_value(place: Place) -> String {
    match place {
        Place::Organization => Scope::Organization.into_str().to_owned(),
        Place::Project(id) => id.to_string(),
        Place::Cluster(id) => id.to_string(),
        Place::Environment(id) => id.to_string(),
    }
}

pub fn place_body(place: Place) -> PlaceBody {
    let value = Some(place_value(place));
    match place {
        Place::Organization => PlaceBody { organization: Some(true), ..PlaceBody::default() },
        Place::Project(_) => PlaceBody { project: value, ..PlaceBody::default() },
        Place::Cluster(_) => PlaceBody { cluster: value, ..PlaceBody::default() },
        Place::Environment(_) => PlaceBody { environment: value, ..PlaceBody::default() },
    }
}

impl PolicyForm {
    /// Like [`Self::place`], and also fails if "Chosen actions" has none, which would stand for all actions.
    pub fn checked_place(&self) -> Result<Option<Place>, FieldErrors> {
        let place = self.place();
        let mut errors = place.clone().err().unwrap_or_default();
        if self.protects == super::protected::CUSTOM_SELECTION && self.actions.is_empty() {
            errors.add("actions", t!(editor.actions_missing));
        }
        errors.or(place.unwrap_or_default())
    }

    /// Returns where to bind the policy, or `None` to add no binding. Fails if the choice is missing.
    pub fn place(&self) -> Result<Option<Place>, FieldErrors> {
        // Validating the policy reports a wrong scope.
        let Some(scope) = Scope::ALL.into_iter().find(|scope| scope.into_str() == self.scope) else { return Ok(None) };
        let value = match scope {
            Scope::Organization => &self.organization,
            Scope::Project => &self.project,
            Scope::Cluster => &self.cluster,
            Scope::Environment => &self.environment,
        };
        if self.binding == BIND_LATER || value == NO_PLACE {
            return Ok(None);
        }

        let place = match scope {
            Scope::Organization => (value == scope.into_str()).then_some(Place::Organization),
            Scope::Project => value.parse().ok().map(Place::Project),
            Scope::Cluster => value.parse().ok().map(Place::Cluster),
            Scope::Environment => value.parse().ok().map(Place::Environment),
        };
        match place {
            Some(place) => Ok(Some(place)),
            None => Err(FieldErrors::one(place_field(scope), t!(editor.place_missing, kind = scope.into_str()))),
        }
    }

    pub fn mode(&self) -> Mode {
        if self.binding == BIND_IN_TEST_MODE { Mode::Observe } else { Mode::Enforce }
    }
}

#[cfg(test)]
mod tests {
    use governance::samples::PRODUCTION;

    use super::*;

    #[test]
    fn only_the_field_of_the_chosen_scope_counts() {
        let place = |scope: &str, binding: &str| {
            let form = PolicyForm {
                scope: scope.into(),
                binding: binding.into(),
                organization: place_value(Place::Organization),
                environment: PRODUCTION.to_string(),
                cluster: NO_PLACE.into(),
                ..PolicyForm::default()
            };
            form.place().map_err(|errors| errors.0[0].field.clone())
        };
        assert_eq!(place("organization", ""), Ok(Some(Place::Organization)));
        assert_eq!(place("environment", BIND_IN_TEST_MODE), Ok(Some(Place::Environment(PRODUCTION))));
        assert_eq!(place("environment", BIND_LATER), Ok(None));
        assert_eq!(place("cluster", ""), Ok(None));
        assert_eq!(place("project", ""), Err("bindTo.project".to_owned()));
        assert_eq!(place("project", BIND_LATER), Ok(None));
    }
}
