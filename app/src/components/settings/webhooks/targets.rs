//! The fields that limit a webhook to projects and clusters.

use governance::ids::ProjectId;
use leptos::prelude::*;
use messages::outgoing::TargetNames;
use service::directory::{clusters, projects};
use service::{Caller, System};
use words::view;

use crate::AppError;
use crate::components::picker::{PickerKind, ResourceField};
use crate::form::FormHandle;
use crate::kit::{Choice, Disclosure};

/// A webhook's projects and clusters, and the slugs of all.
#[derive(Clone, Debug, Default)]
pub struct TargetChoices {
    pub stored: TargetNames,
    projects: Vec<String>,
    clusters: Vec<String>,
}

impl TargetChoices {
    pub async fn load(system: &System, caller: &Caller, stored: TargetNames) -> Result<Self, AppError> {
        let projects = projects::list(system, caller).await?.into_iter().map(|project| project.slug).collect();
        let clusters = clusters::list(system, caller).await?.into_iter().map(|cluster| cluster.slug).collect();
        Ok(Self { stored, projects, clusters })
    }
}

#[component]
pub(super) fn TargetFields(form: FormHandle, choices: TargetChoices) -> impl IntoView {
    let TargetChoices { stored, projects, clusters } = choices;
    let mut open = false;
    let mut field = |name: &'static str, legend, kind, all: Vec<String>, stored: &[String]| {
        // A deleted resource stays chosen, or saving could turn a team's channel into everyone's.
        let deleted = stored.iter().filter(|name| !all.contains(name) && name.parse::<ProjectId>().is_ok());
        let deleted = deleted.map(|id| Choice::new(id.clone(), t!(webhooks.deleted_target)));
        let choices = Vec::from_iter(all.iter().map(|slug| Choice::new(slug.clone(), slug.clone())).chain(deleted));
        let selected = form.values(name, stored);
        open |= !selected.is_empty() || !form.value(&format!("{name}.more"), "").is_empty();
        (!choices.is_empty()).then(|| view! { <ResourceField form name legend kind choices selected /> })
    };
    let projects = field("projects", t!(settings.projects), PickerKind::Projects, projects, &stored.projects);
    let clusters = field("clusters", t!(settings.clusters), PickerKind::Clusters, clusters, &stored.clusters);
    (projects.is_some() || clusters.is_some()).then(|| {
        view! {
            <Disclosure summary=t!(webhooks.limit_targets) open>
                <div class="form">
                    <p class="field-hint">{t!(webhooks.limit_targets_hint)}</p>
                    {projects}
                    {clusters}
                </div>
            </Disclosure>
        }
    })
}
