//! Data loading that the policy pages share.

use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::preview::DraftPreview;
use governance::wire::replays::ReplayView;
use governance::wire::studio::EditorData;
use governance::{Permission, Scope};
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

    /// Returns the initial values of a new policy: the resource to bind it to, and the teams to create with it. Removes
    /// these teams from `stored`, and limits a policy for environments or projects to production.
    pub(super) fn initial_values(&self, stored: &mut PolicyBody, creates_teams: bool) -> NewPolicyDefaults {
        if matches!(stored.scope.as_str(), "" | "environment" | "project") {
            stored.conditions.environments = self.facts.production_names();
        }
        let applies_to = (stored.scope != Scope::Cluster.word()).then_some(AppliesTo::Organization);
        let mut new_teams = Vec::new();
        if creates_teams {
            let missing = |name: &String| self.facts.roster.find_team(name).is_none();
            new_teams.extend(stored.quorum.required_team_ids.extract_if(.., |name| missing(name)));
        }
        let applies_to = applies_to.map(|applies_to| applies_to.value()).unwrap_or_default();
        NewPolicyDefaults { applies_to, new_teams: new_teams.join(", "), can_create_teams: creates_teams }
    }
}

/// Returns the resources that a policy can be bound to. Single environments are only for a policy with that `scope`,
/// because the sentence's first choice names the environments of all others.
pub(super) async fn applies_to_choices(system: &System, caller: &Caller, scope: &str) -> Result<Vec<Choice>, AppError> {
    let choice = |place: AppliesTo, label: String| Choice::new(place.value(), label);
    let mut places = vec![choice(AppliesTo::Organization, t!(editor.place_organization).to_owned())];
    for project in directory::projects::list(system, caller).await? {
        places.push(choice(AppliesTo::Project(project.id.to_string()), project.slug).group(t!(editor.place_project)));
    }
    if scope == Scope::Environment.word() {
        for environment in directory::environments::list(system, caller).await? {
            let label = format!("{} / {}", environment.project.name, environment.name);
            let place = AppliesTo::Environment(environment.id.to_string());
            places.push(choice(place, label).group(t!(editor.place_environment)));
        }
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
