//! Shows the protection of one resource, action by action.

use super::begin_read;
use crate::policies::binding_view;
use crate::store::organization::facts;
use crate::store::organization::unused_targets;
use crate::store::requests::deployments;
use crate::{Caller, Error, System};
use governance::authoring::analysis::{Protection, ProtectionAnalysis, protected_actions};
use governance::organization::grants::Resource;
use governance::timing::start::EarliestStart;
use governance::wire::Ref;
use governance::wire::coverage::Deployment;
use governance::wire::policies::BindingView;
use governance::{Action, Facts, Mode, Place, Timestamp};

#[derive(Clone, Debug, PartialEq)]
pub struct PlaceCoverage {
    /// Each action that can be requested on the resource.
    pub actions: Vec<(Action, Protection)>,
    /// Present while deployments to an environment, or manifests for a cluster, are refused.
    pub frozen: Option<EarliestStart>,
    /// The time at which a schedule next refuses them, if none does now.
    pub next_freeze: Option<Timestamp>,
    pub last_deployed: Option<Deployment>,
    /// Whether the resource is private, and the caller sees only the requests that they have a part in.
    pub hides_requests: bool,
    /// Whether this is an environment or a cluster that never got a request.
    pub never_requested: bool,
    /// The bindings to the resource itself.
    pub bindings: Vec<PlaceBinding>,
    /// The policies of the resource's scope that aren't bound to it.
    pub unbound: Vec<Ref>,
    pub schedules: Vec<(Ref, Mode)>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct PlaceBinding {
    pub binding: BindingView,
    /// The policy in one sentence.
    pub description: String,
    /// Whether any request can match the policy through this binding.
    pub can_apply: bool,
}

#[operation]
pub async fn show(system: &System, caller: &Caller, place: Place) -> Result<PlaceCoverage, Error> {
    let (tx, mut facts) = begin_read(system, caller).await?;
    if !place.exists(&facts.resources) {
        return Err(Error::NotFound(place.scope().into_str()));
    }
    if let Place::Project(_) = place {
        facts = facts::add_deleted_for(&tx, caller.organization, Action::ProjectDelete, facts).await?;
    }
    let environment = Vec::from_iter(place.target(&facts.resources).environment);
    let last_deployed =
        deployments::latest(&tx, caller.reader(), &environment, system.now()).await?.into_values().next();
    let target = place.target(&facts.resources);
    let resource = target.project.map(Resource::from).or(target.cluster.map(Resource::from));
    let hides_requests =
        caller.reader().limit(&tx).await?.zip(resource).is_some_and(|(limit, one)| limit.hides_resource(one));
    let never_requested = !unused_targets::among(&tx, caller.reader(), &[target]).await?.is_empty();
    drop(tx);
    let now = system.now();
    system
        .analyses()
        .run(move || PlaceCoverage { last_deployed, hides_requests, never_requested, ..analyze(place, &facts, now) })
        .await
}

fn analyze(place: Place, facts: &Facts, now: Timestamp) -> PlaceCoverage {
    let (resources, mut analysis) = (&facts.resources, ProtectionAnalysis::new(facts, now));
    let target = place.target(resources);
    let valid =
        resources.actions().all().map(|own| own.action).filter(|action| resources.check(*action, &target).is_ok());
    let actions: Vec<_> = valid.map(|action| (action, analysis.protection(action, target))).collect();
    let main = actions.iter().find(|(action, _)| *action == Action::ReleaseDeploy);
    let main = main.or_else(|| actions.iter().find(|(action, _)| *action == Action::ManifestApply));
    let frozen = main.and_then(|(_, protection)| protection.frozen.clone());
    let next_freeze = main.filter(|_| frozen.is_none()).and_then(|(action, _)| analysis.next_freeze(*action, target));

    let (mut bindings, mut unbound) = (Vec::new(), Vec::new());
    for policy in facts.policies.for_display().into_iter().filter(|policy| policy.template.scope == place.scope()) {
        let template = &policy.template;
        match facts.policies.bindings_of(policy.id).find(|binding| binding.place == place) {
            Some(binding) => bindings.push(PlaceBinding {
                binding: binding_view(binding, &template.name, facts),
                description: template.sentence(&facts.roster, resources.actions(), facts.settings.timezone),
                can_apply: !protected_actions(template, &[place].into(), resources).is_empty(),
            }),
            None => unbound.push(Ref::new(policy.id.0, &template.name)),
        }
    }
    let schedules = resources.schedules().iter();
    let schedules = schedules
        .filter_map(|bound| Some((Ref::new(bound.id.0, &bound.schedule.name), bound.mode_at(&[target], resources)?)));
    PlaceCoverage {
        actions,
        frozen,
        next_freeze,
        last_deployed: None,
        hides_requests: false,
        never_requested: false,
        bindings,
        unbound,
        schedules: schedules.collect(),
    }
}
