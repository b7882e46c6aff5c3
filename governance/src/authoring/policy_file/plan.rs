//! Plans, which describe what applying a policy file would change, and whether protection gets weaker or stronger.

use super::{PolicyFile, ScheduleEntry};
use crate::Timestamp;
use crate::authoring::analysis::{self, compare_within};
use crate::authoring::changes::actions::{differences, summarize};
use crate::authoring::changes::{PolicyWarning, cluster_gate, schedules};
use crate::evaluation::SearchBudget;
use crate::facts::Facts;
use crate::ids::{BindingId, TemplateId};
use crate::organization::action::{Action, CustomAction};
use crate::payloads::payload::Digest;
use crate::policy::describe::{self, FieldChange};
use crate::policy::{Binding, Change, ChangeSet, Mode, Place, Policy, ResourceChange, Scope, Template};
use crate::support::fields::FieldErrors;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The changes that applying a file would make. Empty if nothing differs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Plan {
    /// The state of policies and bindings that this plan is based on. Send it with the file, so that nothing is applied
    /// if they changed in the meantime.
    pub base: Digest,
    /// The changes, in the order in which they're applied.
    pub changes: Vec<Planned>,
    /// Warnings about the changed policies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub warnings: Vec<PolicyWarning>,
}

/// One planned change to a policy, a binding or an action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Planned {
    pub change: Verb,
    /// The policy's name. For a change to an action, a schedule or a resource, its name.
    pub policy: String,
    /// The action that is created, changed, archived or restored. Absent for changes of policies and bindings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub action: Option<Action>,
    /// The scope of the policy's bindings. `organization` for an action.
    pub level: Scope,
    /// The new version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// The version that the change replaces or archives.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub current: Option<CurrentVersion>,
    /// The resources that the policy is bound to or unbound from. For an archived policy, all of its bindings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub places: Vec<String>,
    /// The binding's new mode, or its last mode if it's removed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<Mode>,
    /// A description of the new policy or action.
    #[serde(rename = "says", default, skip_serializing_if = "Option::is_none")]
    pub description: Option<String>,
    /// The changed fields.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub fields: Vec<FieldChange>,
    /// Whether protection gets weaker or stronger. Absent if the policy isn't enforced or can't apply where it's bound.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub effect: Option<analysis::Change>,
    /// Examples of requests that the change affects.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "openapi", schema(required = false))]
    pub examples: Vec<String>,
}

/// The version of a policy that's currently in effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct CurrentVersion {
    pub version: u32,
    /// The name of the member who saved the version.
    pub by: String,
    #[cfg_attr(feature = "openapi", schema(value_type = String, format = DateTime))]
    pub at: Timestamp,
}

/// The kind of change to a policy, a binding or an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Verb {
    Unbind,
    Archive,
    Create,
    Save,
    SetMode,
    Bind,
    CreateAction,
    ChangeAction,
    ArchiveAction,
    RestoreAction,
    /// Only in requests, because policy files have no gates.
    SetGate,
    CreateSchedule,
    SaveSchedule,
    ArchiveSchedule,
    /// Changes an environment or a cluster. This and the following ones are only in requests, too.
    ChangeResource,
    DeleteEnvironment,
    SetAccess,
    SetTimeZone,
}

impl PolicyFile {
    /// Returns the plan for applying the file at `now`. Errors are reported with paths such as
    /// `policies[2].quorum.requiredTeamIds`.
    pub fn plan(&self, facts: &Facts, now: Timestamp) -> Result<Plan, FieldErrors> {
        // Nothing is stored, so the IDs only have to be unique within the plan.
        let mut last_id = 0;
        let set = self.changes(facts, || {
            last_id += 1;
            Uuid::from_u128(last_id)
        })?;
        let base = PolicyFile::from_facts(facts).digest();
        let mut warnings = set.warnings(facts, now);
        warnings.extend(self.schedules.iter().flatten().filter_map(|entry| unstated_limit(entry, &set, facts)));
        Ok(Plan { base, changes: set.planned(facts, now), warnings })
    }
}

impl ChangeSet {
    /// Describes the changes, using current names. Skips changes to things that no longer exist.
    pub fn planned(&self, facts: &Facts, now: Timestamp) -> Vec<Planned> {
        self.planned_within(facts, now, SearchBudget::default())
    }

    /// Like [`Self::planned`], but `budget` limits the total steps for comparing old and new policy versions. A version
    /// that can't be compared within the limit is reported as possibly weaker.
    pub fn planned_within(&self, facts: &Facts, now: Timestamp, budget: SearchBudget) -> Vec<Planned> {
        self.plan_each(facts, now, budget).into_iter().flatten().collect()
    }

