//! The access to a project or a cluster, as REST, the settings and policy tests write it.

use crate::ids::EnvironmentId;
use crate::organization::grants::{AccessMode, GrantLevel, Grantee, Resource, ResourceAccess, ResourceGrant};
use crate::organization::people::Roster;
use crate::organization::resources::Resources;
use crate::support::fields::FieldErrors;
use crate::support::names;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const MAX_GRANTS: usize = 200;

/// `GET` and `PUT /projects/{id}/access` and `/clusters/{id}/access`. An answer can be sent back as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AccessBody {
    pub mode: AccessMode,
    /// At most 200. They have no effect while `mode` is `open`.
    pub grants: Vec<GrantBody>,
}

/// A grant for either a team or a service account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GrantBody {
    /// A team's name or id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
    /// A service account's name or id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub service_account: Option<String>,
    pub level: GrantLevel,
    /// Limits requests in a project to these environments, by name or id. Leave it out for all, including later ones.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub environments: Option<Vec<String>>,
}

impl AccessBody {
    /// Leaves out the grants whose team or environments were all deleted, because they grant nothing.
    pub fn from_access(access: &ResourceAccess, roster: &Roster, resources: &Resources) -> Self {
        let grants = access.grants.iter().filter_map(|grant| GrantBody::from_grant(grant, roster, resources));
        let mut grants: Vec<GrantBody> = grants.collect();
        grants.sort_by_cached_key(|grant| (grant.team.is_none(), names::sort_key(grant.name())));
        Self { mode: access.mode, grants }
    }

    pub fn check(
        &self,
        resource: Resource,
        roster: &Roster,
        resources: &Resources,
    ) -> Result<ResourceAccess, FieldErrors> {
        if self.grants.len() > MAX_GRANTS {
            return Err(FieldErrors::one("grants", t!(grants.too_many, most = MAX_GRANTS)));
        }
        let (mut errors, mut grants) = (FieldErrors::default(), BTreeSet::<ResourceGrant>::new());
        for (index, body) in self.grants.iter().enumerate() {
            match body.check(resource, roster, resources) {
                Ok(grant) if grants.iter().any(|other| other.to == grant.to) => {
                    errors.add(format!("grants[{index}]"), t!(grants.granted_twice, name = body.name()));
                }
                Ok(grant) => _ = grants.insert(grant),
                Err((field, message)) => errors.add(format!("grants[{index}]{field}"), message),
            }
        }
        errors.or(ResourceAccess { mode: self.mode, grants })
    }

    /// Returns the sentence of the event that records a change.
    pub fn describe_change_to(&self, after: &Self) -> String {
        t!(grants.changed, before = self.describe(), after = after.describe())
    }

    pub(crate) fn describe(&self) -> String {
        let grantees = Vec::from_iter(self.grants.iter().map(GrantBody::describe)).join(", ");
        let or_no_one = if grantees.is_empty() { t!(grants.no_one) } else { &grantees };
        match self.mode {
            AccessMode::Open if grantees.is_empty() => t!(grants.open).to_owned(),
            AccessMode::Open => t!(grants.open_with_grants, grantees),
            AccessMode::Restricted => t!(grants.restricted, grantees = or_no_one),
            AccessMode::Private => t!(grants.private, grantees = or_no_one),
        }
    }
}

impl GrantBody {
    pub fn for_team(name: impl Into<String>) -> Self {
        Self { team: Some(name.into()), ..Self::default() }
    }

    pub fn for_service_account(name: impl Into<String>) -> Self {
        Self { service_account: Some(name.into()), ..Self::default() }
    }

    #[must_use]
    pub fn limited_to(self, environments: Vec<String>) -> Self {
        Self { environments: Some(environments), ..self }
    }

    #[must_use]
    pub fn read_only(self) -> Self {
        Self { level: GrantLevel::Read, ..self }
    }

    pub fn name(&self) -> &str {
        self.team.as_deref().or(self.service_account.as_deref()).unwrap_or_default()
    }

    /// Returns a phrase such as "team Contractors (in staging)".
    pub fn describe(&self) -> String {
        let name = self.name();
        let grantee = if self.team.is_some() { t!(grants.team, name) } else { t!(grants.service_account, name) };
        match &self.environments {
            Some(environments) => t!(grants.in_environments, grantee, environments = environments.join(", ")),
            None if self.level == GrantLevel::Read => t!(grants.read_only, grantee),
            None => grantee,
        }
    }

    /// Uses an id where the name alone wouldn't find the same thing again.
    fn from_grant(grant: &ResourceGrant, roster: &Roster, resources: &Resources) -> Option<Self> {
        let body = match grant.to {
            Grantee::Team(id) => {
                let name = &roster.team(id)?.name;
                Self::for_team(if roster.find_team(name).is_some() { name.clone() } else { id.to_string() })
            }
            Grantee::ServiceAccount(id) => Self::for_service_account(&roster.service_account(id)?.name),
        };
        let name = |id: &EnvironmentId| {
            let environment = resources.environment(*id)?;
            let is_unique = resources.find_environment(Some(environment.project), &environment.name).is_some();
            Some(if is_unique { environment.name.clone() } else { id.to_string() })
        };
        let environments = grant.environments.as_ref().map(|ids| Vec::from_iter(ids.iter().filter_map(name)));
        let grants_nothing = environments.as_ref().is_some_and(Vec::is_empty);
        (!grants_nothing).then_some(Self { level: grant.level, environments, ..body })
    }

    /// An error has the end of its field's path, and a message.
    fn check(
        &self,
        resource: Resource,
        roster: &Roster,
        resources: &Resources,
    ) -> Result<ResourceGrant, (&str, String)> {
        let to = match (&self.team, &self.service_account) {
            (Some(text), None) => {
                Grantee::Team(roster.find_team(text).ok_or_else(|| (".team", roster.team_lookup_error(text)))?.id)
            }
            (None, Some(text)) => {
                let id = text.trim().parse().ok();
                let account = roster.service_accounts().find(|one| Some(one.id) == id || names::same(&one.name, text));
                Grantee::ServiceAccount(
                    account.ok_or_else(|| (".serviceAccount", t!(grants.unknown_account, text)))?.id,
                )
            }
            _ => return Err(("", t!(grants.one_grantee).to_owned())),
        };
        let environments = match (&self.environments, resource) {
            (None, _) => Ok(None),
            (Some(_), Resource::Cluster(_)) => Err(t!(grants.environments_of_cluster).to_owned()),
            (Some(_), _) if self.level == GrantLevel::Read => Err(t!(grants.environments_of_reader).to_owned()),
            (Some(texts), _) if texts.is_empty() => Err(t!(grants.no_environments).to_owned()),
            (Some(texts), Resource::Project(project)) => {
                let find = |text: &String| match resources.find_environment(Some(project), text) {
                    Some(environment) => Ok(environment.id),
                    None => Err(resources.environment_lookup_error(Some(project), text)),
                };
                texts.iter().map(find).collect::<Result<_, _>>().map(Some)
            }
        };
        Ok(ResourceGrant { to, level: self.level, environments: environments.map_err(|text| (".environments", text))? })
    }
}
