//! Who can join an organization by single sign-on, and which teams and org roles the groups of a provider give.
//!
//! A provider is known by its issuer, which stays the same when the provider gets another name. Teams and org roles that
//! a rule names belong to the provider: for everyone who logs in with it, they are exactly those of their groups. All
//! others stay as they are.

use crate::ids::{OrgRoleId, TeamId};
use crate::people::{Member, Roster};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// What an organization chose.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SignOnRules {
    pub joining: Vec<JoiningRule>,
    pub groups: Vec<GroupRule>,
}

/// People who can join by themselves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoiningRule {
    pub issuer: String,
    pub people: Joiners,
    /// The org role that they get.
    pub role: OrgRoleId,
}

/// Whom a joining rule is for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Joiners {
    /// Everyone with an email address of this domain, in lower case.
    Domain(String),
    /// Everyone in this group.
    Group(String),
}

/// What everyone in a group of a provider has here.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GroupRule {
    pub issuer: String,
    pub group: String,
    pub teams: BTreeSet<TeamId>,
    pub roles: BTreeSet<OrgRoleId>,
}

/// A person as their provider describes them.
#[derive(Clone, Copy, Debug)]
pub struct Described<'a> {
    pub issuer: &'a str,
    /// Verified, and in lower case.
    pub email: &'a str,
    /// `None` where the provider sends no groups.
    pub groups: Option<&'a BTreeSet<String>>,
}

impl Described<'_> {
    fn is_in(&self, group: &str) -> bool {
        self.groups.is_some_and(|groups| groups.contains(group))
    }
}

/// Teams and org roles.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Memberships {
    pub teams: BTreeSet<TeamId>,
    pub roles: BTreeSet<OrgRoleId>,
}

impl SignOnRules {
    /// The org roles with which a person can join by themselves: one for each rule that fits. Without any, they can't. What
    /// the rules name is there ([`Self::present`]).
    pub fn joins_with(&self, person: &Described<'_>) -> BTreeSet<OrgRoleId> {
        let domain = person.email.rsplit_once('@').map(|(_, domain)| domain);
        let fits = |rule: &&JoiningRule| {
            rule.issuer == person.issuer
                && match &rule.people {
                    Joiners::Domain(wanted) => domain == Some(wanted.as_str()),
                    Joiners::Group(group) => person.is_in(group),
                }
        };
        self.joining.iter().filter(fits).map(|rule| rule.role).collect()
    }

    /// The issuers that the rules name, each as often as they do.
    pub fn issuers(&self) -> impl Iterator<Item = &str> {
        let joining = self.joining.iter().map(|rule| rule.issuer.as_str());
        joining.chain(self.groups.iter().map(|rule| rule.issuer.as_str()))
    }

    /// The same without the teams and org roles that are gone, and without the rules that then give nothing.
    #[must_use]
    pub fn present(mut self, roster: &Roster) -> Self {
        self.joining.retain(|rule| roster.role(rule.role).is_some());
        for rule in &mut self.groups {
            rule.teams.retain(|team| roster.team(*team).is_some());
            rule.roles.retain(|role| roster.role(*role).is_some());
        }
        self.groups.retain(|rule| !rule.teams.is_empty() || !rule.roles.is_empty());
        self
    }

    /// Gives a group's rules its new name, unless that has a rule of the same kind. Returns whether any rule changed.
    pub fn rename_group(&mut self, issuer: &str, from: &str, to: &str) -> bool {
        let giving = self.groups.iter_mut().filter(|rule| rule.issuer == issuer).map(|rule| &mut rule.group);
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
        rename(giving.collect()) | rename(joining.collect())
    }

    /// What belongs to a provider.
    pub fn managed(&self, issuer: &str) -> Memberships {
        self.named(issuer, |_| true)
    }

    /// The member with the teams and org roles that their groups give. Nothing changes where the provider sends none.
    pub fn applied(&self, member: &Member, person: &Described<'_>) -> Member {
        if person.groups.is_none() {
            return member.clone();
        }
        let managed = self.managed(person.issuer);
        let given = self.named(person.issuer, |group| person.is_in(group));
        Member {
            teams: member.teams.difference(&managed.teams).copied().chain(given.teams).collect(),
            roles: member.roles.difference(&managed.roles).copied().chain(given.roles).collect(),
            ..member.clone()
        }
    }

    fn named(&self, issuer: &str, wanted: impl Fn(&str) -> bool) -> Memberships {
        let mut named = Memberships::default();
        for rule in self.groups.iter().filter(|rule| rule.issuer == issuer && wanted(&rule.group)) {
            named.teams.extend(&rule.teams);
            named.roles.extend(&rule.roles);
        }
        named
    }
}
