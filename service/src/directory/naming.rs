//! Names of resources: no two of a kind have the same one.

use crate::input;
use governance::resources::Directory;
use governance::{FieldErrors, Place};

/// What a resource is to be called.
pub struct Naming<'a> {
    pub place: Place,
    /// The field of the name.
    pub field: &'static str,
    pub name: &'a str,
    /// The name that it has now.
    pub before: Option<&'a str>,
    /// What is wrong with a name that another resource has.
    pub taken: &'static str,
    /// The other names that it is to have; absent leaves them as they are.
    pub aliases: Option<&'a [String]>,
}

impl Naming<'_> {
    /// The other names as they are to be, with an error for each name that one of `others` has. What stays as it is can
    /// stay, since resources may have had the same name before it was refused.
    pub fn check(
        &self,
        errors: &mut FieldErrors,
        directory: &Directory,
        others: impl Iterator<Item = Place> + Clone,
    ) -> Vec<String> {
        let taken = |text: &str| others.clone().any(|other| other != self.place && directory.is_named(other, text));
        if self.before != Some(self.name) && taken(self.name) {
            errors.add(self.field, self.taken);
        }
        let present = directory.aliases(self.place);
        let Some(wanted) = self.aliases else { return present.to_vec() };
        let aliases = input::aliases(errors, "aliases", wanted, self.name);
        for alias in aliases.iter().filter(|alias| !present.contains(alias) && taken(alias)) {
            errors.add("aliases", t!(directory.alias_taken, alias, kind = self.place.scope()));
        }
        aliases
    }
}
