//! Data loading that the policy pages share.

use std::collections::{BTreeMap, BTreeSet};

use governance::ids::{ClusterId, EnvironmentId, ProjectId, TemplateId};
use governance::policy::{Mode, PolicyBody};
use governance::wire::editor::{Draft, EditorData};
use governance::wire::policies::BindingView;
use governance::wire::replays::ReplayView;
use governance::{Permission, Place, Scope};
use service::{Caller, System, directory};

use crate::AppError;
use crate::components::editor::EditorPreview;
use crate::components::policies::editor::{NewPolicyDefaults, PolicyEditorOptions};
use crate::components::resources::cluster_label;
use crate::form::FormState;
use crate::kit::Choice;
use crate::server_functions::policies::binding::place_value;
use crate::server_functions::policies::form::{PolicyForm, append_names};
use crate::server_functions::policies::preview::PREVIEW_STATUS;
use crate::server_functions::policies::replay::replay_draft;
use crate::session::{Viewer, viewer};

/// Returns the viewer if they have permission to manage policies.
pub(super) async fn require_policy_manager() -> Result<Viewer, AppError> {
    let viewer = viewer().await?;
    if viewer.can(Permission::PoliciesManage) {
        Ok(viewer)
    } else {
        Err(service::Error::Forbidden(Permission::PoliciesManage).into())
    }
}

/// The organization data needed to render the policy editor and its preview.
pub(super) struct EditorContext {
    facts: EditorData,
    schedules: Vec<Choice>,
}

impl EditorContext {
    /// Loads the context. The caller needs permission to manage policies.
    pub(super) async fn load(system: &System, caller: &Caller) -> Result<Self, AppError> {
        let facts = service::policies::editor_data(system, caller).await?;
        let names = service::schedules::list(system, caller).await?.into_iter().map(|view| view.schedule.name);
        Ok(Self { facts, schedules: names.map(|name| Choice::new(name.clone(), name)).collect() })
    }

    /// Returns the options for the editor's pickers.
    pub(super) fn options(&self) -> PolicyEditorOptions {
        let facts = &self.facts;
        let (environments, zone) = (facts.environments.clone(), facts.zone.name().to_owned());
        let options = PolicyEditorOptions::new(&facts.roster, environments, zone, facts.actions.clone());
        PolicyEditorOptions {
            labels: facts.labels.clone(),
            production: facts.production_names(),
            schedules: self.schedules.clone(),
            protects_policy_changes: facts.protects_policy_changes,
            ..options
        }
    }

    /// Previews the submitted form if there is one, or else `stored` and the initial values.
    pub(super) fn preview(
        &self,
        id: Option<TemplateId>,
        form: &FormState,
        stored: &PolicyBody,
        defaults: &NewPolicyDefaults,
    ) -> EditorPreview {
        if form.refused.is_some() {
            let form = PolicyForm::from(form);
            return EditorPreview::for_form(form.clone(), self.facts.summarize(&form.into_draft()));
        }

        let mut draft = Draft::new(stored.clone(), append_names(Vec::new(), &defaults.new_teams));
        draft.body.quorum.required_team_ids.extend(draft.new_teams.clone());
        draft.policy = id;
        if id.is_none() && stored.scope == Scope::Organization.into_str() {
            draft.place = Some(Place::Organization);
        }
        EditorPreview::new(&draft.body, Mode::Enforce, self.facts.summarize(&draft))
    }

    /// Prepares `stored` for a new policy, and returns the teams to create with it. A policy for environments or
    /// projects becomes one for production in the whole organization, so that it also covers later projects.
    pub(super) fn initial_values(&self, stored: &mut PolicyBody, creates_teams: bool) -> NewPolicyDefaults {
        if matches!(stored.scope.as_str(), "" | "environment" | "project") {
            stored.conditions.environments = self.facts.production_names();
            Scope::Organization.into_str().clone_into(&mut stored.scope);
        }
        let mut new_teams = Vec::new();
        if creates_teams {
            let missing = |name: &String| self.facts.roster.find_team(name).is_none();
            new_teams.extend(stored.quorum.required_team_ids.extract_if(.., |name| missing(name)));
        }
        NewPolicyDefaults { new_teams: new_teams.join(", "), can_create_teams: creates_teams }
    }
}

/// Returns the resources that a policy can be bound to, without those in `bindings`.
pub(super) async fn place_choices(
    system: &System,
    caller: &Caller,
    bindings: &[BindingView],
) -> Result<BTreeMap<Scope, Vec<Choice>>, AppError> {
    let mut places = vec![(Place::Organization, t!(editor.place_organization).to_owned())];
    for project in directory::projects::list(system, caller).await? {
        places.push((Place::Project(ProjectId(project.id)), project.slug));
    }
    for cluster in directory::clusters::list(system, caller).await? {
        places.push((Place::Cluster(ClusterId(cluster.id)), cluster_label(&cluster)));
    }
    for environment in directory::environments::list(system, caller).await? {
        let label = format!("{} / {}", environment.project.name, environment.name);
        places.push((Place::Environment(EnvironmentId(environment.id)), label));
    }

    let value = |binding: &BindingView| match &binding.resource {
        Some(resource) => resource.id.to_string(),
        None => place_value(Place::Organization),
    };
    let bound = BTreeSet::from_iter(bindings.iter().map(value));
    let mut choices = BTreeMap::<Scope, Vec<Choice>>::new();
    for (place, label) in places {
        let value = place_value(place);
        if !bound.contains(&value) {
            choices.entry(place.scope()).or_default().push(Choice::new(value, label));
        }
    }
    Ok(choices)
}

/// Replays the form's policy against the last 30 days of requests. Returns `None` unless the form was submitted for a
/// preview.
pub(super) async fn replay(id: Option<TemplateId>, form: &FormState) -> Option<Result<ReplayView, AppError>> {
    form.refused.as_ref().filter(|refused| refused.status == PREVIEW_STATUS)?;
    Some(replay_draft(id, PolicyForm::from(form).into_body_without_new_teams()).await)
}
