//! Applies a change set in memory, and returns the resulting policies and actions or an error.

use crate::event::EventDetail;
use crate::facts::Facts;
use crate::ids::{BindingId, TemplateId};
use crate::organization::action::Actions;
use crate::organization::resources::{BoundSchedule, Target};
use crate::policy::{Binding, Change, ChangeSet, Place, Policy, PolicySet, ResourceChange, Template};
use crate::support::names;

#[derive(Clone, Debug)]
pub struct AppliedChanges {
    pub policies: PolicySet,
    pub actions: Actions,
    /// The changes to record, in order. Changes without an effect, such as saving an identical version, are left out.
    pub steps: Vec<ChangeStep>,
    /// The changes of resources that have an effect. Their events are those of the directory.
    pub resources: Vec<ResourceChange>,
}

impl AppliedChanges {
    pub const fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.resources.is_empty()
    }
}

/// An applied change, with the data for its audit event.
#[derive(Clone, Debug, PartialEq)]
pub struct ChangeStep {
    pub change: Change,
    /// The event's subject: "policy Production Deploy Gate", "action terraform.apply".
    pub subject: String,
    /// The changed binding's target, including its hosting cluster. `None` if no binding changed.
    pub target: Option<Target>,
    pub detail: EventDetail,
}

/// The reason why a change set can't be applied to the current state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChangeError {
    /// The item doesn't exist. Holds a noun for the item, such as "policy".
    Gone(&'static str),
    /// The change conflicts with the current state. Holds the message.
    Conflict(String),
    /// A field is invalid. Holds the field's name and the message.
    Field(&'static str, String),
}

impl ChangeError {
    /// Returns the error message, without a final period.
    pub fn message(&self) -> String {
        match self {
            Self::Gone(noun) => t!(policy_changes.gone, what = noun),
            Self::Conflict(text) => text.clone(),
            Self::Field(field, text) => format!("{field}: {text}"),
        }
    }
}

impl ChangeSet {
    /// Applies all changes to a copy of the state, or fails on the first error.
    pub fn apply(&self, facts: &Facts) -> Result<AppliedChanges, ChangeError> {
        let (set, actions) = (PolicySet::clone(&facts.policies), facts.resources.actions().clone());
        let mut edit = PolicyWorkingCopy {
            set,
            actions,
            schedules: facts.resources.schedules().to_vec(),
            resources: Vec::new(),
            facts,
        };
        let mut steps = Vec::new();
        for change in &self.changes {
            if let Some(ChangeEvent { subject, place, detail }) = edit.apply_change(change)? {
                let target = place.map(|place| facts.resources.resolve_cluster(place.target(&facts.resources)));
                steps.push(ChangeStep { change: change.clone(), subject, target, detail });
            }
        }
        Ok(AppliedChanges { policies: edit.set, actions: edit.actions, steps, resources: edit.resources })
    }
}

/// The audit event data for one change. Becomes a [`ChangeStep`] once `place` is resolved to a target.
pub(super) struct ChangeEvent {
    /// The event's subject, such as "policy Production Deploy Gate".
    pub subject: String,
    /// The resource of the changed binding.
    pub place: Option<Place>,
    pub detail: EventDetail,
}

impl ChangeEvent {
    fn for_policy(name: &str, detail: EventDetail) -> Self {
        Self { subject: format!("policy {name}"), place: None, detail }
    }

    fn for_binding(policy: &str, place: Place, detail: EventDetail) -> Self {
        Self { place: Some(place), ..Self::for_policy(policy, detail) }
    }
}

/// A working copy of the policies and actions that changes are applied to.
pub(super) struct PolicyWorkingCopy<'a> {
    pub set: PolicySet,
    pub actions: Actions,
    pub schedules: Vec<BoundSchedule>,
    resources: Vec<ResourceChange>,
    pub facts: &'a Facts,
}