    /// Like [`Self::planned`], for changes that never took effect, and whose request didn't record them. The policies
    /// have moved on, so this leaves out all that compares with today's.
    pub fn headlines_only(&self, facts: &Facts, now: Timestamp) -> Vec<Planned> {
        let shorten = |planned: Planned| Planned {
            version: if planned.change == Verb::Save { None } else { planned.version },
            places: if planned.change == Verb::Archive { Vec::new() } else { planned.places },
            mode: planned.mode,
            action: planned.action,
            ..new_entry(planned.change, &planned.policy, planned.level)
        };
        self.planned_within(facts, now, SearchBudget::new(0)).into_iter().map(shorten).collect()
    }

    /// Returns one entry for each change, which is `None` if its subject doesn't exist.
    pub(crate) fn plan_each(&self, facts: &Facts, now: Timestamp, budget: SearchBudget) -> Vec<Option<Planned>> {
        // Describe policies with the action definitions as they will be after the changes.
        let actions = self.actions_after(facts.resources.actions());
        let later = (actions != *facts.resources.actions())
            .then(|| Facts { resources: facts.resources.clone().with_actions(actions), ..facts.clone() });
        let planner = Planner { set: self, before: facts, facts: later.as_ref().unwrap_or(facts), now, budget };
        self.changes.iter().map(|change| planner.plan_change(change)).collect()
    }
}

impl Planned {
    /// Returns a short title: "Save version 3 of Production Deploy Gate".
    pub fn headline(&self) -> String {
        let Self { policy, places, mode, .. } = self;
        let place = places.join(", ");
        let mode = mode.map_or("", <&str>::from);
        match (self.change, self.version) {
            (Verb::Save, Some(version)) => t!(policy_files.save_version, version, policy),
            (Verb::Create, _) => t!(policy_files.create, policy),
            (Verb::Save, None) => t!(policy_files.save, policy),
            (Verb::Archive, _) if places.is_empty() => t!(policy_files.archive, policy),
            (Verb::Archive, _) => t!(policy_files.archive_bound, policy, places = place),
            (Verb::Bind, _) => t!(policy_files.bind, policy, place, mode),
            (Verb::SetMode, _) => t!(policy_files.set_mode, policy, place, mode),
            (Verb::Unbind, _) => t!(policy_files.unbind, policy, place),
            (Verb::CreateAction, _) => t!(policy_files.create_action, action = policy, key = self.key_suffix()),
            (Verb::ChangeAction, _) => t!(policy_files.change_action, action = policy, key = self.key_suffix()),
            (Verb::ArchiveAction, _) => t!(policy_files.archive_action, action = policy, key = self.key_suffix()),
            (Verb::RestoreAction, _) => t!(policy_files.restore_action, action = policy, key = self.key_suffix()),
            (Verb::SetGate, _) => t!(cluster_gate.headline, cluster = policy),
            (Verb::CreateSchedule, _) => t!(schedules.headline_create, schedule = policy),
            (Verb::SaveSchedule, version) => {
                t!(schedules.headline_save, version = version.unwrap_or_default(), schedule = policy)
            }
            (Verb::ArchiveSchedule, _) => t!(schedules.headline_archive, schedule = policy),
            (Verb::ChangeResource, _) => t!(policy_files.change_resource, resource = self.level.qualify_name(policy)),
            (Verb::DeleteEnvironment, _) => {
                t!(policy_files.delete_resource, resource = self.level.qualify_name(policy))
            }
            (Verb::SetAccess, _) => t!(policy_files.set_access, resource = self.level.qualify_name(policy)),
            (Verb::SetTimeZone, _) => t!(policy_files.set_time_zone).to_owned(),
        }
    }

    /// Returns the action's key as a suffix for its name: " (terraform.apply)".
    fn key_suffix(&self) -> String {
        self.action.map(|action| format!(" ({action})")).unwrap_or_default()
    }

    /// Returns the whole change on one line: "Save version 3 of Production Deploy Gate. Weaker. Approvals: 1 (was: 2)".
    pub fn line(&self) -> String {
        let fields = self
            .fields
            .iter()
            .map(|FieldChange { field, was, is }| t!(policy_files.field_change, field, new = is, old = was));
        let fields = fields.collect::<Vec<_>>().join("; ");
        // Show the changed fields for an update, and the description for something new.
        let more = if fields.is_empty() { self.description.clone() } else { Some(fields) };
        let strength = self.effect.map(|effect| effect.label().to_owned());
        [Some(self.headline()), strength, more].into_iter().flatten().collect::<Vec<_>>().join(". ")
    }
}

