//! The fields for actions and targets, in the forms that start a session, add to one, or record one.

use governance::Action;
use governance::organization::action::Definition;
use governance::wire::directory::{ClusterView, ProjectView};
use leptos::prelude::*;
use service::{Caller, Error, System, directory};
use words::view;

use crate::actions;
use crate::components::picker::{PickerKind, ResourceField};
use crate::components::resources::cluster_label;
use crate::form::FormHandle;
use crate::kit::{Card, CheckboxGroup, Choice, ChoiceLayout, ChoiceSearch, Disclosure, RadioGroup};

/// The names of all fields of these forms, for the summary of errors.
pub(super) const LABELS: &[(&str, &str)] = &[
    ("reason", t!(break_glass_start.reason_label)),
    ("actions", t!(break_glass_start.actions_label)),
    ("scope", t!(break_glass_start.scope_field)),
    ("from", t!(break_glass_record.from_label)),
    ("until", t!(break_glass_record.until_label)),
    ("minutes", t!(break_glass_start.duration_field)),
    ("tokens", t!(break_glass_start.tokens_field)),
    ("understood", t!(break_glass_start.understood_field)),
    ("code", t!(break_glass_start.code_field)),
    ("passkey", t!(break_glass_start.passkey_field)),
];

pub(super) struct TargetChoices {
    projects: Vec<ProjectView>,
    clusters: Vec<ClusterView>,
}

impl TargetChoices {
    pub(super) async fn load(system: &System, caller: &Caller) -> Result<Self, Error> {
        let projects = directory::projects::list(system, caller).await?;
        Ok(Self { projects, clusters: directory::clusters::list(system, caller).await? })
    }
}

pub(super) fn grant_cards(
    form: FormHandle,
    TargetChoices { projects, clusters }: &TargetChoices,
    about_actions: &'static str,
    needs_action: bool,
) -> AnyView {
    let has_no_resources = projects.is_empty() && clusters.is_empty();
    let mut scope_choices = vec![Choice::new("organization", t!(break_glass_start.scope_organization))];
    if !has_no_resources {
        scope_choices.insert(0, Choice::new("resources", t!(break_glass_start.scope_resources)));
    }
    let scope = form.value("scope", if has_no_resources { "organization" } else { "resources" });
    let covered = action_choices();
    let resources = resource_fields(form, projects, clusters);
    view! {
        <Card title=t!(break_glass_start.where_title)>
            <div class="form">
                <RadioGroup
                    name="scope"
                    legend=t!(break_glass_start.scope_label)
                    choices=scope_choices
                    selected=scope
                    layout=ChoiceLayout::Inline
                    error=form.error("scope")
                />
                <div class="form start-resources">{resources}</div>
            </div>
        </Card>
        <Card title=t!(break_glass_start.what_title) description=about_actions>
            <ChoiceSearch label=t!(break_glass_start.search_actions) count=covered.len()>
                <CheckboxGroup
                    name="actions[]"
                    legend=t!(break_glass_start.actions_label)
                    choices=covered
                    selected=form.values("actions", &[])
                    layout=ChoiceLayout::Folded
                    required=needs_action
                    error=form.error("actions")
                />
            </ChoiceSearch>
        </Card>
    }
    .into_any()
}

/// Returns all actions that a session can cover, grouped by category.
fn action_choices() -> Vec<Choice> {
    let known = actions::known();
    let covered = known.all().filter(|definition| definition.action != Action::BreakGlassInitiate);
    let choice = |definition: &Definition| {
        Choice::new(definition.action.key(), definition.name.clone()).group(actions::group_heading(definition))
    };
    covered.map(choice).collect()
}

fn resource_fields(form: FormHandle, projects: &[ProjectView], clusters: &[ClusterView]) -> impl IntoView + use<> {
    let named = |name: String| Choice::new(name.clone(), name);
    let paths = |project: &ProjectView| {
        Vec::from_iter(project.environments.iter().map(|one| named(format!("{}/{}", project.slug, one.name))))
    };
    let environments: Vec<Choice> = projects.iter().flat_map(paths).collect();
    let projects: Vec<Choice> = projects.iter().map(|project| named(project.slug.clone())).collect();
    let clusters: Vec<Choice> = clusters.iter().map(|one| Choice::new(&one.slug, cluster_label(one))).collect();
    let field = move |name: &'static str, legend, kind, choices: Vec<Choice>| {
        let selected = form.values(name, &[]);
        (!choices.is_empty()).then(|| view! { <ResourceField form name legend kind choices selected /> })
    };
    // Environments come first, because they're the narrowest scope. Projects and clusters start collapsed.
    let folded = move |name: &'static str, legend: &'static str, kind, choices: Vec<Choice>| {
        let open = !form.values(name, &[]).is_empty() || !form.value(&format!("{name}.more"), "").is_empty();
        let summary = format!("{legend} ({})", choices.len());
        field(name, legend, kind, choices).map(|field| {
            view! { <Disclosure summary open chosen=t!(controls.chosen) class="choices-fold">{field}</Disclosure> }
        })
    };
    view! {
        {field("environments", t!(break_glass_start.environments_label), PickerKind::EnvironmentPaths, environments)}
        {folded("projects", t!(break_glass_start.projects_label), PickerKind::Projects, projects)}
        {folded("clusters", t!(break_glass_start.clusters_label), PickerKind::Clusters, clusters)}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn action_choices_exclude_starting_break_glass() {
        assert!(action_choices().iter().all(|choice| choice.value != "break_glass.initiate"));
        assert_eq!(action_choices().len(), Action::BUILT_IN.len() - 1);
    }
}
