//! The members and resources that filter selects offer.

use governance::policy::Scope;
use governance::wire::Ref;
use governance::wire::directory::{ClusterView, MemberView, ProjectView};
use service::page::Seek;
use service::{Caller, Error, System, directory, service_accounts};

use crate::components::requests::visible::visible;
use crate::kit::Choice;

/// An organization's members, service accounts and resources, as options for filters.
pub struct Choices {
    members: Vec<MemberView>,
    service_accounts: Vec<Ref>,
    projects: Vec<ProjectView>,
    clusters: Vec<ClusterView>,
}

impl Choices {
    /// Loads the options of the caller's organization.
    pub async fn load(system: &System, caller: &Caller) -> Result<Self, Error> {
        Ok(Self {
            members: directory::members::list(system, caller, None, &Seek::first()).await?.items,
            service_accounts: service_accounts::names(system, caller).await?,
            projects: directory::projects::list(system, caller).await?,
            clusters: directory::clusters::list(system, caller).await?,
        })
    }

    /// Returns the members as options whose values are IDs. `selected` is always among them.
    pub fn members(&self, chosen: &str) -> Vec<Choice> {
        with(chosen, self.people().collect())
    }

    /// Like [`Self::members`], followed by the service accounts.
    pub fn actors(&self, chosen: &str) -> Vec<Choice> {
        with(chosen, self.people().chain(self.service_accounts.iter().map(of_service_account)).collect())
    }

    fn people(&self) -> impl Iterator<Item = Choice> {
        self.members.iter().map(|member| Choice::new(member.id.to_string(), visible(&member.name).0))
    }

    /// Returns the resources as options in the format of [`ResourceFilter`]. `selected` is always among them.
    ///
    /// The values use IDs, as links from events do, so that renaming a slug doesn't break URLs.
    pub fn resources(&self, chosen: &str) -> Vec<Choice> {
        let project = |one: &ProjectView| {
            Choice::new(format!("project:{}", one.id), one.slug.clone()).group(t!(filters.projects))
        };
        let environments = |project: &ProjectView| {
            let slug = project.slug.clone();
            let choice = move |id: String, name: &str| {
                Choice::new(format!("environment:{id}"), format!("{slug} / {name}")).group(t!(filters.environments))
            };
            project.environments.iter().map(move |one| choice(one.id.to_string(), &one.name)).collect::<Vec<_>>()
        };
        let cluster = |one: &ClusterView| {
            Choice::new(format!("cluster:{}", one.id), one.slug.clone()).group(t!(filters.clusters))
        };
        let (projects, clusters) = (self.projects.iter().map(project), self.clusters.iter().map(cluster));
        with(chosen, projects.chain(self.projects.iter().flat_map(environments)).chain(clusters).collect())
    }
}

/// Returns the option for a service account, in the "Service accounts" group.
pub fn of_service_account(account: &Ref) -> Choice {
    Choice::new(account.id.to_string(), visible(&account.name).0).group(t!(filters.service_accounts))
}

/// Returns the label of the option with this value, or the value itself if there is no such option.
pub fn label_of(choices: &[Choice], value: &str) -> String {
    let known = choices.iter().find(|choice| choice.value == value);
    visible(known.map_or(value, |choice| &choice.label)).0
}

/// Adds `selected` to the options if it's missing, such as for a deleted item or one given by slug.
fn with(chosen: &str, mut choices: Vec<Choice>) -> Vec<Choice> {
    if !chosen.is_empty() && !choices.iter().any(|choice| choice.value == chosen) {
        let label = chosen.split_once(':').map_or(chosen, |(_, named)| named).to_owned();
        choices.push(Choice::new(chosen, label).group(t!(filters.others)));
    }
    choices
}

/// A resource in a URL, by name or ID, such as `project:api` or `environment:api/production`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resource {
    /// The resource's scope, which is never the organization.
    pub level: Scope,
    pub named: String,
}

impl Resource {
    /// Parses `level:name`. Returns `None` if the text doesn't have that format.
    pub fn read(text: &str) -> Option<Self> {
        let (level, named) = text.split_once(':')?;
        let level = level.parse().ok().filter(|level| *level != Scope::Organization)?;
        Some(Self { level, named: named.to_owned() }).filter(|resource| !resource.named.is_empty())
    }

    /// Returns the filter values for project, environment and cluster, in that order. At most one is set.
    pub fn places(chosen: Option<&Self>) -> [Option<String>; 3] {
        let at = |level| chosen.filter(|resource| resource.level == level).map(|resource| resource.named.clone());
        [Scope::Project, Scope::Environment, Scope::Cluster].map(at)
    }
}

impl std::fmt::Display for Resource {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.level, self.named)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn service_accounts_are_offered_after_the_people_where_they_can_act() {
        let member = MemberView {
            id: uuid::Uuid::from_u128(1),
            name: "Zoe".into(),
            email: "zoe@example.com".into(),
            active: true,
            teams: Vec::new(),
            org_roles: Vec::new(),
            joined_at: governance::Timestamp::default(),
            duplicate_of: None,
        };
        let service_accounts = vec![Ref::new(uuid::Uuid::from_u128(2), "Deployments")];
        let choices = Choices { members: vec![member], service_accounts, projects: Vec::new(), clusters: Vec::new() };
        let labels = |choices: Vec<Choice>| choices.into_iter().map(|choice| choice.label).collect::<Vec<_>>();
        assert_eq!(labels(choices.actors("")), ["Zoe", "Deployments"]);
        assert_eq!(labels(choices.members("")), ["Zoe"]);
    }

    #[test]
    fn a_resource_is_named_with_its_level() {
        for nothing in ["api", "project:", "organization:acme", "team:sre", ""] {
            assert_eq!(Resource::read(nothing), None, "{nothing}");
        }
        let environment = Resource::read("environment:api/production");
        assert_eq!(Resource::places(environment.as_ref()), [None, Some("api/production".into()), None]);
        assert_eq!(Resource::places(None), [None, None, None]);
    }
}
