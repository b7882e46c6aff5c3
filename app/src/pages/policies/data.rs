//! What several of these pages load.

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

/// The reader, who must be allowed to change policies.
pub(super) async fn manager() -> Result<Viewer, Refused> {
    let viewer = viewer().await?;
    if viewer.may(Permission::PoliciesManage) {
        Ok(viewer)
    } else {
        Err(service::Error::Forbidden(Permission::PoliciesManage).into())
    }
}

/// What the editor and its preview are drawn from.
pub(super) struct Studio {
    facts: StudioFacts,
    roster: Roster,
}

impl Studio {
    /// Reads it; for those who may change policies.
    pub(super) async fn load(system: &System, caller: &Caller) -> Result<Self, Refused> {
        let facts = service::policies::studio(system, caller).await?;
        Ok(Self { roster: facts.roster(), facts })
    }

    /// What the editor offers.
    pub(super) fn options(&self) -> Options {
        let facts = &self.facts;
        let (environments, zone) = (facts.environments.clone(), facts.zone.name().to_owned());
        let options = Options::of(&self.roster, environments, zone, facts.actions());
        Options { labels: facts.labels.clone(), ..options }
    }

    /// What the form says: as it came back, if it did, and otherwise as it starts.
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

    /// How a new policy starts: where it applies, and with the teams that it names and that don't exist yet.
    pub(super) fn start(&self, stored: &mut PolicyBody, creates_teams: bool) -> Start {
        let named = || AppliesTo::Named(production_names(self.facts.environments.iter().map(String::as_str)));
        let environments = &mut stored.conditions.environments;
        let applies_to = match stored.scope.as_str() {
            "" | "environment" => Some(named()),
            // An example for production: its condition is what the choice says.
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

/// Where a new policy can apply.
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

/// What the form would have done in the last 30 days, where it came back with its preview.
pub(super) async fn replay(id: Option<TemplateId>, form: &Filled) -> Option<Result<ReplayView, Refused>> {
    form.refused.as_ref().filter(|refused| refused.status == PREVIEWED)?;
    Some(replayed(id, PolicyForm::from(form).body_without_new_teams()).await)
}
