//! Members who are the same person (docs/reference/rules.md, section 5).
//!
//! Only one of these members counts. The others are duplicates: they never approve, and their requests count as that
//! member's.
//!
//! INVARIANT: one user at an identity provider is at most one active member of an organization. The exception is a
//! duplicate that waits for an admin's decision, which can still be active.
//! `service/tests/identity/duplicate_members.rs` checks this.

use super::{Requesters, Roster};
use crate::ids::MemberId;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// The identifiers by which identity providers know a member, or someone about to join. Email addresses are lowercase.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Identifiers {
    /// The member's email address, and the verified addresses from their last provider logins, which can be outdated.
    pub addresses: BTreeSet<String>,
    /// The addresses of their SCIM users, which providers keep up to date.
    pub scim_addresses: BTreeSet<String>,
    /// The `sub` claim of their linked account, by OpenID Connect issuer.
    pub subjects: BTreeMap<String, String>,
    /// The ID of their SCIM user, by connection.
    pub scim_users: BTreeMap<Uuid, Uuid>,
}

impl Identifiers {
    pub fn all_addresses(&self) -> impl Iterator<Item = &String> {
        self.addresses.union(&self.scim_addresses)
    }

    /// Whether the two people share an email address, and no provider tells them apart.
    pub fn is_same_person(&self, other: &Self) -> bool {
        other.shares_any(self.all_addresses()) && !self.is_other_person(other)
    }

    /// Whether a provider tells the two apart. Different linked accounts don't override a match by SCIM address,
    /// because an account can be recreated.
    pub fn is_other_person(&self, other: &Self) -> bool {
        let joined_by_scim = other.shares_any(&self.scim_addresses) || self.shares_any(&other.scim_addresses);
        has_conflicting_value(&self.scim_users, &other.scim_users)
            || has_conflicting_value(&self.subjects, &other.subjects) && !joined_by_scim
    }

    fn shares_any<'a>(&self, addresses: impl IntoIterator<Item = &'a String>) -> bool {
        addresses.into_iter().any(|address| self.addresses.contains(address) || self.scim_addresses.contains(address))
    }
}

fn has_conflicting_value<K: Ord, V: PartialEq>(one: &BTreeMap<K, V>, other: &BTreeMap<K, V>) -> bool {
    one.iter().any(|(key, value)| other.get(key).is_some_and(|other_value| other_value != value))
}

impl Roster {
    /// Returns the roster with these duplicates, each with the member who counts in their place.
    #[must_use]
    pub fn with_duplicates(mut self, duplicates: impl IntoIterator<Item = (MemberId, MemberId)>) -> Self {
        self.data.duplicates = duplicates.into_iter().collect();
        self
    }

    /// Returns every duplicate, active or not, with the member who counts in their place.
    pub fn duplicates(&self) -> impl Iterator<Item = (MemberId, MemberId)> {
        self.data.duplicates.iter().map(|(duplicate, counted)| (*duplicate, *counted))
    }

    /// Returns the member who counts in the place of a duplicate.
    pub fn duplicate_of(&self, id: MemberId) -> Option<MemberId> {
        self.data.duplicates.get(&id).copied()
    }

    /// Returns the member who counts for this person. For nearly everyone, that's `id`.
    pub fn counted_as(&self, id: MemberId) -> MemberId {
        self.duplicate_of(id).unwrap_or(id)
    }

    /// Returns all members who are this person, starting with the one who counts.
    pub fn same_person(&self, id: MemberId) -> impl Iterator<Item = MemberId> {
        let counted = self.counted_as(id);
        [counted].into_iter().chain(self.duplicates().filter(move |(_, of)| *of == counted).map(|(id, _)| id))
    }

    /// Returns the requesters, each as the member who counts for them.
    pub fn counted_requesters(&self, requesters: impl Into<Requesters>) -> Requesters {
        requesters.into().map(|id| self.counted_as(id))
    }
}
