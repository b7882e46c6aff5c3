//! The people, policies, delegations and break-glass sessions at the current event, according to the log alone.

use super::places::{Attributes, Places};
use super::removals::Removals;
use super::setup::Setup;
use crate::Timestamp;
use crate::audit::SealedEntry;
use crate::event::{DelegationRef, EventDetail};
use crate::ids::{BreakGlassSessionId, MemberId, OrgRoleId, TeamId, TemplateId};
use crate::organization::action::Action;
use crate::organization::grants::{AccessByResource, AccessScope, Resource, ResourceAccess};
use crate::organization::people::{Member, OrgRole, Permission, Roster, Team};
use crate::policy::{Approval, Binding, Mode, Place, Policy, Template};
use crate::reporting::evidence::{
    CHANGE_KINDS, Evidence, FIELD, GivenRight, ROLLING_UPGRADE_DURATION, Right, StateChange, memberships,
    parse_definition,
};
use crate::reporting::target_history::TargetHistory;
use std::collections::{BTreeMap, BTreeSet};

pub(super) type PolicyVersion = (TemplateId, u32);

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    /// The time of the baseline, before which the log holds no evidence.
    pub since: Option<Timestamp>,
    /// The latest time of any event, so that a backdated one gains nothing.
    now: Timestamp,
    /// Whether the log has events from before the baseline.
    pub has_older_events: bool,
    /// Whether an older process has changed people or policies since the newest baseline.
    pub is_stale: bool,
    pub members: BTreeMap<MemberId, Member>,
    duplicates: BTreeMap<MemberId, MemberId>,
    teams: BTreeMap<TeamId, Team>,
    roles: BTreeMap<OrgRoleId, OrgRole>,
    access: AccessByResource,
    pub policies: BTreeMap<PolicyVersion, Policy>,
    /// The places of each policy's enforced bindings.
    enforced: BTreeMap<TemplateId, BTreeSet<Place>>,
    /// The requirements of each version in words, with the names that teams and roles had when it was saved.
    requirements: BTreeMap<PolicyVersion, String>,
    pub places: Places,
    pub targets: TargetHistory,
    /// The rights that members gave since the first enforced binding, in order.
    pub rights: Vec<GivenRight>,
    /// The name of each right's team or role at that time.
    pub right_groups: Vec<String>,
    pub removals: Removals,
    /// The positions of the rights that are reported only if they're taken back: those of the setup, and the teams and
    /// roles that come with an invitation.
    pub quiet_rights: BTreeSet<usize>,
    setup: Setup,
    delegations: Vec<DelegationRef>,
    pub sessions: BTreeMap<BreakGlassSessionId, Session>,
    has_enforced: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Session {
    pub holder: Option<MemberId>,
    pub actions: BTreeSet<Action>,
    /// `None` once the session has ended.
    pub until: Option<Timestamp>,
    pub reason: String,
    /// The sequence number of its start.
    pub event: u64,
    /// Its targets in words, with what was added later.
    pub scope: String,
    pub reviewer: Option<MemberId>,
    pub justified: Option<bool>,
    pub reviewed_at: Option<Timestamp>,
    pub started_at: Timestamp,
    /// When its review became overdue.
    pub overdue_at: Option<Timestamp>,
}

impl Session {
    pub const fn was_overdue(&self) -> bool {
        self.overdue_at.is_some()
    }

    pub fn is_justified_in_time(&self) -> bool {
        self.justified == Some(true) && !self.was_overdue()
    }
}

impl History {
    pub fn apply(&mut self, change: StateChange, at: Timestamp) {
        match change {
            StateChange::Baseline => {
                self.since.get_or_insert(at);
                self.is_stale = false;
                (self.members, self.duplicates, self.teams, self.roles, self.enforced) = Default::default();
                self.access.clear();
            }
            StateChange::Member { id, name, active } => {
                let member = self.member(id);
                (member.name, member.active) = (name, active);
            }
            StateChange::Duplicate { member, of: Some(of) } => _ = self.duplicates.insert(member, of),
            StateChange::Duplicate { member, of: None } => _ = self.duplicates.remove(&member),
            StateChange::Team { id, name } => _ = self.teams.insert(id, Team { id, name }),
            StateChange::TeamDeleted { id } => {
                self.members.values_mut().for_each(|member| _ = member.teams.remove(&id))
            }
            StateChange::TeamJoined { member, team } => _ = self.member(member).teams.insert(team),
            StateChange::TeamLeft { member, team } => _ = self.member(member).teams.remove(&team),
            StateChange::Role { id, name, permissions } => {
                self.roles.insert(id, OrgRole { id, name, permissions, built_in: false });
            }
            StateChange::RoleDeleted { id } => {
                self.members.values_mut().for_each(|member| _ = member.roles.remove(&id))
            }
            StateChange::RoleGranted { member, role } => _ = self.member(member).roles.insert(role),
            StateChange::RoleRevoked { member, role } => _ = self.member(member).roles.remove(&role),
            StateChange::Policy { id, version, definition } => {
                // A version never changes, so its first definition counts.
                if let Some(template) = parse_definition(&definition)
                    && !self.policies.contains_key(&(id, version))
                {
                    self.requirements
                        .insert((id, version), self.describe_requirements(&template, &AccessScope::default()));
                    self.policies.insert((id, version), Policy { id, version, template });
                }
            }
            StateChange::Access { resource, access } => _ = self.access.insert(resource, access),
            StateChange::Binding(Binding { policy, place, mode: Mode::Enforce, .. }) => {
                self.enforced.entry(policy).or_default().insert(place);
                self.has_enforced = true;
            }
            StateChange::Binding(binding) | StateChange::BindingRemoved(binding) => {
                self.enforced.entry(binding.policy).or_default().remove(&binding.place);
            }
            StateChange::Attributes { place, environment_name, counts_as, labels } => {
                self.places.set_attributes(place, Attributes { environment_name, counts_as, labels });
            }
            StateChange::PolicyArchived { .. } | StateChange::Unknown => {}
        }
    }

