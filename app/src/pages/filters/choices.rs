//! The members and resources that filter selects offer.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use governance::policy::{Place, Scope};
use governance::reporting::target_history::TargetHistory;
use governance::support::names;
use governance::wire::Ref;
use governance::wire::directory::{ClusterView, MemberView, ProjectView};
use service::page::PageRequest;
use service::{Caller, Error, System, directory, service_accounts};
use uuid::Uuid;

use crate::components::requests::hidden_chars::reveal_hidden;
use crate::components::resources::cluster_label;
use crate::kit::Choice;
use crate::moment::Moment;

/// Deleted previews pile up. A link or a name still finds the older ones.
const MAX_DELETED_ENVIRONMENTS: usize = 100;

/// With more environments than this, a form doesn't list them all.
pub const MAX_LISTED_ENVIRONMENTS: usize = 200;

/// An organization's members, service accounts and resources, as options for filters.
pub struct FilterChoices {
    members: Vec<MemberView>,
    service_accounts: Vec<Ref>,
    projects: Vec<ProjectView>,
    clusters: Vec<ClusterView>,
    /// Each with its label, the last deleted first.
    deleted: Vec<(Place, String)>,
}

impl FilterChoices {
    /// Loads the options of the caller's organization.
    pub async fn load(system: &System, caller: &Caller) -> Result<Self, Error> {
        Ok(Self {
            members: directory::members::list(system, caller, &Default::default(), &PageRequest::first()).await?.items,
            service_accounts: service_accounts::names(system, caller).await?,
            projects: directory::projects::list(system, caller).await?,
            clusters: directory::clusters::list(system, caller).await?,
            deleted: Vec::new(),
        })
    }

    /// Adds the deleted targets. Those whose IDs are `selected` are always among them.
    pub fn with_deleted<'a>(
        mut self,
        history: &TargetHistory,
        selected: impl Iterator<Item = &'a str>,
        moment: Moment,
    ) -> Self {
        let selected = Vec::from_iter(selected.map(|text| text.parse().ok()));
        let mut deleted = Vec::from_iter(history.deleted());
        deleted.sort_by_key(|(_, deletion)| Reverse(*deletion));

        let mut environments = 0;
        for (place, deletion) in deleted {
            environments += usize::from(place.scope() == Scope::Environment);
            let is_too_old = place.scope() == Scope::Environment && environments > MAX_DELETED_ENVIRONMENTS;
            if !is_too_old || selected.contains(&place.id()) {
                let name = reveal_hidden(&history.name(place).unwrap_or_default()).0;
                let day = moment.local(deletion.at).format("%-d %b %Y");
                self.deleted.push((place, t!(filters.deleted_target, name, day)));
            }
        }
        self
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

    /// Returns the options for a project, an environment and a cluster, each with its `selected` one. The values are
    /// IDs, except for the names that select an environment in every project. Of very many environments, only those of
    /// the selected project are listed.
    pub fn targets(&self, [project, environment, cluster]: [&str; 3]) -> [Vec<Choice>; 3] {
        let names = environment_name_choices(&self.projects, &self.clusters);
        let names = names.into_iter().map(|name| name.group(t!(filters.in_every_project)));
        let unlisted = self.unlisted_environments(&[project, environment]);
        let listed = self.of_scope(Scope::Environment).into_iter().filter(|choice| !unlisted.contains(&choice.value));
        [
            with_selected(project, self.of_scope(Scope::Project)),
            with_selected(environment, names.chain(listed).collect()),
            with_selected(cluster, self.of_scope(Scope::Cluster)),
        ]
    }

    /// Returns the existing targets of a scope, and then the deleted ones. The values are IDs.
    fn of_scope(&self, scope: Scope) -> Vec<Choice> {
        let mut choices = Vec::new();
        let mut add =
            |id: Uuid, label: String, group: &str| choices.push(Choice::new(id.to_string(), label).group(group));
        match scope {
            Scope::Organization => {}
            Scope::Project => self.projects.iter().for_each(|one| add(one.id, one.slug.clone(), t!(filters.projects))),
            Scope::Cluster => {
                self.clusters.iter().for_each(|one| add(one.id, cluster_label(one), t!(filters.clusters)))
            }
            Scope::Environment => {
                for one in self.projects.iter().flat_map(|project| &project.environments) {
                    add(one.id, format!("{} / {}", one.project.name, one.name), t!(filters.environments));
                }
            }
        }
        let group = match scope {
            Scope::Project => t!(filters.deleted_projects),
            Scope::Cluster => t!(filters.deleted_clusters),
            _ => t!(filters.deleted_environments),
        };
        for (place, label) in self.deleted.iter().filter(|(place, _)| place.scope() == scope) {
            add(place.id().unwrap_or_default(), label.clone(), group);
        }
        choices
    }

    fn member_choices(&self) -> impl Iterator<Item = Choice> {
        self.members.iter().map(|member| Choice::new(member.id.to_string(), reveal_hidden(&member.name).0))
    }

    /// Returns the resources as options in the format of [`ResourceFilter`]. `selected` is always among them.
    ///
    /// The values use IDs, as links from events do, so that renaming a slug doesn't break URLs. Of very many
    /// environments, only those of the selected one's project are listed.
    pub fn resources(&self, selected: &str) -> Vec<Choice> {
        let resource = ResourceFilter::parse(selected).map(|resource| resource.name_or_id).unwrap_or_default();
        let unlisted = self.unlisted_environments(&[&resource]);
        let of_scope = |scope: Scope| {
            let choices = self.of_scope(scope).into_iter().filter(|choice| !unlisted.contains(&choice.value));
            choices.map(move |choice| Choice { value: format!("{scope}:{}", choice.value), ..choice })
        };
        with_selected(
            selected,
            [Scope::Project, Scope::Environment, Scope::Cluster].into_iter().flat_map(of_scope).collect(),
        )
    }

    /// `selected` has the IDs of the selected projects and environments.
    fn unlisted_environments(&self, selected: &[&str]) -> BTreeSet<String> {
        if self.projects.iter().map(|project| project.environments.len()).sum::<usize>() <= MAX_LISTED_ENVIRONMENTS {
            return BTreeSet::new();
        }
        let selected: Vec<Uuid> = selected.iter().filter_map(|id| id.parse().ok()).collect();
        let is_selected = |project: &&ProjectView| {
            selected.contains(&project.id) || project.environments.iter().any(|one| selected.contains(&one.id))
        };
        let others = self.projects.iter().filter(|project| !is_selected(project));
        others.flat_map(|project| &project.environments).map(|one| one.id.to_string()).collect()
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
        let choices = FilterChoices {
            members: vec![member],
            service_accounts,
            projects: Vec::new(),
            clusters: Vec::new(),
            deleted: Vec::new(),
        };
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
