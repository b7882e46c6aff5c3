//! Changes of people, policies and bindings, by ID. Applied in order, they give the state at any event of the log.

use super::definition::definition;
use super::loss::LossJudge;
use super::{Evidence, GateChange, ScheduleChange};
use crate::Timestamp;
use crate::authoring::changes::AppliedChanges;
use crate::authoring::policy_file::Planned;
use crate::evaluation::SearchBudget;
use crate::facts::Facts;
use crate::ids::{BindingId, MemberId, OrgRoleId, TeamId, TemplateId};
use crate::organization::grants::{Resource, ResourceAccess};
use crate::organization::labels::Labels;
use crate::organization::people::{OrgRole, Permission};
use crate::organization::resources::Resources;
use crate::policy::{Binding, Change, ChangeSet, Place, Template};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Splits a large organization's baseline, so that a page or a webhook can hold each of its events.
const MAX_BASELINE_CHANGES_PER_EVENT: usize = 500;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase")]
pub(crate) enum StateChange {
    /// The history starts here, from an empty organization.
    Baseline,
    Member {
        id: MemberId,
        name: String,
        active: bool,
    },
    Duplicate {
        member: MemberId,
        of: Option<MemberId>,
    },
    Team {
        id: TeamId,
        name: String,
    },
    TeamDeleted {
        id: TeamId,
    },
    TeamJoined {
        member: MemberId,
        team: TeamId,
    },
    TeamLeft {
        member: MemberId,
        team: TeamId,
    },
    Role {
        id: OrgRoleId,
        name: String,
        permissions: BTreeSet<Permission>,
    },
    RoleDeleted {
        id: OrgRoleId,
    },
    RoleGranted {
        member: MemberId,
        role: OrgRoleId,
    },
    RoleRevoked {
        member: MemberId,
        role: OrgRoleId,
    },
    Policy {
        id: TemplateId,
        version: u32,
        definition: serde_json::Value,
    },
    PolicyArchived {
        id: TemplateId,
    },
    Access {
        resource: Resource,
        access: ResourceAccess,
    },
    /// The new environment name and labels of an environment or a cluster.
    #[serde(rename_all = "camelCase")]
    Attributes {
        place: Place,
        #[serde(skip_serializing_if = "Option::is_none")]
        environment_name: Option<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        counts_as: Option<String>,
        labels: Labels,
    },
    Binding(Binding),
    BindingRemoved(Binding),
    /// A change that a later release recorded.
    #[serde(other)]
    Unknown,
}

impl Evidence {
    /// Returns the people, policies and bindings in force, as the evidence of one or more events.
    pub fn baseline(facts: &Facts) -> Vec<Self> {
        let (roster, mut all) = (&facts.roster, Self::default());
        all.start_history();
        roster.teams().for_each(|team| all.save_team(team.id, &team.name));
        roster.roles().for_each(|role| all.save_role(role));
        for member in roster.members() {
            all.save_member(member.id, &member.name, member.active);
            member.teams.iter().for_each(|team| all.join_team(member.id, *team));
            member.roles.iter().for_each(|role| all.grant_role(member.id, *role));
        }
        roster.service_accounts().for_each(|account| all.save_member(account.id, &account.name, account.active));
        roster.duplicates().for_each(|(member, of)| all.set_duplicate(member, Some(of)));
        roster.all_access().iter().for_each(|(resource, access)| all.set_access(*resource, access));
        facts.policies.policies.iter().for_each(|policy| all.save_policy(policy.id, policy.version, &policy.template));
        all.changes.extend(facts.policies.bindings.iter().cloned().map(StateChange::Binding));
        let parts = all.changes.chunks(MAX_BASELINE_CHANGES_PER_EVENT);
        parts.map(|changes| Self { changes: changes.to_vec(), ..Self::default() }).collect()
    }

    /// Returns the evidence of each step. `facts` are those before the changes.
    pub fn for_changes(applied: &AppliedChanges, facts: &Facts, now: Timestamp) -> Vec<Self> {
        let set = ChangeSet { changes: applied.steps.iter().map(|step| step.change.clone()).collect() };
        let mut judge = LossJudge::new(facts, &applied.policies, &facts.resources, now);
        let for_change = |(change, planned): (&Change, Option<Planned>)| {
            let summary = planned.map(without_examples);
            let organization_wide = change.affected_places(facts).contains(&Place::Organization);
            let mut evidence = Self { organization_wide, summary, ..Self::default() };
            evidence.change_policies(change, facts, now);
            judge.judge_step(change, &set, &mut evidence);
            evidence
        };
        set.changes.iter().zip(set.plan_each(facts, now, SearchBudget::default())).map(for_change).collect()
    }

