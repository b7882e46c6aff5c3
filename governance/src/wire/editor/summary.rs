//! The parts of an unsaved policy, in the words of a saved policy's page.

use super::EditorData;
use crate::authoring::preview::DraftPreview;
use crate::gate::BindingPools;
use crate::organization::people::Roster;
use crate::organization::resources::{Resources, Scope};
use crate::policy::protects::every_action;
use crate::support::list::abridge;
use crate::support::names::sort_key;
use crate::{Place, Template};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SummarizedDraft {
    pub preview: DraftPreview,
    /// `None` while the draft has no preview.
    pub summary: Option<DraftSummary>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DraftSummary {
    pub actions: String,
    pub conditions: String,
    /// `None` if the draft isn't bound.
    pub bound_to: Option<String>,
    pub quorum: String,
    pub approvers: String,
    /// The stage, the ticket, the promotion and the cool-off.
    pub requirements: Vec<String>,
    pub reminders: Option<String>,
    /// Whether no request for one of the actions can meet the conditions.
    pub never_applies: bool,
    /// The bound places in which no target meets the conditions today.
    pub idle_places: Option<String>,
}

impl DraftSummary {
    /// `roster` includes the draft's new teams.
    pub(super) fn new(
        template: &Template,
        places: &BTreeSet<Place>,
        pools: &BindingPools,
        roster: &Roster,
        data: &EditorData,
    ) -> Self {
        let actions = if template.actions.is_empty() {
            every_action(&template.except_actions, &data.actions)
        } else {
            Vec::from_iter(template.actions.iter().map(|action| data.actions.short_name(*action))).join(", ")
        };

        let name = |place: &Place| match place {
            Place::Organization => t!(policy.whole_organization).to_owned(),
            _ => place.name(&data.resources),
        };
        let list = |places: Vec<&Place>| {
            let mut names = Vec::from_iter(places.into_iter().map(name));
            names.sort_by_cached_key(|name| sort_key(name));
            (!names.is_empty()).then(|| abridge(names.into_iter()))
        };

        Self {
            actions,
            conditions: template.conditions.sentence(data.zone),
            bound_to: list(places.iter().collect()),
            quorum: template.quorum.sentence(roster),
            approvers: pools.describe_approvers(template, roster),
            requirements: template.requirement_clauses(),
            reminders: template.reminders.as_ref().map(|reminders| reminders.sentence(roster)),
            never_applies: template.can_never_apply(&data.actions),
            idle_places: list(idle_places(template, places, &data.resources)),
        }
    }
}

fn idle_places<'a>(template: &Template, places: &'a BTreeSet<Place>, resources: &Resources) -> Vec<&'a Place> {
    // A binding to the organization also waits for targets that come later.
    let mut idle = Vec::from_iter(places.iter().filter(|place| **place != Place::Organization));
    if idle.is_empty() || !template.conditions.limits_targets() {
        return Vec::new();
    }
    let all = Scope::ALL.into_iter().flat_map(|scope| Place::all(scope, resources));
    let targets = all.map(|place| place.target(resources));
    let matching = targets.filter(|target| template.conditions.matches_target(target, resources));
    let active = BTreeSet::from_iter(matching.flat_map(|target| Vec::from_iter(Place::for_target(&target, resources))));
    idle.retain(|place| !active.contains(place));
    idle
}