impl Plan {
    /// Returns the names of the policies and actions that would be archived.
    pub fn archives(&self) -> impl Iterator<Item = &str> {
        let archives =
            |planned: &&Planned| matches!(planned.change, Verb::Archive | Verb::ArchiveAction | Verb::ArchiveSchedule);
        self.changes.iter().filter(archives).map(|planned| planned.policy.as_str())
    }
}

/// The context for describing the changes in a change set.
struct Planner<'a> {
    set: &'a ChangeSet,
    /// The current state.
    before: &'a Facts,
    /// The current state, but with the action definitions from after the changes.
    facts: &'a Facts,
    now: Timestamp,
    /// The search steps left for comparing old and new policy versions.
    budget: SearchBudget,
}

impl Planner<'_> {
    /// Describes a change. Returns `None` only if its subject doesn't exist.
    fn plan_change(&self, change: &Change) -> Option<Planned> {
        Some(match change {
            Change::Create { template, .. } => Planned {
                version: Some(1),
                description: Some(template.sentence(
                    &self.facts.roster,
                    self.facts.resources.actions(),
                    self.facts.settings.timezone,
                )),
                ..policy_entry(Verb::Create, template)
            },
            Change::Save { policy, template, .. } => self.plan_save(self.facts.policies.policy(*policy)?, template),
            Change::Archive { policy } => {
                let template = &self.facts.policies.policy(*policy)?.template;
                let ended: Vec<&Binding> = self.facts.policies.bindings_of(*policy).collect();
                let enforced = ended.iter().any(|binding| binding.mode == Mode::Enforce);
                Planned {
                    places: ended.iter().map(|binding| self.place_name(&binding.place)).collect(),
                    effect: enforced.then_some(analysis::Change::Weaker),
                    ..policy_entry(Verb::Archive, template)
                }
            }
            Change::Bind { policy, place, mode, .. } => {
                let effect = (*mode == Mode::Enforce).then_some(analysis::Change::Stronger);
                self.plan_binding(Verb::Bind, *policy, place, *mode, effect)?
            }
            Change::SetMode { binding, mode } => {
                let binding = self.find_binding(*binding)?;
                let effect = match mode {
                    Mode::Enforce => analysis::Change::Stronger,
                    Mode::Observe => analysis::Change::Weaker,
                };
                self.plan_binding(Verb::SetMode, binding.policy, &binding.place, *mode, Some(effect))?
            }
            Change::Unbind { binding } => {
                let binding = self.find_binding(*binding)?;
                let effect = (binding.mode == Mode::Enforce).then_some(analysis::Change::Weaker);
                self.plan_binding(Verb::Unbind, binding.policy, &binding.place, binding.mode, effect)?
            }
            Change::CreateAction { action } => {
                Planned { description: Some(summarize(action)), ..action_entry(Verb::CreateAction, action) }
            }
            Change::ChangeAction { action, .. } => {
                let differences = differences(self.custom_action(action.definition.action)?, action);
                let fields = differences.into_iter().map(|(field, _)| field).collect();
                Planned { fields, ..action_entry(Verb::ChangeAction, action) }
            }
            Change::ArchiveAction { action } => action_entry(Verb::ArchiveAction, self.custom_action(*action)?),
            Change::RestoreAction { action } => action_entry(Verb::RestoreAction, self.custom_action(*action)?),
            Change::SaveSchedule { next } => {
                let current = self.facts.resources.schedule(next.id);
                let verb = if next.version == 1 { Verb::CreateSchedule } else { Verb::SaveSchedule };
                Planned {
                    version: Some(next.version),
                    fields: crate::policy::schedule_versions::differences(current, next, &self.facts.resources),
                    effect: schedules::effect(current, Some(next), self.facts, self.now),
                    ..new_entry(verb, &next.schedule.name, Scope::Organization)
                }
            }
            Change::ArchiveSchedule { schedule } => {
                let current = self.facts.resources.schedule(*schedule)?;
                let effect = schedules::effect(Some(current), None, self.facts, self.now);
                Planned { effect, ..new_entry(Verb::ArchiveSchedule, &current.schedule.name, Scope::Organization) }
            }
            Change::Resource(change) => change.planned(self.facts),
            Change::SetGate { cluster, settings, .. } => {
                let current = self.facts.resources.gate(*cluster).cloned().unwrap_or_default();
                Planned {
                    fields: cluster_gate::differences(&current, settings, self.facts),
                    effect: cluster_gate::effect(*cluster, settings, self.facts, self.now),
                    ..new_entry(Verb::SetGate, &self.facts.resources.cluster(*cluster)?.slug, Scope::Cluster)
                }
            }
        })
    }

    /// Returns the current definition of a custom action.
    fn custom_action(&self, action: Action) -> Option<&CustomAction> {
        self.before.resources.actions().custom_for(action)
    }

    /// Describes a new policy version. The versions are compared at the resources where the policy stays enforced,
    /// because binding changes are described separately.
    fn plan_save(&self, policy: &Policy, template: &Template) -> Planned {
        let unbound = |binding: &Binding| self.set.changes.contains(&Change::Unbind { binding: binding.id });
        let stays = |binding: &&Binding| binding.mode == Mode::Enforce && !unbound(binding);
        let bindings = self.facts.policies.bindings_of(policy.id).filter(stays);
        let places: Vec<Place> = bindings.map(|binding| binding.place).collect();
        // Given no resources, the comparison would assume that the policy is enforced everywhere.
        let comparison = (!places.is_empty())
            .then(|| compare_within(&policy.template, template, &places, self.facts, self.now, &self.budget));
        let examples = comparison.iter().flat_map(|found| [&found.weaker, &found.stronger]).flatten();
        Planned {
            version: Some(policy.version + 1),
            description: Some(template.sentence(
                &self.facts.roster,
                self.facts.resources.actions(),
                self.facts.settings.timezone,
            )),
            fields: describe::changes(&policy.template, template, &self.facts.roster, self.facts.resources.actions()),
            effect: comparison.as_ref().map(analysis::Comparison::change),
            examples: examples.map(|example| example.description.clone()).collect(),
            ..policy_entry(Verb::Save, template)
        }
    }

    fn plan_binding(
        &self,
        verb: Verb,
        policy: TemplateId,
        place: &Place,
        mode: Mode,
        effect: Option<analysis::Change>,
    ) -> Option<Planned> {
        let known = self.facts.policies.policy(policy).map(|policy| &policy.template);
        let created = || {
            self.set.changes.iter().find_map(|change| match change {
                Change::Create { policy: id, template } if *id == policy => Some(template),
                _ => None,
            })
        };
        let template = known.or_else(created)?;
        let saved = self.set.changes.iter().find_map(|change| match change {
            Change::Save { policy: id, template, .. } if *id == policy => Some(template),
            _ => None,
        });
        let protects_nothing = || {
            analysis::protected_actions(saved.unwrap_or(template), &[*place].into(), &self.facts.resources).is_empty()
        };
        let effect = effect.filter(|effect| *effect != analysis::Change::Stronger || !protects_nothing());
        let places = vec![self.place_name(place)];
        Some(Planned { level: place.scope(), places, mode: Some(mode), effect, ..policy_entry(verb, template) })
    }

    fn find_binding(&self, id: BindingId) -> Option<&Binding> {
        self.facts.policies.bindings.iter().find(|binding| binding.id == id)
    }

    fn place_name(&self, place: &Place) -> String {
        place.name(&self.facts.resources)
    }
}

