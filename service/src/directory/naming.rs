//! Ensures that no two resources of the same kind share a name or alias.

use crate::input;
use governance::organization::resources::Resources;
use governance::{FieldErrors, Place};

/// The name and aliases requested for a resource.
pub(crate) struct RequestedNames<'a> {
    pub place: Place,
    /// The input field under which errors about the name are reported.
    pub field: &'static str,
    pub name: &'a str,
    /// The current name, if the resource already exists.
    pub before: Option<&'a str>,
    /// The error message for a name that another resource already has.
    pub taken: &'static str,
    /// The requested aliases. `None` keeps the current ones.
    pub aliases: Option<&'a [String]>,
}

impl RequestedNames<'_> {
    /// Returns the validated aliases, and adds an error for each name that one of `others` already has. Unchanged names
    /// are accepted, because duplicates can predate this check.
    pub fn check(
        &self,
        errors: &mut FieldErrors,
        resources: &Resources,
        others: impl Iterator<Item = Place> + Clone,
    ) -> Vec<String> {
        let taken = |text: &str| others.clone().any(|other| other != self.place && resources.is_named(other, text));
        if self.before != Some(self.name) && taken(self.name) {
            errors.add(self.field, self.taken);
        }
        let current = resources.aliases(self.place);
        let Some(requested) = self.aliases else { return current.to_vec() };
        let aliases = input::aliases(errors, "aliases", requested, self.name);
        for alias in aliases.iter().filter(|alias| !current.contains(alias) && taken(alias)) {
            errors.add("aliases", t!(directory.alias_taken, alias, kind = self.place.scope()));
        }
        aliases
    }
}
