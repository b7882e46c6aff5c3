//! Says where a policy applies. The editor, the policy's page and its history all use these words.

use crate::organization::resources::{Place, Resources};
use crate::support::list::{abridge, join_with_conjunction};

/// Returns "production of api", "production of all projects", "api" or "the organization". `environments` is the
/// policy's condition. `resources` names what it's bound to, and is empty for the organization.
pub fn describe_place(environments: &[String], resources: &[String]) -> String {
    let resources = match (resources, environments) {
        ([], []) => t!(resources.organization).to_owned(),
        ([], _) => t!(policy.all_projects).to_owned(),
        (names, _) => abridge(names.iter().cloned()),
    };
    if environments.is_empty() {
        return resources;
    }
    t!(policy.environments_of, environments = describe_environments(environments), resources)
}

/// Returns "production", or "prod or production".
pub fn describe_environments(names: &[String]) -> String {
    join_with_conjunction(names, t!(policy.or))
}

impl super::Template {
    /// Like [`describe_place`], if the policy were bound to these places.
    pub fn describe_place(&self, places: impl IntoIterator<Item = Place>, resources: &Resources) -> String {
        let places = places.into_iter().filter(|place| *place != Place::Organization);
        let mut names = Vec::from_iter(places.map(|place| place.name(resources)));
        names.sort_by_cached_key(|name| crate::support::names::sort_key(name));
        describe_place(&Vec::from_iter(self.conditions.environments.iter().cloned()), &names)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn place_names_both_the_environments_and_the_resources() {
        let describe = |environments: &[&str], resources: &[&str]| {
            let owned = |names: &[&str]| Vec::from_iter(names.iter().map(|name| (*name).to_owned()));
            describe_place(&owned(environments), &owned(resources))
        };
        assert_eq!(describe(&["production"], &[]), "production of all projects");
        assert_eq!(describe(&["prod", "production"], &["api", "shop"]), "prod or production of api and shop");
        assert_eq!(describe(&[], &["api / production"]), "api / production");
        assert_eq!(describe(&[], &[]), "the organization");
    }
}
