//! Users and groups that an identity provider sends over SCIM, and how they map to members.

use crate::support::fields::{FieldErrors, required_line};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use uuid::Uuid;

/// The maximum length of a user name, a group name or an external id.
const MAX_IDENTIFIER_CHARS: usize = 256;

const MAX_MEMBER_NAME_CHARS: usize = 100;

/// The maximum number of a user's email addresses that are compared with those of members.
const MAX_ADDRESSES: usize = 100;

/// The SCIM user attributes that Countersign stores.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct User {
    pub user_name: String,
    pub external_id: Option<String>,
    pub display_name: Option<String>,
    pub name: Name,
    pub emails: Vec<Email>,
    /// `None` leaves the member's status unchanged.
    pub active: Option<bool>,
}

/// The parts of a user's name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Name {
    pub formatted: Option<String>,
    pub given_name: Option<String>,
    pub family_name: Option<String>,
}

/// One of a user's email addresses.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Email {
    pub value: Option<String>,
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub primary: Option<bool>,
}

impl User {
    /// Returns the member's email address in lower case. Prefers the primary address, then the work address, then the
    /// first one, then the user name.
    pub fn email(&self) -> String {
        let is_for_work = |email: &Email| email.kind.as_deref().is_some_and(|kind| kind.eq_ignore_ascii_case("work"));
        let non_empty =
            self.emails.iter().filter(|email| email.value.as_deref().is_some_and(|text| !text.trim().is_empty()));
        let best = non_empty.min_by_key(|email| (email.primary != Some(true), !is_for_work(email)));
        best.and_then(|email| email.value.as_deref()).unwrap_or(&self.user_name).trim().to_lowercase()
    }

    /// Returns the user's email addresses in lower case: the main one, the user name if it's an address, and the first
    /// `MAX_ADDRESSES` listed ones.
    pub fn addresses(&self) -> BTreeSet<String> {
        let candidates = self.emails.iter().filter_map(|email| email.value.as_deref()).take(MAX_ADDRESSES);
        let main = self.email();
        let candidates = candidates.chain([self.user_name.as_str(), &main]);
        let is_address = |text: &&str| text.contains('@') && !text.contains(char::is_control);
        candidates.map(str::trim).filter(is_address).map(str::to_lowercase).collect()
    }

    /// Returns the member's name, if the provider sent a usable one. Never fails, because the same SCIM call can
    /// deactivate someone.
    pub fn member_name(&self) -> Option<String> {
        let Name { formatted, given_name, family_name } = &self.name;
        let line = |parts: [&Option<String>; 2]| {
            let words = parts.into_iter().flatten().flat_map(|part| part.split_whitespace());
            let line = words.collect::<Vec<_>>().join(" ");
            let line: String = line.chars().filter(|letter| !letter.is_control()).take(MAX_MEMBER_NAME_CHARS).collect();
            line.trim().to_owned()
        };
        let names = [[&self.display_name, &None], [given_name, family_name], [formatted, &None]];
        // Members are looked up by id or name, so a name must not look like an id.
        names.into_iter().map(line).find(|name| !name.is_empty() && Uuid::try_parse(name).is_err())
    }

    /// Validates `userName` and `externalId`, which identify a user.
    pub fn errors(&self) -> FieldErrors {
        validate_identifiers("userName", &self.user_name, self.external_id.as_deref())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Group {
    pub display_name: String,
    pub external_id: Option<String>,
    pub users: BTreeSet<Uuid>,
}

impl Group {
    /// Returns the names by which a group mapping can refer to this group. At login, Entra ID sends the external id.
    pub fn names(&self) -> impl Iterator<Item = String> {
        [&self.display_name].into_iter().chain(&self.external_id).map(|name| name.trim().to_owned())
    }

    /// Validates `displayName` and `externalId`, which identify a group.
    pub fn errors(&self) -> FieldErrors {
        validate_identifiers("displayName", &self.display_name, self.external_id.as_deref())
    }
}

fn validate_identifiers(field: &str, name: &str, external_id: Option<&str>) -> FieldErrors {
    let mut errors = FieldErrors::default();
    required_line(&mut errors, field, name, MAX_IDENTIFIER_CHARS);
    if let Some(id) = external_id {
        required_line(&mut errors, "externalId", id, MAX_IDENTIFIER_CHARS);
    }
    errors
}

/// A person's groups at an identity provider, according to their last login and to SCIM.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KnownGroups {
    /// The groups listed at the last login, if it listed any.
    pub at_login: Option<BTreeSet<String>>,
    /// The groups that SCIM has removed the person from since that login.
    pub left: BTreeSet<String>,
    /// The person's groups according to SCIM. `None` if SCIM doesn't manage the person.
    pub sent: Option<BTreeSet<String>>,
}

impl KnownGroups {
    /// Returns all of the person's groups, or `None` if they're unknown. Some providers send users but no groups over
    /// SCIM, so an empty `sent` only counts if `any_group_was_sent` or the person has left a group.
    pub fn all(self, any_group_was_sent: bool) -> Option<BTreeSet<String>> {
        let is_known = self.at_login.is_some() || self.sent.is_some() && (any_group_was_sent || !self.left.is_empty());
        let remaining = self.at_login.into_iter().flatten().filter(|group| !self.left.contains(group));
        is_known.then(|| remaining.chain(self.sent.into_iter().flatten()).collect())
    }
}
