//! The approvers of a target, and those of all targets that a policy is bound to.
//!
//! The policy editor, plans and the checklist use `BindingPools`, because they judge a policy before any request
//! exists.

use super::{access_scope, current_access_scope};
use crate::evaluation::{ApproverPool, FeasibilityOutlook, outlook};
use crate::facts::Facts;
use crate::ids::MemberId;
use crate::organization::action::Action;
use crate::organization::grants::Insiders;
use crate::organization::people::Roster;
use crate::organization::resources::{Place, Resources, Scope, Target};
use crate::policy::{Policy, Template};
use crate::support::letters::capital;
use crate::support::list::abridge;
use std::collections::{BTreeMap, BTreeSet};

/// Further sentences about missing approvers are left out.
const MAX_SENTENCES: usize = 10;

impl ApproverPool {
    /// Returns the pool of a request that would be opened now.
    pub fn for_targets(action: Action, targets: &[Target], facts: &Facts) -> Self {
        Self::for_scope(&current_access_scope(action, targets, &facts.resources), &facts.roster)
    }
}

/// One pool for each group of people who approve a policy's requests somewhere.
#[derive(Clone, Debug)]
pub struct BindingPools {
    pub(crate) groups: Vec<PoolGroup>,
}

#[derive(Clone, Debug)]
pub(crate) struct PoolGroup {
    pub pool: ApproverPool,
    /// The names of the projects and clusters that have this pool. Empty if the place makes no difference.
    pub places: BTreeSet<String>,
}

impl BindingPools {
    /// A policy that covers no target yet has the pool of the organization.
    pub fn new(policy: &Policy, facts: &Facts) -> Self {
        let places = facts.policies.bindings_of(policy.id).map(|binding| binding.place).collect();
        Self::at_places(&policy.template, &places, &facts.roster, &facts.resources)
    }

    pub(crate) fn at_places(
        template: &Template,
        places: &BTreeSet<Place>,
        roster: &Roster,
        resources: &Resources,
    ) -> Self {
        if places.is_empty() || !depends_on_place(template, roster) {
            return Self::for_organization(roster);
        }
        let is_covered = |target: &Target| {
            Place::for_target(target, resources).any(|place| places.contains(&place))
                && template.conditions.matches_target(target, resources)
        };
        let wider = if places.contains(&Place::Organization) {
            let scopes = [Scope::Organization, Scope::Project, Scope::Cluster];
            scopes.into_iter().flat_map(|scope| Place::all(scope, resources)).collect()
        } else {
            Vec::from_iter(places.iter().copied().filter(|place| place.scope() != Scope::Environment))
        };
        let environments = Place::environments_in(places, resources).map(|one| Place::Environment(one.id));
        let all = wider.into_iter().filter(|place| place.exists(resources)).chain(environments);
        let found =
            Self::at_targets(template, all.map(|place| place.target(resources)).filter(is_covered), roster, resources);
        if found.groups.is_empty() { Self::for_organization(roster) } else { found }
    }

    /// Returns the pools of these targets, whatever the policy's bindings and conditions are.
    pub fn at_targets(
        template: &Template,
        targets: impl IntoIterator<Item = Target>,
        roster: &Roster,
        resources: &Resources,
    ) -> Self {
        let protected = Vec::from_iter(resources.actions().all().filter(|one| template.protects(one.action)));
        let mut groups = BTreeMap::<Insiders, BTreeSet<String>>::new();
        for target in targets {
            if !depends_on_place(template, roster) {
                return Self::for_organization(roster);
            }
            let valid = protected.iter().filter(|one| resources.check(one.action, &target).is_ok());
            let scopes = valid.map(|definition| access_scope(definition, &[target], resources.cluster_of(&target)));
            for scope in BTreeSet::from_iter(scopes) {
                let place = scope.resources().next().map_or(Place::Organization, Place::from);
                groups.entry(roster.insiders_of(&scope)).or_default().insert(place.name(resources));
            }
        }
        let group = |(insiders, places)| PoolGroup { pool: ApproverPool::for_insiders(insiders, roster), places };
        Self { groups: groups.into_iter().map(group).collect() }
    }

    pub(crate) fn for_organization(roster: &Roster) -> Self {
        Self { groups: vec![PoolGroup { pool: ApproverPool::for_organization(roster), places: BTreeSet::new() }] }
    }

    pub fn pools(&self) -> impl Iterator<Item = &ApproverPool> {
        self.groups.iter().map(|group| &group.pool)
    }

    /// Returns the pool, if the same people approve everywhere.
    pub(crate) fn only(&self) -> Option<&ApproverPool> {
        let [only] = self.groups.as_slice() else { return None };
        Some(&only.pool)
    }

    /// Counts the people who can approve somewhere.
    pub fn count_eligible(&self, policy: &Policy) -> usize {
        let members = self.pools().flat_map(|pool| pool.eligible(policy)).map(|(member, _)| member.id);
        BTreeSet::<MemberId>::from_iter(members).len()
    }

    /// Names the approvers, if restricted access chooses them: "Payments", "the project's team".
    pub fn describe_teams(&self, template: &Template) -> Option<String> {
        let restricted = self.pools().filter(|pool| pool.roster().is_narrowed()).count();
        if restricted == 0 {
            return None;
        }
        if restricted < self.groups.len() {
            return Some(t!(grants.project_team_if_any).to_owned());
        }
        let named = self.only().and_then(|pool| template.describe_approvers(pool.roster()));
        Some(named.unwrap_or_else(|| t!(grants.project_team).to_owned()))
    }

    /// Says who can approve: "Everyone who can review requests", "SRE, Ana", "The project's team".
    pub fn describe_approvers(&self, template: &Template, roster: &Roster) -> String {
        if let Some(teams) = self.describe_teams(template) {
            return capital(&teams);
        }
        let Some(named) = &template.approvers else { return t!(policy.approvers_everyone).to_owned() };

        let teams = named.teams.iter().map(|id| roster.team_name(*id).to_owned());
        let roles = named.org_roles.iter().map(|id| t!(policy.approvers_role, role = roster.role_name(*id)));
        let users = named.users.iter().map(|id| roster.member_name(*id).to_owned());
        let names: Vec<String> = teams.chain(roles).chain(users).collect();
        if names.is_empty() { t!(policy.approvers_only_required).to_owned() } else { names.join(", ") }
    }

    /// Says where approvers are missing: "needs 1 more approver in billing".
    pub fn outlook(&self, policy: &Policy) -> FeasibilityOutlook {
        if let Some(pool) = self.only().filter(|pool| !pool.roster().is_narrowed()) {
            return outlook(policy, pool.roster());
        }
        let mut infeasible = PlacesBySentence::new();
        let mut in_vain = PlacesBySentence::new();
        for PoolGroup { pool, places } in &self.groups {
            let found = outlook(policy, pool.roster());
            for sentence in found.infeasible {
                infeasible.entry(sentence).or_default().extend(places);
            }
            for sentence in found.in_vain {
                in_vain.entry(sentence).or_default().extend(places);
            }
        }
        FeasibilityOutlook { infeasible: name_places(infeasible), in_vain: name_places(in_vain) }
    }
}

fn depends_on_place(template: &Template, roster: &Roster) -> bool {
    roster.has_restrictions() && template.approvers.is_none()
}

type PlacesBySentence<'a> = BTreeMap<String, BTreeSet<&'a String>>;

fn name_places(found: PlacesBySentence<'_>) -> Vec<String> {
    let first = found.into_iter().take(MAX_SENTENCES);
    first.map(|(text, places)| t!(grants.in_places, text, places = abridge(places.into_iter().cloned()))).collect()
}
