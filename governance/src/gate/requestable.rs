//! Finds what a member can request, so that a form offers nothing that would be refused for lack of a right.

use super::{MissingGrant, Origin};
use crate::Timestamp;
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::actor::Actor;
use crate::organization::people::Permission;
use crate::organization::resources::{Place, Scope};
use std::collections::BTreeSet;

/// The actions and targets that a member can request in person.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Requestable {
    actions: BTreeSet<Action>,
    /// The restricted targets at which they can request nothing.
    closed: BTreeSet<Place>,
}

impl Requestable {
    pub fn for_member(member: MemberId, facts: &Facts, now: Timestamp) -> Self {
        let Facts { roster, resources, sessions, .. } = facts;
        let session = sessions.for_holder(member, now);
        let is_permitted = |action: Action| {
            let is_in_session = session.is_some_and(|session| session.grant.actions.contains(&action));
            let supplied = if is_in_session { action.permission_supplied_by_session() } else { None };
            let has = |needed: &Permission| supplied == Some(*needed) || roster.has_permission(member, *needed);
            action.required_permissions().iter().all(has)
        };
        let definitions =
            Vec::from_iter(resources.actions().all().filter(|definition| is_permitted(definition.action)));
        let actions = definitions.iter().map(|definition| definition.action).collect();
        if !roster.has_restrictions() {
            return Self { actions, closed: BTreeSet::new() };
        }

        let actor = Actor::member(member);
        let is_open = |place: &Place, action: Action| {
            let targets = [place.target(resources)];
            let has_right = roster.can_request(member, action)
                && MissingGrant::find(Origin::Caller, &actor, action, &targets, facts).is_none();
            has_right || sessions.covering(&actor, action, &targets, resources, roster, now).is_some()
        };
        let mut closed = BTreeSet::new();
        for scope in [Scope::Project, Scope::Environment, Scope::Cluster] {
            let suitable = definitions.iter().filter(|definition| definition.targets.contains(&scope));
            let is_closed = |place: &Place| !suitable.clone().any(|definition| is_open(place, definition.action));
            closed.extend(Place::all(scope, resources).into_iter().filter(is_closed));
        }
        Self { actions, closed }
    }

    pub fn has_action(&self, action: Action) -> bool {
        self.actions.contains(&action)
    }

    pub fn has_target(&self, place: Place) -> bool {
        !self.closed.contains(&place)
    }
}
