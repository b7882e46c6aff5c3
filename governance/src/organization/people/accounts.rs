//! Service accounts, and members' usernames at code hosts.

use super::{Member, Permission, Roster};
use crate::ids::MemberId;
use crate::support::letters::lower;
use crate::support::names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The identity that pipelines act as. A service account isn't a person, so it never approves or gets notifications.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceAccount {
    /// Shares the ID space of members, because requests, claims and events can refer to either.
    pub id: MemberId,
    pub name: String,
    pub active: bool,
    pub permissions: BTreeSet<Permission>,
}

/// A code host that runs pipelines, and at which members have usernames.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    strum::EnumString,
    strum::IntoStaticStr,
)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum CodeHost {
    GitHub,
    GitLab,
}

impl CodeHost {
    pub const ALL: [Self; 2] = [Self::GitHub, Self::GitLab];

    pub const fn title(self) -> &'static str {
        match self {
            Self::GitHub => "GitHub",
            Self::GitLab => "GitLab",
        }
    }
}

/// Extracts the username from `octocat`, `@octocat` or `https://github.com/octocat`.
pub fn account_name(text: &str) -> &str {
    let text = text.trim();
    let path =
        text.split_once("://").and_then(|(_, rest)| rest.split_once('/')).map(|(_, path)| path.trim_end_matches('/'));
    path.filter(|path| !path.is_empty() && !path.contains('/')).unwrap_or(text).trim_start_matches('@')
}

/// Normalizes the identity of a job's starter to an email address, `github:octocat`, or a username without a host.
pub(crate) fn starter_name(text: &str) -> String {
    let text = lower(super::list_parser::extract_email(text).unwrap_or(text).trim());
    if let Some(user) = text.strip_suffix("@users.noreply.github.com") {
        return format!("github:{}", user.rsplit('+').next().unwrap_or(user));
    }
    let at_host = CodeHost::ALL.into_iter().find_map(|host| {
        let is_profile = text.starts_with(&format!("https://{}.com/", host.into_str()));
        let name = if is_profile { &text } else { text.strip_prefix(host.into_str())?.strip_prefix(':')? };
        Some(format!("{}:{}", host.into_str(), account_name(name)))
    });
    at_host.unwrap_or_else(|| text.trim_start_matches('@').to_owned())
}

impl Roster {
    /// Returns the roster with these service accounts and code host usernames.
    #[must_use]
    pub fn with_pipelines(
        mut self,
        accounts: impl IntoIterator<Item = ServiceAccount>,
        names: impl IntoIterator<Item = (CodeHost, String, MemberId)>,
    ) -> Self {
        self.data.accounts = accounts.into_iter().map(|account| (account.id, account)).collect();
        self.data.code_hosts =
            names.into_iter().map(|(host, name, member)| ((host, lower(account_name(&name))), member)).collect();
        self
    }

    /// Copies the service accounts, code host usernames, duplicate and unconfirmed members, co-requesters and grants
    /// from `other`.
    #[must_use]
    pub fn with_pipelines_of(mut self, other: &Self) -> Self {
        self.data.accounts = other.data.accounts.clone();
        self.data.code_hosts = other.data.code_hosts.clone();
        self.data.duplicates = other.data.duplicates.clone();
        self.data.unconfirmed = other.data.unconfirmed.clone();
        self.data.co_requesters = other.data.co_requesters.clone();
        self.data.access = other.data.access.clone();
        self.data.has_restrictions = other.data.has_restrictions;
        self
    }

    /// Returns all service accounts, active or not.
    pub fn service_accounts(&self) -> impl Iterator<Item = &ServiceAccount> {
        self.data.accounts.values()
    }

    /// Returns the service account, active or not.
    pub fn service_account(&self, id: MemberId) -> Option<&ServiceAccount> {
        self.data.accounts.get(&id)
    }

    /// Finds a member with [`Roster::find_member`], or else a service account by ID or name.
    pub fn find_actor(&self, text: &str) -> Option<MemberId> {
        let account = || {
            let (text, id) = (text.trim(), text.trim().parse().ok());
            self.service_accounts().find(|account| Some(account.id) == id || names::same(&account.name, text))
        };
        self.find_member(text).map(|member| member.id).or_else(|| account().map(|account| account.id))
    }

    /// Whether the ID belongs to an active member or an active service account.
    pub fn can_act(&self, id: MemberId) -> bool {
        self.active(id).is_some() || self.service_account(id).is_some_and(|account| account.active)
    }

    /// Returns a member's username at a code host.
    pub fn name_at(&self, host: CodeHost, member: MemberId) -> Option<&str> {
        let mut names = self.data.code_hosts.iter();
        names.find(|((at, _), id)| *at == host && **id == member).map(|((_, name), _)| name.as_str())
    }

    /// Returns the member with this username at a code host, active or not.
    pub fn member_at(&self, host: CodeHost, name: &str) -> Option<&Member> {
        self.data.code_hosts.get(&(host, lower(account_name(name)))).and_then(|id| self.member(*id))
    }

    /// Finds the active member who started a job, by email address, ID or code host username. A username can have a
    /// host prefix (`github:octocat`). `Name <address>`, `@octocat` and profile URLs work too. In a comma-separated
    /// list, the first known entry wins.
    pub fn find_job_starter(&self, text: &str) -> Option<&Member> {
        text.split(',')
            .find_map(|name| self.find_by_identity(name.trim()).or_else(|| self.find_by_identity(&starter_name(name))))
    }

    /// Finds two different members in the names of a job's starter. A list can have several names of one person.
    pub fn find_two_starters(&self, text: &str) -> Option<[&Member; 2]> {
        // A word without a host, such as the first name in `Max <max@example.com>`, can be anyone's username.
        let addresses = text.split([',', ';', ' ', '<', '>']).filter(|word| word.contains(['@', ':']));
        let mut members = text.split([',', ';']).chain(addresses).filter_map(|name| self.find_job_starter(name));
        let first = members.next()?;
        Some([first, members.find(|other| self.counted_as(other.id) != self.counted_as(first.id))?])
    }

    /// Finds the active member with exactly one identity. Commas aren't separators here, because an ID token's claim
    /// isn't a list. Returns `None` if the username belongs to different members at different hosts.
    pub fn find_by_identity(&self, text: &str) -> Option<&Member> {
        if let Ok(id) = text.parse() {
            return self.active(id);
        }
        let at = |host, name: &str| self.member_at(host, name).filter(|member| member.active);
        let with_host = text.split_once(':').and_then(|(host, name)| Some((host.parse::<CodeHost>().ok()?, name)));
        if let Some((host, name)) = with_host {
            return at(host, name);
        }
        let by_email = self.members().find(|member| member.active && names::same(&member.email, text));
        by_email.or_else(|| match CodeHost::ALL.map(|host| at(host, text)) {
            [Some(one), Some(other)] if one.id != other.id => None,
            [one, other] => one.or(other),
        })
    }
}