impl PolicyWorkingCopy<'_> {
    /// Applies one change and returns its event, or `None` if the change has no effect.
    fn apply_change(&mut self, change: &Change) -> Result<Option<ChangeEvent>, ChangeError> {
        let event = match change {
            Change::Create { policy, template } => self.create(*policy, template)?,
            Change::Save { policy, base, template } => return self.save(*policy, *base, template),
            Change::Archive { policy } => {
                let name = self.policy(*policy)?.template.name.clone();
                self.set.policies.retain(|other| other.id != *policy);
                self.set.bindings.retain(|binding| binding.policy != *policy);
                ChangeEvent::for_policy(&name, EventDetail::PolicyArchived)
            }
            Change::Bind { binding, policy, version, place, mode } => {
                let binding = Binding { id: *binding, policy: *policy, place: *place, mode: *mode };
                self.bind(binding, *version)?
            }
            Change::SetMode { binding, mode } => {
                let found = self.set.bindings.iter_mut().find(|known| known.id == *binding);
                let found = found.ok_or(ChangeError::Gone(t!(policy_changes.gone_binding)))?;
                if found.mode == *mode {
                    return Err(ChangeError::Conflict(t!(policy_changes.mode_unchanged, mode = mode.into_str())));
                }
                found.mode = *mode;
                let found = found.clone();
                let detail =
                    EventDetail::BindingChanged { place: found.place.name(&self.facts.resources), mode: *mode };
                ChangeEvent::for_binding(&self.policy(found.policy)?.template.name, found.place, detail)
            }
            Change::Unbind { binding } => {
                let found = self.binding(*binding)?;
                let place = found.place.name(&self.facts.resources);
                let detail = EventDetail::BindingRemoved { place, by_administrator: false };
                self.set.bindings.retain(|known| known.id != *binding);
                ChangeEvent::for_binding(&self.policy(found.policy)?.template.name, found.place, detail)
            }
            Change::CreateAction { action } => self.create_action(action)?,
            Change::ChangeAction { action, base } => return self.change_action(action, *base),
            Change::ArchiveAction { action } => return self.archive_action(*action),
            Change::RestoreAction { action } => return self.restore_action(*action),
            Change::SetGate { cluster, base, settings } => return self.set_gate(*cluster, *base, settings),
            Change::SaveSchedule { next } => return self.save_schedule(next),
            Change::ArchiveSchedule { schedule } => self.archive_schedule(*schedule)?,
            Change::Resource(change) => {
                change.check(self.facts)?;
                self.resources.extend(change.has_effect(self.facts).then(|| change.clone()));
                return Ok(None);
            }
        };
        Ok(Some(event))
    }

    fn create(&mut self, id: TemplateId, template: &Template) -> Result<ChangeEvent, ChangeError> {
        self.check_name_available(id, &template.name)?;
        self.check_schedule_exists(template)?;
        self.check_actions_available(template, None)?;
        self.set.policies.push(Policy { id, version: 1, template: template.clone() });
        Ok(ChangeEvent::for_policy(&template.name, EventDetail::PolicyCreated { version: 1 }))
    }

    fn save(&mut self, id: TemplateId, base: u32, template: &Template) -> Result<Option<ChangeEvent>, ChangeError> {
        let current = self.policy(id)?.version;
        if base != current {
            let message = t!(policy_changes.saved_meanwhile, version = current);
            return Err(ChangeError::Conflict(message));
        }
        let bound = self.set.bindings_of(id).map(|binding| binding.place.scope()).next();
        if let Some(bound) = bound.filter(|bound| *bound != template.scope) {
            let message = t!(policy_changes.scope_is_bound, scope = bound);
            return Err(ChangeError::Field("scope", message));
        }
        self.check_name_available(id, &template.name)?;
        self.check_schedule_exists(template)?;
        self.check_actions_available(template, self.set.policy(id).map(|policy| &policy.template))?;
        let Some(policy) = self.set.policies.iter_mut().find(|policy| policy.id == id) else {
            return Err(ChangeError::Gone(t!(policy_changes.gone_policy)));
        };
        if policy.template == *template {
            return Ok(None);
        }
        policy.version = current + 1;
        policy.template = template.clone();
        Ok(Some(ChangeEvent::for_policy(&template.name, EventDetail::PolicyChanged { version: current + 1 })))
    }

    fn bind(&mut self, binding: Binding, version: u32) -> Result<ChangeEvent, ChangeError> {
        let Ok(policy) = self.policy(binding.policy) else {
            return Err(ChangeError::Field("policy", t!(policy_changes.archived).to_owned()));
        };
        let (scope, name) = (policy.template.scope, policy.template.name.clone());
        if policy.version != version {
            let message = t!(policy_changes.version_differs, policy = name, current = policy.version, version);
            return Err(ChangeError::Conflict(message));
        }
        if binding.place.scope() != scope {
            let message = t!(policy_changes.wrong_level, policy = name, scope);
            return Err(ChangeError::Field(binding.place.scope().into_str(), message));
        }
        if !binding.place.exists(&self.facts.resources) {
            return Err(ChangeError::Gone(binding.place.scope().into_str()));
        }
        if self.set.bindings_of(binding.policy).any(|known| known.place == binding.place) {
            return Err(ChangeError::Conflict(t!(policy_changes.already_bound).to_owned()));
        }
        let detail =
            EventDetail::BindingCreated { place: binding.place.name(&self.facts.resources), mode: binding.mode };
        let place = binding.place;
        self.set.bindings.push(binding);
        Ok(ChangeEvent::for_binding(&name, place, detail))
    }

    fn policy(&self, id: TemplateId) -> Result<&Policy, ChangeError> {
        self.set.policy(id).ok_or(ChangeError::Gone(t!(policy_changes.gone_policy)))
    }

    fn binding(&self, id: BindingId) -> Result<Binding, ChangeError> {
        self.set
            .bindings
            .iter()
            .find(|known| known.id == id)
            .cloned()
            .ok_or(ChangeError::Gone(t!(policy_changes.gone_binding)))
    }

    fn check_name_available(&self, id: TemplateId, name: &str) -> Result<(), ChangeError> {
        // Policies that already share a name can still be saved under that name.
        let is_unchanged = self.set.policy(id).is_some_and(|policy| policy.template.name == name);
        let key = names::key(name);
        let has_same_name = |other: &Policy| other.id != id && names::has_key(&other.template.name, &key);
        if !is_unchanged && self.set.policies.iter().any(has_same_name) {
            return Err(ChangeError::Field("name", t!(policy_changes.name_taken).to_owned()));
        }
        Ok(())
    }
}
