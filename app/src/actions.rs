//! Names, groups and select options for the actions of the current organization.

use governance::organization::action::{Actions, Category, Definition};
use governance::support::letters::capital;
use governance::support::list::join_with_or;
use governance::{Action, Scope};
use leptos::prelude::*;

use crate::kit::Choice;

/// Returns the current organization's actions, which [`crate::page::load_in_frame`] puts into the context.
pub fn known() -> Actions {
    use_context::<Actions>().unwrap_or_default()
}

/// Returns an action's name for sentences and tables.
pub fn name(action: Action) -> String {
    known().short_name(action).into_owned()
}

/// Like [`name`], for the `action_name` of a view.
pub fn shorten(full_name: &str) -> String {
    let actions = known();
    let action = actions.all().find(|definition| definition.name == full_name).map(|definition| definition.action);
    action.map_or_else(|| full_name.to_owned(), name)
}

/// Returns select options for the actions that match `filter`, grouped by category and labelled with their risk.
pub fn choices(filter: impl Fn(&Definition) -> bool) -> Vec<Choice> {
    let choice = |definition: &Definition| {
        let label = t!(own_actions.choice, name = definition.name, risk = definition.risk.into_str());
        Choice::new(definition.action.key(), label).group(group_heading(definition))
    };
    known().all().filter(|definition| filter(definition)).map(choice).collect()
}

/// Returns the heading of the option group that the action belongs to.
pub fn group_heading(definition: &Definition) -> &'static str {
    match definition.category() {
        Category::Project => t!(own_actions.project_actions),
        Category::Cluster => t!(own_actions.cluster_actions),
        Category::Security => t!(own_actions.security_actions),
        Category::Custom => t!(own_actions.your_actions),
    }
}

/// Describes the kinds of target for a sentence: "an environment", "the organization, a project or an environment".
pub fn describe_targets(targets: &[Scope]) -> String {
    if *targets == [Scope::Cluster] {
        return t!(own_actions.a_cluster_or_its_environment).to_owned();
    }
    join_with_or(&Vec::from_iter(targets.iter().map(|target| describe_target_kind(*target))))
}

/// Lists the kinds of target for a table cell: "Environment", "Project, cluster", "Any".
pub fn targets_label(targets: &[Scope]) -> String {
    if *targets == [Scope::Cluster] {
        return t!(own_actions.cluster_or_its_environments).to_owned();
    }
    if targets.len() == Scope::ALL.len() {
        return t!(own_actions.any_target).to_owned();
    }
    let words: Vec<&str> = targets.iter().map(|target| target.into_str()).collect();
    capital(&words.join(", "))
}

fn describe_target_kind(target: Scope) -> &'static str {
    match target {
        Scope::Organization => t!(own_actions.the_organization),
        Scope::Project => t!(own_actions.a_project),
        Scope::Cluster => t!(own_actions.a_cluster),
        Scope::Environment => t!(own_actions.an_environment),
    }
}

/// Returns an example target of the narrowest kind in `targets`.
pub fn example_target(targets: &[Scope]) -> &'static str {
    match targets.last() {
        Some(Scope::Environment) => "api / production",
        Some(Scope::Cluster) => "eu-1",
        Some(Scope::Project) => "api",
        Some(Scope::Organization) | None => t!(own_actions.the_organization),
    }
}

pub fn settings_path(action: Action) -> String {
    format!("/settings/actions/{action}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn target_kinds_are_described_for_sentences_and_tables() {
        use Scope::{Cluster, Environment, Organization, Project};
        assert_eq!(describe_targets(&[Environment]), "an environment");
        assert_eq!(describe_targets(&[Cluster]), "a cluster, or an environment on one");
        assert_eq!(describe_targets(&[Project, Cluster]), "a project or a cluster");
        let all = [Organization, Project, Cluster, Environment];
        assert_eq!(describe_targets(&all), "the organization, a project, a cluster or an environment");
        let listed = [&all[..], &[Environment], &[Cluster], &[Project, Cluster]].map(targets_label);
        assert_eq!(listed, ["Any", "Environment", "Cluster or its environments", "Project, cluster"]);
        assert_eq!((example_target(&all), example_target(&[Organization])), ("api / production", "the organization"));
    }
}
