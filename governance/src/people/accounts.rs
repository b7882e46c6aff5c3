//! Service accounts, and the names that members have where pipelines run.

use super::{Member, Permission, Roster};
use crate::ids::MemberId;
use crate::letters::lower;
use crate::names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A service account: pipelines act as it. It isn't a person, so it never approves, and no one is notified through it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceAccount {
    /// From the same ids as those of members: requests, claims and events name either.
    pub id: MemberId,
    pub name: String,
    pub active: bool,
    pub permissions: BTreeSet<Permission>,
}

/// Where pipelines run. People have names there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum CodeHost {
    GitHub,
    GitLab,
}

impl CodeHost {
    /// All of them.
    pub const ALL: [Self; 2] = [Self::GitHub, Self::GitLab];

    /// The word for it, as it stands before a name: `github:octocat`.
    pub const fn word(self) -> &'static str {
        match self {
            Self::GitHub => "github",
            Self::GitLab => "gitlab",
        }
    }

    /// Its name, as people write it.
    pub const fn title(self) -> &'static str {
        match self {
            Self::GitHub => "GitHub",
            Self::GitLab => "GitLab",
        }
    }
}

impl std::str::FromStr for CodeHost {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::ALL.into_iter().find(|host| host.word() == text).ok_or(())
    }
}

/// Returns the name at a code host in `octocat`, `@octocat` or `https://github.com/octocat`.
pub fn account_name(text: &str) -> &str {
    let text = text.trim();
    let path =
        text.split_once("://").and_then(|(_, rest)| rest.split_once('/')).map(|(_, path)| path.trim_end_matches('/'));
    path.filter(|path| !path.is_empty() && !path.contains('/')).unwrap_or(text).trim_start_matches('@')
}

/// Returns the plain spelling of who started a job: an email address, `github:octocat`, or a name without its host.
pub(crate) fn starter_name(text: &str) -> String {
    let text = lower(super::typed::address(text).unwrap_or(text).trim());
    if let Some(user) = text.strip_suffix("@users.noreply.github.com") {
        return format!("github:{}", user.rsplit('+').next().unwrap_or(user));
    }
    let at_host = CodeHost::ALL.into_iter().find_map(|host| {
        let is_profile = text.starts_with(&format!("https://{}.com/", host.word()));
        let name = if is_profile { &text } else { text.strip_prefix(host.word())?.strip_prefix(':')? };
        Some(format!("{}:{}", host.word(), account_name(name)))
    });
    at_host.unwrap_or_else(|| text.trim_start_matches('@').to_owned())
}

impl Roster {
    /// The same with service accounts, and with the names of members at code hosts.
    #[must_use]
    pub fn with_pipelines(
        mut self,
        accounts: impl IntoIterator<Item = ServiceAccount>,
        names: impl IntoIterator<Item = (CodeHost, String, MemberId)>,
    ) -> Self {
        self.everyone.accounts = accounts.into_iter().map(|account| (account.id, account)).collect();
        self.everyone.code_hosts =
            names.into_iter().map(|(host, name, member)| ((host, lower(account_name(&name))), member)).collect();
        self
    }

    /// The same with the service accounts, names and duplicates of another roster, of which this one is a variant.
    #[must_use]
    pub fn with_pipelines_of(mut self, other: &Self) -> Self {
        self.everyone.accounts = other.everyone.accounts.clone();
        self.everyone.code_hosts = other.everyone.code_hosts.clone();
        self.everyone.duplicates = other.everyone.duplicates.clone();
        self
    }

    /// Every service account, active or not.
    pub fn service_accounts(&self) -> impl Iterator<Item = &ServiceAccount> {
        self.everyone.accounts.values()
    }

    /// The service account, active or not.
    pub fn service_account(&self, id: MemberId) -> Option<&ServiceAccount> {
        self.everyone.accounts.get(&id)
    }

    /// The member that a text names ([`Roster::find_member`]), or else the service account, by id or name.
    pub fn find_actor(&self, text: &str) -> Option<MemberId> {
        let account = || {
            let (text, id) = (text.trim(), text.trim().parse().ok());
            self.service_accounts().find(|account| Some(account.id) == id || names::same(&account.name, text))
        };
        self.find_member(text).map(|member| member.id).or_else(|| account().map(|account| account.id))
    }

    /// Whether it's an active member or an active service account: whether it can act at all.
    pub fn can_act(&self, id: MemberId) -> bool {
        self.active(id).is_some() || self.service_account(id).is_some_and(|account| account.active)
    }

    /// The name of a member at a code host.
    pub fn name_at(&self, host: CodeHost, member: MemberId) -> Option<&str> {
        let mut names = self.everyone.code_hosts.iter();
        names.find(|((at, _), id)| *at == host && **id == member).map(|((_, name), _)| name.as_str())
    }

    /// The member with a name at a code host, active or not.
    pub fn member_at(&self, host: CodeHost, name: &str) -> Option<&Member> {
        self.everyone.code_hosts.get(&(host, lower(account_name(name)))).and_then(|id| self.member(*id))
    }

    /// The active member whom a pipeline means: by email address, by id, or by a name at a code host, with the host before it
    /// (`github:octocat`) or without. Of several, separated by commas, the first that's known. It also reads `Name <address>`,
    /// `@octocat` and the link to a profile.
    pub fn who_started(&self, text: &str) -> Option<&Member> {
        text.split(',').find_map(|name| self.who_is(name.trim()).or_else(|| self.who_is(&starter_name(name))))
    }

    /// The same for one name, whatever it contains: what an ID token says is no list. None where the name belongs to
    /// different members at different hosts.
    pub fn who_is(&self, text: &str) -> Option<&Member> {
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