impl ResourceChange {
    pub(crate) fn planned(&self, facts: &Facts) -> Planned {
        let verb = match self {
            Self::SaveEnvironment { .. } | Self::SaveCluster { .. } => Verb::ChangeResource,
            Self::DeleteEnvironment { .. } => Verb::DeleteEnvironment,
            Self::SetAccess { .. } => Verb::SetAccess,
            Self::SetTimeZone { .. } => Verb::SetTimeZone,
        };
        Planned {
            examples: Vec::from_iter(self.describe_loss(facts)),
            fields: self.differences(facts),
            effect: self.effect(facts),
            ..new_entry(verb, &self.place().name(&facts.resources), self.place().scope())
        }
    }
}

fn action_entry(change: Verb, CustomAction { definition, .. }: &CustomAction) -> Planned {
    Planned { action: Some(definition.action), ..new_entry(change, &definition.name, Scope::Organization) }
}

fn policy_entry(change: Verb, template: &Template) -> Planned {
    new_entry(change, &template.name, template.scope)
}

fn new_entry(change: Verb, name: &str, level: Scope) -> Planned {
    Planned {
        change,
        policy: name.to_owned(),
        action: None,
        level,
        version: None,
        current: None,
        places: Vec::new(),
        mode: None,
        description: None,
        fields: Vec::new(),
        effect: None,
        examples: Vec::new(),
    }
}

/// Warns of a schedule that covers less than its file seems to say.
fn unstated_limit(entry: &ScheduleEntry, set: &ChangeSet, facts: &Facts) -> Option<PolicyWarning> {
    let current = facts.resources.schedule_named(&entry.name)?;
    let saved = set.changes.iter().find_map(|change| match change {
        Change::SaveSchedule { next } if next.id == current.id => Some(next),
        _ => None,
    });
    let limit = &saved.unwrap_or(current).environments;
    (entry.environments.is_none() && !limit.is_empty()).then(|| PolicyWarning {
        code: "keeps-limit".to_owned(),
        policy: entry.name.clone(),
        description: t!(schedules.keeps_limit, names = limit.join(", ")),
    })
}