    /// Says what a policy requires of a request. With a `scope`, restricted access chooses the approvers that it
    /// doesn't name.
    pub fn requirements_of(&self, version: PolicyVersion, scope: Option<&AccessScope>) -> Option<String> {
        let template = &self.policies.get(&version)?.template;
        match scope {
            Some(scope) if template.approvers.is_none() => Some(self.describe_requirements(template, scope)),
            _ => self.requirements.get(&version).cloned(),
        }
    }

    /// Says what a policy requires: "Releases: 2 approvals from SRE or Ana, with a ticket".
    fn describe_requirements(&self, template: &Template, scope: &AccessScope) -> String {
        let named = template.named_users().filter_map(|id| self.members.get(id)).cloned();
        let granted = scope.restricted(&self.access).flat_map(|(_, environment, access)| access.teams(environment));
        let teams = template.named_teams().copied().chain(granted).filter_map(|id| self.teams.get(&id)).cloned();
        let roles = template.named_roles().filter_map(|id| self.roles.get(id)).cloned();
        let roster = self.with_access(Roster::new(named, teams, roles), scope).within(scope);

        let mut approvals = template.quorum.sentence(&roster);
        if let Some(approvers) = template.describe_approvers(&roster) {
            approvals = t!(report.approvals_from, approvals, approvers);
        }
        let parts = Vec::from_iter([approvals].into_iter().chain(template.requirement_clauses()));
        format!("{}: {}", template.name, parts.join(", "))
    }

    /// Reads the rights that an event gives. Those before the first enforced binding don't count.
    pub fn read_rights(&mut self, entry: &SealedEntry, detail: &EventDetail, evidence: &Evidence) {
        if !self.has_enforced {
            return;
        }
        self.removals.read(entry, evidence);
        for given in evidence.given_rights(detail.kind(), entry.actor, entry.sequence, entry.at) {
            if matches!(given.right, Right::Invitation { .. }) {
                for right in memberships(&evidence.changes) {
                    self.quiet_rights.insert(self.rights.len());
                    self.add_right(GivenRight { right, ..given });
                }
            }
            if given.counts_only_if_taken_back(self.setup.is_over) {
                self.quiet_rights.insert(self.rights.len());
            }
            self.add_right(given);
        }
    }

    fn add_right(&mut self, given: GivenRight) {
        let team = |id| self.teams.get(&id).map_or("", |team| &team.name);
        let role = |id| self.roles.get(&id).map_or("", |role| &role.name);
        self.right_groups.push(given.group_name(team, role).to_owned());
        self.rights.push(given);
    }

    pub fn role_grants(&self, id: OrgRoleId, permission: Permission) -> bool {
        self.roles.get(&id).is_some_and(|role| role.permissions.contains(&permission))
    }

    pub fn replace_policy_id(&mut self, provisional: TemplateId, id: TemplateId) {
        let places = self.enforced.remove(&provisional).unwrap_or_default();
        self.enforced.entry(id).or_default().extend(places);
    }

