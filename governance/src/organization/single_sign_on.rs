//! Rules for joining an organization with single sign-on, and for mapping a provider's groups to teams and org roles.
//!
//! A provider is identified by its issuer, which stays the same if the provider is renamed. The provider manages the
//! teams and org roles that its rules name: everyone who logs in with it gets exactly those that their groups map to.
//! Other teams and org roles stay unchanged.

use crate::ids::{MemberId, OrgRoleId, TeamId};
use crate::organization::people::{Member, Roster};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SignOnRules {
    pub joining: Vec<JoiningRule>,
    pub groups: Vec<GroupRule>,
}

/// A rule that lets people join without an invitation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoiningRule {
    pub issuer: String,
    pub people: Joiners,
    /// The org role that these people get.
    pub role: OrgRoleId,
    /// The member whom these people count as until someone confirms them. Not every stored rule has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<MemberId>,
}

/// The people that a joining rule applies to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Joiners {
    /// Everyone with an email address at this domain, which is stored in lower case.
    Domain(String),
    /// Everyone in this group.
    Group(String),
}

/// A rule that gives teams and org roles to everyone in a provider's group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupRule {
    pub issuer: String,
    pub group: String,
    pub teams: BTreeSet<TeamId>,
    pub roles: BTreeSet<OrgRoleId>,
}

/// A person's identity, as reported by their provider.
#[derive(Clone, Copy, Debug)]
pub struct ProviderIdentity<'a> {
    pub issuer: &'a str,
    /// The verified email address, in lower case.
    pub email: &'a str,
    /// `None` if the provider sends no groups.
    pub groups: Option<&'a BTreeSet<String>>,
}

impl ProviderIdentity<'_> {
    fn is_in_group(&self, group: &str) -> bool {
        self.groups.is_some_and(|groups| groups.contains(group))
    }
}

/// The teams and org roles that a provider's rules grant.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Memberships {
    pub teams: BTreeSet<TeamId>,
    pub roles: BTreeSet<OrgRoleId>,
}

impl SignOnRules {
    /// Returns the org roles with which a person can join, one for each matching rule. If there are none, the person
    /// can't join. The rules must name only existing roles ([`Self::without_deleted`]).
    pub fn roles_on_join(&self, person: &ProviderIdentity<'_>) -> BTreeSet<OrgRoleId> {
        self.joining_rules_for(*person).map(|rule| rule.role).collect()
    }

    /// Returns the author of a rule that lets the person join.
    pub fn author_on_join(&self, person: &ProviderIdentity<'_>) -> Option<MemberId> {
        self.joining_rules_for(*person).find_map(|rule| rule.author)
    }

    fn joining_rules_for(&self, person: ProviderIdentity<'_>) -> impl Iterator<Item = &JoiningRule> {
        let domain = person.email.rsplit_once('@').map(|(_, domain)| domain);
        let matches_person = move |rule: &&JoiningRule| {
            rule.issuer == person.issuer
                && match &rule.people {
                    Joiners::Domain(rule_domain) => domain == Some(rule_domain.as_str()),
                    Joiners::Group(group) => person.is_in_group(group),
                }
        };
        self.joining.iter().filter(matches_person)
    }

    /// Returns the issuer of each rule, including duplicates.
    pub fn issuers(&self) -> impl Iterator<Item = &str> {
        let joining = self.joining.iter().map(|rule| rule.issuer.as_str());
        joining.chain(self.groups.iter().map(|rule| rule.issuer.as_str()))
    }

    /// Removes deleted teams and org roles, and the rules that then grant nothing.
    #[must_use]
    pub fn without_deleted(mut self, roster: &Roster) -> Self {
        self.joining.retain(|rule| roster.role(rule.role).is_some());
        for rule in &mut self.groups {
            rule.teams.retain(|team| roster.team(*team).is_some());
            rule.roles.retain(|role| roster.role(*role).is_some());
        }
        self.groups.retain(|rule| !rule.teams.is_empty() || !rule.roles.is_empty());
        self
    }

    /// Renames a group in the rules, unless the new name already has a rule of the same kind. Returns whether any rule
    /// changed.
    pub fn rename_group(&mut self, issuer: &str, from: &str, to: &str) -> bool {
        let granting = self.groups.iter_mut().filter(|rule| rule.issuer == issuer).map(|rule| &mut rule.group);
        let joining = self.joining.iter_mut().filter(|rule| rule.issuer == issuer);
        let joining = joining.filter_map(|rule| match &mut rule.people {
            Joiners::Group(group) => Some(group),
            Joiners::Domain(_) => None,
        });
        let rename = |mut names: Vec<&mut String>| {
            let is_free = names.iter().all(|name| *name != to);
            let old = names.iter_mut().find(|name| is_free && **name == from);
            old.map(|name| to.clone_into(name)).is_some()
        };
        rename(granting.collect()) | rename(joining.collect())
    }

    /// Returns the teams and org roles that the provider manages.
    pub fn managed(&self, issuer: &str) -> Memberships {
        self.memberships_for_groups(issuer, |_| true)
    }

    /// Returns the member with the teams and org roles that their groups map to. Changes nothing if the provider sends
    /// no groups.
    pub fn apply_to_member(&self, member: &Member, person: &ProviderIdentity<'_>) -> Member {
        if person.groups.is_none() {
            return member.clone();
        }
        let managed = self.managed(person.issuer);
        let granted = self.memberships_for_groups(person.issuer, |group| person.is_in_group(group));
        Member {
            teams: member.teams.difference(&managed.teams).copied().chain(granted.teams).collect(),
            roles: member.roles.difference(&managed.roles).copied().chain(granted.roles).collect(),
            ..member.clone()
        }
    }

    fn memberships_for_groups(&self, issuer: &str, include_group: impl Fn(&str) -> bool) -> Memberships {
        let mut memberships = Memberships::default();
        for rule in self.groups.iter().filter(|rule| rule.issuer == issuer && include_group(&rule.group)) {
            memberships.teams.extend(&rule.teams);
            memberships.roles.extend(&rule.roles);
        }
        memberships
    }
}
