//! Data loading that the policy pages share.

use governance::Permission;
use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::preview::DraftPreview;
use governance::wire::replays::ReplayView;
use governance::wire::studio::EditorData;
use service::{Caller, System, directory};

use crate::AppError;
use crate::components::policies::editor::{NewPolicyDefaults, PolicyEditorOptions};
use crate::components::resources::cluster_label;
use crate::form::FormState;
use crate::kit::Choice;
use crate::server_functions::policies::applies_to::AppliesTo;
use crate::server_functions::policies::form::PolicyForm;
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
            ..options
        }
    }

    /// Builds the draft from the submitted form if there is one, or else from `stored` and the initial values.
    pub(super) fn draft(
        &self,
        id: Option<TemplateId>,
        form: &FormState,
        stored: &PolicyBody,
        start: &NewPolicyDefaults,
    ) -> DraftPreview {
        let mut draft =
            if form.refused.is_some() { PolicyForm::from(form).into_draft() } else { start.apply_to(stored) };
        draft.policy = id;
        self.facts.preview_draft(&draft)
    }

    /// Returns the initial values of a new policy: the targets to bind it to, and the teams to create with it. Removes
    /// from `stored` the environments and teams that these values replace.
    pub(super) fn initial_values(&self, stored: &mut PolicyBody, creates_teams: bool) -> NewPolicyDefaults {
        let named = || AppliesTo::Named(self.facts.production_names());
        let environments = &mut stored.conditions.environments;
        let applies_to = match stored.scope.as_str() {
            "" | "environment" => Some(named()),
            // In a preset for production, the "applies to" choice replaces the environment condition.
            "project" if !environments.is_empty() => {
                environments.clear();
                Some(named())
            }
            "organization" => Some(AppliesTo::Organization),
            _ => None,
        };
        let mut new_teams = Vec::new();
        if creates_teams {
            let missing = |name: &String| self.facts.roster.find_team(name).is_none();
            new_teams.extend(stored.quorum.required_team_ids.extract_if(.., |name| missing(name)));
        }
        let applies_to = applies_to.map(|applies_to| applies_to.value()).unwrap_or_default();
        NewPolicyDefaults { applies_to, new_teams: new_teams.join(", "), can_create_teams: creates_teams }
    }
}

/// Returns the choices for the "applies to" picker.
pub(super) async fn applies_to_choices(
    system: &System,
    caller: &Caller,
    production: &[String],
) -> Result<Vec<Choice>, AppError> {
    let choice = |place: AppliesTo, label: String| Choice::new(place.value(), label);
    let mut places = vec![
        choice(AppliesTo::Named(production.to_vec()), t!(editor.place_production).to_owned()),
        choice(AppliesTo::Organization, t!(editor.place_organization).to_owned()),
    ];
    for project in directory::projects::list(system, caller).await? {
        places.push(choice(AppliesTo::Project(project.id.to_string()), project.slug).group(t!(editor.place_project)));
    }
    for environment in directory::environments::list(system, caller).await? {
        let label = format!("{} / {}", environment.project.name, environment.name);
        places.push(
            choice(AppliesTo::Environment(environment.id.to_string()), label).group(t!(editor.place_environment)),
        );
    }
    for cluster in directory::clusters::list(system, caller).await? {
        places.push(
            choice(AppliesTo::Cluster(cluster.id.to_string()), cluster_label(&cluster)).group(t!(editor.place_cluster)),
        );
    }
    Ok(places)
}

/// Replays the form's policy against the last 30 days of requests. Returns `None` unless the form was submitted for a
/// preview.
pub(super) async fn replay(id: Option<TemplateId>, form: &FormState) -> Option<Result<ReplayView, AppError>> {
    form.refused.as_ref().filter(|refused| refused.status == PREVIEW_STATUS)?;
    Some(replay_draft(id, PolicyForm::from(form).into_body_without_new_teams()).await)
}

/// Returns the names of the organization's production environments.
pub async fn load_production_names(system: &System, caller: &Caller) -> Result<Vec<String>, AppError> {
    Ok(directory::production::names(system, caller).await?)
}
