//! Accounts and secrets that count as their maker's (docs/reference/rules.md, section 5).
//!
//! No one knows who is behind an account, but the member who invited it held its link. So the two are one person until
//! someone else confirms the account. The same goes for a service account's secret, and for a trusted pipeline.

use super::{Permission, Roster, summarize_names};
use crate::ids::{MemberId, SecretId};
use std::collections::BTreeSet;
use uuid::Uuid;

/// An account, a secret or a trusted pipeline that no second person has confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unconfirmed {
    /// A [`MemberId`] or a [`SecretId`].
    pub id: Uuid,
    pub maker: MemberId,
    /// Whom the maker counted as at that time. A later confirmation of the maker says nothing about who made this.
    pub first_maker: MemberId,
    /// Whether the account's first login at its provider will confirm it, so that no one needs to be asked.
    pub awaits_provider: bool,
}

impl Unconfirmed {
    pub const fn makers(self) -> [MemberId; 2] {
        [self.maker, self.first_maker]
    }
}

impl Roster {
    #[must_use]
    pub fn with_unconfirmed(mut self, all: impl IntoIterator<Item = Unconfirmed>) -> Self {
        self.data.unconfirmed = all.into_iter().map(|one| (one.id, one)).collect();
        self
    }

    pub fn has_unconfirmed(&self) -> bool {
        !self.data.unconfirmed.is_empty()
    }

    /// Looks up the ID of a member or a secret.
    pub fn unconfirmed(&self, id: Uuid) -> Option<Unconfirmed> {
        self.data.unconfirmed.get(&id).copied()
    }

    pub fn unconfirmed_secret(&self, secret: Option<SecretId>) -> Option<Unconfirmed> {
        self.unconfirmed(secret?.0)
    }

    /// Returns the account, and all whose holders can be behind it. A duplicate can lead back to the start.
    pub(crate) fn accounts_behind(&self, account: MemberId) -> BTreeSet<MemberId> {
        let mut found = BTreeSet::new();
        let mut next = vec![account];
        while let Some(id) = next.pop() {
            if found.insert(id) {
                next.extend(self.duplicate_of(id));
                next.extend(self.unconfirmed(id.0).into_iter().flat_map(Unconfirmed::makers));
            }
        }
        found
    }

    /// Whether one person can hold both accounts.
    pub fn is_one_person(&self, one: MemberId, other: MemberId) -> bool {
        !self.accounts_behind(one).is_disjoint(&self.accounts_behind(other))
    }

    /// Returns the unconfirmed account that makes one person of two accounts. Prefers that of `one`.
    pub(crate) fn find_link(&self, one: MemberId, other: MemberId) -> Option<Unconfirmed> {
        let behind_one = self.accounts_behind(one);
        let behind_other = self.accounts_behind(other);
        if one == other || behind_one.is_disjoint(&behind_other) {
            return None;
        }
        let separate = behind_one.difference(&behind_other).chain(behind_other.difference(&behind_one));
        separate.filter_map(|id| self.unconfirmed(id.0)).min_by_key(|link| link.id != one.0)
    }

    pub(crate) fn can_be_maker(&self, member: MemberId, unconfirmed: Unconfirmed) -> bool {
        unconfirmed.makers().into_iter().any(|maker| self.is_one_person(member, maker))
    }

    /// Whether the member is an approver who can't be the maker.
    pub fn can_confirm(&self, member: MemberId, unconfirmed: Unconfirmed) -> bool {
        self.has_permission(member, Permission::RequestsReview)
            && self.duplicate_of(member).is_none()
            && !self.can_be_maker(member, unconfirmed)
    }

    /// Returns "Bo counts as Ana until someone else confirms the account."
    fn describe_unconfirmed(&self, unconfirmed: Unconfirmed) -> String {
        let maker = self.member_name(unconfirmed.maker);
        match self.member(MemberId(unconfirmed.id)) {
            Some(member) => t!(people.unconfirmed_account, name = member.name, maker),
            None => t!(people.unconfirmed_secret, maker),
        }
    }

    /// Returns a sentence that names the people who can confirm.
    pub fn describe_confirmers(&self, unconfirmed: Unconfirmed) -> String {
        let confirmers = self.reviewers().iter().filter(|id| self.can_confirm(**id, unconfirmed));
        let names = Vec::from_iter(confirmers.map(|id| self.member_name(*id)));
        if names.is_empty() {
            return t!(people.only_administrator_confirms).to_owned();
        }
        t!(people.confirmers, names = summarize_names(names.iter().copied(), names.len() as u64))
    }

    /// Returns why two members count as one person, and who can confirm.
    pub fn describe_one_person(&self, link: Unconfirmed) -> String {
        format!("{} {}", self.describe_unconfirmed(link), self.describe_confirmers(link))
    }
}