    /// Reads what all releases have recorded.
    pub fn read(&mut self, entry: &SealedEntry, detail: &EventDetail) {
        self.now = self.now.max(entry.at);
        self.has_older_events |= self.since.is_none();
        self.places.read(entry, detail.kind());
        self.targets.read(entry, detail.kind());
        self.setup.read(entry, detail.kind());
        self.is_stale |=
            self.is_upgrading() && CHANGE_KINDS.contains(&detail.kind()) && entry.detail.get(FIELD).is_none();
        match (detail, entry.session.and_then(|id| self.sessions.get_mut(&id))) {
            (EventDetail::BreakGlassStarted { reason, actions, until, scope, .. }, None) => {
                let session = Session {
                    holder: entry.actor,
                    actions: actions.clone(),
                    until: Some(*until),
                    reason: reason.clone(),
                    event: entry.sequence,
                    scope: scope.clone(),
                    reviewer: None,
                    justified: None,
                    reviewed_at: None,
                    started_at: entry.at,
                    overdue_at: None,
                };
                self.sessions.extend(entry.session.map(|id| (id, session)));
            }
            (EventDetail::BreakGlassStarted { scope, .. }, Some(session)) => session.scope.clone_from(scope),
            (EventDetail::BreakGlassRevoked { .. } | EventDetail::BreakGlassExpired { .. }, Some(session)) => {
                session.until = None
            }
            (EventDetail::BreakGlassReviewed { justified, .. }, Some(session)) => {
                (session.reviewer, session.justified) = (entry.actor, Some(*justified));
                session.reviewed_at = Some(entry.at);
            }
            (EventDetail::BreakGlassReviewOverdue { .. }, Some(session)) => {
                _ = session.overdue_at.get_or_insert(entry.at)
            }
            (EventDetail::DelegationCreated { delegation }, _) => self.delegations.push(delegation.clone()),
            (EventDetail::DelegationEnded { delegation, .. }, _) => {
                let key = |one: &DelegationRef| (one.delegator.id, one.delegate.id, one.first_day);
                self.delegations.retain(|other| key(other) != key(delegation));
            }
            (EventDetail::MemberJoined, _) if self.since.is_none() => {
                if let Some((id, name)) = entry.actor.zip(entry.subject.strip_prefix("member ")) {
                    name.clone_into(&mut self.member(id).name);
                }
            }
            _ => {}
        }
    }

    pub fn is_upgrading(&self) -> bool {
        self.has_older_events && self.since.is_none_or(|since| self.now - since < ROLLING_UPGRADE_DURATION)
    }

    fn member(&mut self, id: MemberId) -> &mut Member {
        let (email, teams, roles) = Default::default();
        self.members.entry(id).or_insert_with(|| Member {
            id,
            name: id.to_string(),
            email,
            active: false,
            teams,
            roles,
        })
    }

    /// Returns a member's newest name, or the ID if the log has none.
    pub fn name(&self, id: MemberId) -> String {
        self.members.get(&id).map_or_else(|| id.to_string(), |member| member.name.clone())
    }

    pub fn current_policy(&self, id: TemplateId) -> Option<&Policy> {
        self.policies.range((id, 0)..=(id, u32::MAX)).next_back().map(|(_, policy)| policy)
    }

    pub fn enforced_places(&self, id: TemplateId) -> impl Iterator<Item = Place> {
        self.enforced.get(&id).into_iter().flatten().copied()
    }

    pub fn enforced_policies(&self) -> impl Iterator<Item = TemplateId> {
        self.enforced.iter().filter(|(_, places)| !places.is_empty()).map(|(id, _)| *id)
    }

    /// Whether a delegation covers the approval. Its days are local, so one more day on each side is accepted.
    pub fn has_delegation(&self, approval: Approval, at: Timestamp) -> bool {
        let day = at.date_naive();
        self.delegations.iter().any(|one| {
            (one.delegator.id, one.delegate.id) == (approval.of, approval.by)
                && (one.first_day - day).num_days() <= 1
                && (day - one.last_day).num_days() <= 1
        })
    }

    pub fn access(&self, resource: Resource) -> ResourceAccess {
        self.access.get(&resource).cloned().unwrap_or_default()
    }

    /// Gives a roster the grants of a scope's resources, as the log has them.
    pub fn with_access(&self, roster: Roster, scope: &AccessScope) -> Roster {
        roster.with_access(scope.restricted(&self.access).map(|(resource, _, access)| (resource, access.clone())))
    }

    /// Builds a roster of these people and of what the policies require, so that a check's cost doesn't depend on the
    /// size of the organization.
    pub fn roster(&self, people: impl Iterator<Item = MemberId>, policies: &[&Policy]) -> Roster {
        let quorums = || policies.iter().map(|policy| &policy.template.quorum);
        let ids: BTreeSet<MemberId> =
            people.chain(quorums().flat_map(|quorum| &quorum.required_user_ids).copied()).collect();
        let members = || ids.iter().filter_map(|id| self.members.get(id));
        let teams =
            members().flat_map(|member| &member.teams).chain(quorums().flat_map(|quorum| &quorum.required_team_ids));
        let roles =
            members().flat_map(|member| &member.roles).chain(quorums().flat_map(|quorum| &quorum.required_org_roles));
        let (teams, roles) = (teams.filter_map(|id| self.teams.get(id)), roles.filter_map(|id| self.roles.get(id)));
        let duplicates = ids.iter().filter_map(|id| Some((*id, *self.duplicates.get(id)?)));
        Roster::new(members().cloned(), teams.cloned(), roles.cloned()).with_duplicates(duplicates)
    }
}