    fn change_policies(&mut self, change: &Change, facts: &Facts, now: Timestamp) {
        let before = &facts.policies;
        let find = |id: BindingId| before.bindings.iter().find(|binding| binding.id == id);
        match *change {
            Change::Create { policy, ref template } => self.save_policy(policy, 1, template),
            Change::Save { policy, base, ref template } => self.save_policy(policy, base + 1, template),
            Change::Archive { policy } => {
                self.remove_bindings(before.bindings_of(policy));
                self.changes.push(StateChange::PolicyArchived { id: policy });
            }
            Change::Bind { binding: id, policy, place, mode, .. } => {
                self.changes.push(StateChange::Binding(Binding { id, policy, place, mode }));
            }
            Change::SetMode { binding, mode } => {
                self.changes.extend(find(binding).map(|binding| StateChange::Binding(Binding { mode, ..*binding })));
            }
            Change::Unbind { binding } => self.remove_bindings(find(binding)),
            Change::SetGate { cluster, ref settings, .. } => {
                self.gate = Some(Box::new(GateChange::new(cluster, settings, facts, now)));
            }
            Change::SaveSchedule { ref next } => {
                self.schedule = Some(Box::new(ScheduleChange::new(next.id, Some(next), facts)));
            }
            Change::ArchiveSchedule { schedule } => {
                self.schedule = Some(Box::new(ScheduleChange::new(schedule, None, facts)));
            }
            _ => {}
        }
    }

    fn save_policy(&mut self, id: TemplateId, version: u32, template: &Template) {
        self.changes.push(StateChange::Policy { id, version, definition: definition(template) });
    }

    /// Records the policy changes that a new request asks for.
    pub fn propose(&mut self, changes: Vec<Planned>) {
        self.proposed = changes.into_iter().map(without_examples).collect();
    }

    /// Puts the changes of `earlier` before this event's own, with the rights that they give and the protection that they lose.
    pub fn prepend_changes(&mut self, earlier: Self) {
        self.changes.splice(..0, earlier.changes);
        self.rights.extend(earlier.rights);
        self.token_owner = self.token_owner.or(earlier.token_owner);
        self.revoked_token = self.revoked_token.or(earlier.revoked_token);
        self.uncovered.extend(earlier.uncovered);
        self.proposed.extend(earlier.proposed);
        self.loss = self.loss.take().or(earlier.loss);
        self.summary = self.summary.take().or(earlier.summary);
    }

    pub fn start_history(&mut self) {
        self.changes.push(StateChange::Baseline);
    }

    pub fn remove_bindings<'a>(&mut self, bindings: impl IntoIterator<Item = &'a Binding>) {
        self.changes.extend(bindings.into_iter().cloned().map(StateChange::BindingRemoved));
    }

    /// Records a new or changed member or service account.
    pub fn save_member(&mut self, id: MemberId, name: &str, active: bool) {
        self.changes.push(StateChange::Member { id, name: name.to_owned(), active });
    }

    pub fn set_duplicate(&mut self, member: MemberId, of: Option<MemberId>) {
        self.changes.push(StateChange::Duplicate { member, of });
    }

    pub fn set_access(&mut self, resource: Resource, access: &ResourceAccess) {
        self.changes.push(StateChange::Access { resource, access: access.clone() });
    }

    /// Records the environment name and the labels of an environment or a cluster.
    pub fn set_attributes(&mut self, place: Place, resources: &Resources) {
        let names = resources.environment_names(&place.target(resources));
        self.changes.push(StateChange::Attributes {
            place,
            environment_name: names.own.map(str::to_owned),
            counts_as: names.counts_as.map(str::to_owned),
            labels: resources.labels(place).clone(),
        });
    }

    pub(super) fn has_attributes(&self, wanted: Place) -> bool {
        self.changes.iter().any(|change| matches!(change, StateChange::Attributes { place, .. } if *place == wanted))
    }

    pub fn save_team(&mut self, id: TeamId, name: &str) {
        self.changes.push(StateChange::Team { id, name: name.to_owned() });
    }

    pub fn delete_team(&mut self, id: TeamId) {
        self.changes.push(StateChange::TeamDeleted { id });
    }

    pub fn join_team(&mut self, member: MemberId, team: TeamId) {
        self.changes.push(StateChange::TeamJoined { member, team });
    }

    pub fn leave_team(&mut self, member: MemberId, team: TeamId) {
        self.changes.push(StateChange::TeamLeft { member, team });
    }

    pub fn save_role(&mut self, role: &OrgRole) {
        let OrgRole { id, name, permissions, .. } = role.clone();
        self.changes.push(StateChange::Role { id, name, permissions });
    }

    pub fn delete_role(&mut self, id: OrgRoleId) {
        self.changes.push(StateChange::RoleDeleted { id });
    }

    pub fn grant_role(&mut self, member: MemberId, role: OrgRoleId) {
        self.changes.push(StateChange::RoleGranted { member, role });
    }

    pub fn revoke_role(&mut self, member: MemberId, role: OrgRoleId) {
        self.changes.push(StateChange::RoleRevoked { member, role });
    }
}

/// Examples name people who have nothing to do with the change.
pub(super) fn without_examples(planned: Planned) -> Planned {
    Planned { examples: Vec::new(), ..planned }
}
