//! The members and resources that filter selects offer.

use std::collections::BTreeMap;

use governance::policy::Scope;
use governance::support::names;
use governance::wire::Ref;
use governance::wire::directory::{ClusterView, MemberView, ProjectView};
use service::page::PageRequest;
use service::{Caller, Error, System, directory, service_accounts};

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::resources::cluster_label;
use crate::kit::Choice;

/// An organization's members, service accounts and resources, as options for filters.
pub struct FilterChoices {
    members: Vec<MemberView>,
    service_accounts: Vec<Ref>,
    projects: Vec<ProjectView>,
    clusters: Vec<ClusterView>,
}

impl FilterChoices {
    /// Loads the options of the caller's organization.
    pub async fn load(system: &System, caller: &Caller) -> Result<Self, Error> {
        Ok(Self {
            members: directory::members::list(system, caller, &Default::default(), &PageRequest::first()).await?.items,
            service_accounts: service_accounts::names(system, caller).await?,
            projects: directory::projects::list(system, caller).await?,
            clusters: directory::clusters::list(system, caller).await?,
        })
    }

    /// Returns the members as options whose values are IDs. `selected` is always among them.
    pub fn members(&self, selected: &str) -> Vec<Choice> {
        with_selected(selected, self.member_choices().collect())
    }

    /// Like [`Self::members`], followed by the service accounts.
    pub fn actors(&self, selected: &str) -> Vec<Choice> {
        with_selected(
            selected,
            self.member_choices().chain(self.service_accounts.iter().map(service_account_choice)).collect(),
        )
    }

    /// Returns the names of projects, of environments and of clusters as options, each with its `selected` one.
    pub fn target_names(&self, [project, environment, cluster]: [&str; 3]) -> [Vec<Choice>; 3] {
        let plain = |name: &String| Choice::new(name.clone(), name.clone());
        [
            with_selected(project, self.projects.iter().map(|one| plain(&one.slug)).collect()),
            with_selected(environment, environment_name_choices(&self.projects, &self.clusters)),
            with_selected(
                cluster,
                self.clusters.iter().map(|one| Choice::new(&one.slug, cluster_label(one))).collect(),
            ),
        ]
    }

    fn member_choices(&self) -> impl Iterator<Item = Choice> {
        self.members.iter().map(|member| Choice::new(member.id.to_string(), reveal_hidden(&member.name).0))
    }

    /// Returns the resources as options in the format of [`ResourceFilter`]. `selected` is always among them.
    ///
    /// The values use IDs, as links from events do, so that renaming a slug doesn't break URLs.
    pub fn resources(&self, selected: &str) -> Vec<Choice> {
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
            Choice::new(format!("cluster:{}", one.id), cluster_label(one)).group(t!(filters.clusters))
        };
        let (projects, clusters) = (self.projects.iter().map(project), self.clusters.iter().map(cluster));
        with_selected(selected, projects.chain(self.projects.iter().flat_map(environments)).chain(clusters).collect())
    }
}

/// Returns the names of environments and those that clusters count as, once each, however they're spelled.
pub fn environment_name_choices(projects: &[ProjectView], clusters: &[ClusterView]) -> Vec<Choice> {
    let own = projects.iter().flat_map(|project| &project.environments).map(|environment| &environment.name);
    let all = own.chain(clusters.iter().filter_map(|cluster| cluster.environment.as_ref()));
    let distinct: BTreeMap<String, String> = all.map(|name| (names::key(name), name.to_lowercase())).collect();
    distinct.into_values().map(|name| Choice::new(name.clone(), name)).collect()
}

/// Returns the option for a service account, in the "Service accounts" group.
pub fn service_account_choice(account: &Ref) -> Choice {
    Choice::new(account.id.to_string(), reveal_hidden(&account.name).0).group(t!(filters.service_accounts))
}

/// Returns the label of the option with this value, or the value itself if there is no such option.
pub fn choice_label(choices: &[Choice], value: &str) -> String {
    let known = choices.iter().find(|choice| choice.value == value);
    reveal_hidden(known.map_or(value, |choice| &choice.label)).0
}

/// Adds `selected` to the options if it's missing, such as for a deleted item or one given by slug.
fn with_selected(selected: &str, mut choices: Vec<Choice>) -> Vec<Choice> {
    if !selected.is_empty() && !choices.iter().any(|choice| choice.value == selected) {
        let label = selected.split_once(':').map_or(selected, |(_, named)| named).to_owned();
        choices.push(Choice::new(selected, label).group(t!(filters.others)));
    }
    choices
}

/// A resource in a URL, by name or ID, such as `project:api` or `environment:api/production`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResourceFilter {
    /// The resource's scope, which is never the organization.
    pub level: Scope,
    pub name_or_id: String,
}

impl ResourceFilter {
    /// Parses `level:name`. Returns `None` if the text doesn't have that format.
    pub fn parse(text: &str) -> Option<Self> {
        let (level, name_or_id) = text.split_once(':')?;
        let level = level.parse().ok().filter(|level| *level != Scope::Organization)?;
        Some(Self { level, name_or_id: name_or_id.to_owned() }).filter(|resource| !resource.name_or_id.is_empty())
    }

    /// Returns the filter values for project, environment and cluster, in that order. At most one is set.
    pub fn split_by_level(selected: Option<&Self>) -> [Option<String>; 3] {
        let at =
            |level| selected.filter(|resource| resource.level == level).map(|resource| resource.name_or_id.clone());
        [Scope::Project, Scope::Environment, Scope::Cluster].map(at)
    }
}

impl std::fmt::Display for ResourceFilter {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}:{}", self.level, self.name_or_id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn service_accounts_are_only_offered_as_actors_after_members() {
        let member = MemberView {
            id: uuid::Uuid::from_u128(1),
            name: "Zoe".into(),
            email: "zoe@example.com".into(),
            active: true,
            teams: Vec::new(),
            org_roles: Vec::new(),
            joined_at: governance::Timestamp::default(),
            duplicate_of: None,
            counts_as: None,
        };
        let service_accounts = vec![Ref::new(uuid::Uuid::from_u128(2), "Deployments")];
        let choices =
            FilterChoices { members: vec![member], service_accounts, projects: Vec::new(), clusters: Vec::new() };
        let labels = |choices: Vec<Choice>| choices.into_iter().map(|choice| choice.label).collect::<Vec<_>>();
        assert_eq!(labels(choices.actors("")), ["Zoe", "Deployments"]);
        assert_eq!(labels(choices.members("")), ["Zoe"]);
    }

    #[test]
    fn resource_filter_requires_a_level_and_a_name() {
        for invalid in ["api", "project:", "organization:acme", "team:sre", ""] {
            assert_eq!(ResourceFilter::parse(invalid), None, "{invalid}");
        }
        let environment = ResourceFilter::parse("environment:api/production");
        assert_eq!(ResourceFilter::split_by_level(environment.as_ref()), [None, Some("api/production".into()), None]);
        assert_eq!(ResourceFilter::split_by_level(None), [None, None, None]);
    }
}
