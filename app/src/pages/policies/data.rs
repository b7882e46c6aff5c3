//! Data loading that the policy pages share.

use governance::ids::TemplateId;
use governance::policy::PolicyBody;
use governance::policy::production::production_names;
use governance::preview::Draft;
use governance::wire::replays::ReplayView;
use governance::wire::studio::StudioFacts;
use governance::{Permission, Roster};
use service::{Caller, System, directory};

use crate::Refused;
use crate::components::policies::editor::{Options, Start};
use crate::form::Filled;
use crate::kit::Choice;
use crate::server_functions::policies::applies_to::AppliesTo;
use crate::server_functions::policies::form::PolicyForm;
use crate::server_functions::policies::preview::PREVIEWED;
use crate::server_functions::policies::replay::replayed;
use crate::session::{Viewer, viewer};

/// Returns the viewer if they have permission to manage policies.
pub(super) async fn manager() -> Result<Viewer, Refused> {
    let viewer = viewer().await?;
    if viewer.may(Permission::PoliciesManage) {
        Ok(viewer)
    } else {
        Err(service::Error::Forbidden(Permission::PoliciesManage).into())
    }
}

/// The organization data needed to render the policy editor and its preview.
pub(super) struct Studio {
    facts: StudioFacts,
    roster: Roster,
}

impl Studio {
    /// Loads the context. The caller needs permission to manage policies.
    pub(super) async fn load(system: &System, caller: &Caller) -> Result<Self, Refused> {
        let facts = service::policies::studio(system, caller).await?;
        Ok(Self { roster: facts.roster(), facts })
    }

    /// Returns the options for the editor's pickers.
    pub(super) fn options(&self) -> Options {
        let facts = &self.facts;
        let (environments, zone) = (facts.environments.clone(), facts.zone.name().to_owned());
        let options = Options::of(&self.roster, environments, zone, facts.actions());
        Options { labels: facts.labels.clone(), ..options }
    }

    /// Builds the draft from the submitted form if there is one, or else from `stored` and the initial values.
    pub(super) fn draft(&self, form: &Filled, stored: &PolicyBody, start: &Start) -> Draft {
        let (body, new_teams) = if form.refused.is_some() {
            let typed = PolicyForm::from(form);
            let new_teams = typed.new_team_names();
            (typed.body(), new_teams)
        } else {
            start.applied(stored)
        };
        Draft::of(&body, &self.facts.roster_with(&new_teams), &self.facts.actions(), self.facts.zone, self.facts.now)
    }

    /// Returns the initial values of a new policy: the place it applies to, and the teams to create with it. Removes
    /// from `stored` the environments and teams that these values replace.
    pub(super) fn start(&self, stored: &mut PolicyBody, creates_teams: bool) -> Start {
        let named = || AppliesTo::Named(production_names(self.facts.environments.iter().map(String::as_str)));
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
            let missing = |name: &String| self.roster.find_team(name).is_none();
            new_teams.extend(stored.quorum.required_team_ids.extract_if(.., |name| missing(name)));
        }
        let applies_to = applies_to.map(|applies_to| applies_to.value()).unwrap_or_default();
        Start { applies_to, new_teams: new_teams.join(", "), creates_teams }
    }
}

/// Returns the choices for the "applies to" picker.
pub(super) async fn places(system: &System, caller: &Caller, production: &[String]) -> Result<Vec<Choice>, Refused> {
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
        places.push(choice(AppliesTo::Cluster(cluster.id.to_string()), cluster.slug).group(t!(editor.place_cluster)));
    }
    Ok(places)
}

/// Replays the form's policy against the last 30 days of requests. Returns `None` unless the form was submitted for a
/// preview.
pub(super) async fn replay(id: Option<TemplateId>, form: &Filled) -> Option<Result<ReplayView, Refused>> {
    form.refused.as_ref().filter(|refused| refused.status == PREVIEWED)?;
    Some(replayed(id, PolicyForm::from(form).body_without_new_teams()).await)
}
