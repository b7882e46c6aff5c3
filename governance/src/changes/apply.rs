//! Making changes, in memory: what the policies and actions are afterwards, or what stands in the way.

use crate::action::Actions;
use crate::event::Happening;
use crate::facts::Facts;
use crate::ids::{BindingId, TemplateId};
use crate::names;
use crate::policy::{Binding, Change, ChangeSet, Place, Policy, PolicySet, Template};
use crate::resources::{Directory, Target};

/// What comes of a set of changes.
#[derive(Clone, Debug)]
pub struct Applied {
    /// The policies and bindings afterwards.
    pub policies: PolicySet,
    /// The organization's actions afterwards.
    pub actions: Actions,
    /// What is to be recorded, in order. A version that says the same as the one before makes no step.
    pub steps: Vec<Step>,
}

/// One change that is made, and what is told of it.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    pub change: Change,
    /// What the event is about: "policy Production Deploy Gate", "action terraform.apply".
    pub subject: String,
    /// Where it takes effect, with the cluster at which that stands; nowhere yet for a policy or an action itself.
    pub target: Option<Target>,
    pub happening: Happening,
}

/// Why changes cannot be made as things are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// It is not there, or no longer.
    Gone(&'static str),
    /// It clashes with what is there.
    Conflict(String),
    /// This field cannot be accepted.
    Field(&'static str, String),
}

impl Obstacle {
    /// The obstacle as a sentence without its full stop.
    pub fn says(&self) -> String {
        match self {
            Self::Gone(what) => t!(policy_changes.gone, what),
            Self::Conflict(says) => says.clone(),
            Self::Field(field, says) => format!("{field}: {says}"),
        }
    }
}

impl ChangeSet {
    /// Makes the changes, all of them or none.
    pub fn applied(&self, facts: &Facts) -> Result<Applied, Obstacle> {
        let (set, actions) = (PolicySet::clone(&facts.policies), facts.directory.actions().clone());
        let mut edit = Edit { set, actions, directory: &facts.directory };
        let mut steps = Vec::new();
        for change in &self.changes {
            if let Some(ChangeEvent { subject, place, happening }) = edit.make(change)? {
                let target = place.map(|place| facts.directory.placed(place.target(&facts.directory)));
                steps.push(Step { change: change.clone(), subject, target, happening });
            }
        }
        Ok(Applied { policies: edit.set, actions: edit.actions, steps })
    }
}

/// What the audit log says about one change.
pub(super) struct ChangeEvent {
    /// "policy Production Deploy Gate".
    pub subject: String,
    /// The place of the binding that changes.
    pub place: Option<Place>,
    pub happening: Happening,
}

impl ChangeEvent {
    fn policy(name: &str, happening: Happening) -> Self {
        Self { subject: format!("policy {name}"), place: None, happening }
    }

    fn binding(policy: &str, place: Place, happening: Happening) -> Self {
        Self { place: Some(place), ..Self::policy(policy, happening) }
    }
}

/// The policies and actions while they change.
pub(super) struct Edit<'a> {
    pub set: PolicySet,
    pub actions: Actions,
    pub directory: &'a Directory,
}

impl Edit<'_> {
    /// Makes one change, and gives its event; nothing where nothing changes.
    fn make(&mut self, change: &Change) -> Result<Option<ChangeEvent>, Obstacle> {
        let event = match change {
            Change::Create { policy, template } => self.create(*policy, template)?,
            Change::Save { policy, base, template } => return self.save(*policy, *base, template),
            Change::Archive { policy } => {
                let name = self.policy(*policy)?.template.name.clone();
                self.set.policies.retain(|other| other.id != *policy);
                self.set.bindings.retain(|binding| binding.policy != *policy);
                ChangeEvent::policy(&name, Happening::PolicyArchived)
            }
            Change::Bind { binding, policy, version, place, mode } => {
                let binding = Binding { id: *binding, policy: *policy, place: *place, mode: *mode };
                self.bind(binding, *version)?
            }
            Change::SetMode { binding, mode } => {
                let found = self.set.bindings.iter_mut().find(|known| known.id == *binding);
                let found = found.ok_or(Obstacle::Gone(t!(policy_changes.gone_binding)))?;
                if found.mode == *mode {
                    return Err(Obstacle::Conflict(t!(policy_changes.mode_unchanged, mode = mode.word())));
                }
                found.mode = *mode;
                let found = found.clone();
                let happening = Happening::BindingChanged { place: found.place.name(self.directory), mode: *mode };
                ChangeEvent::binding(&self.policy(found.policy)?.template.name, found.place, happening)
            }
            Change::Unbind { binding } => {
                let found = self.binding(*binding)?;
                let place = found.place.name(self.directory);
                let happening = Happening::BindingRemoved { place, by_administrator: false };
                self.set.bindings.retain(|known| known.id != *binding);
                ChangeEvent::binding(&self.policy(found.policy)?.template.name, found.place, happening)
            }
            Change::CreateAction { action } => self.create_action(action)?,
            Change::ChangeAction { action, base } => return self.change_action(action, *base),
            Change::ArchiveAction { action } => return self.archive_action(*action),
            Change::RestoreAction { action } => return self.restore_action(*action),
        };
        Ok(Some(event))
    }

    fn create(&mut self, id: TemplateId, template: &Template) -> Result<ChangeEvent, Obstacle> {
        self.name_is_free(id, &template.name)?;
        self.knows_actions_of(template, None)?;
        self.set.policies.push(Policy { id, version: 1, template: template.clone() });
        Ok(ChangeEvent::policy(&template.name, Happening::PolicyCreated { version: 1 }))
    }

    fn save(&mut self, id: TemplateId, base: u32, template: &Template) -> Result<Option<ChangeEvent>, Obstacle> {
        let current = self.policy(id)?.version;
        if base != current {
            let says = t!(policy_changes.saved_meanwhile, version = current);
            return Err(Obstacle::Conflict(says));
        }
        let bound = self.set.bindings_of(id).map(|binding| binding.place.scope()).next();
        if let Some(bound) = bound.filter(|bound| *bound != template.scope) {
            let says = t!(policy_changes.scope_is_bound, scope = bound);
            return Err(Obstacle::Field("scope", says));
        }
        self.name_is_free(id, &template.name)?;
        self.knows_actions_of(template, self.set.policy(id).map(|policy| &policy.template))?;
        let Some(policy) = self.set.policies.iter_mut().find(|policy| policy.id == id) else {
            return Err(Obstacle::Gone(t!(policy_changes.gone_policy)));
        };
        if policy.template == *template {
            return Ok(None);
        }
        policy.version = current + 1;
        policy.template = template.clone();
        Ok(Some(ChangeEvent::policy(&template.name, Happening::PolicyChanged { version: current + 1 })))
    }

    fn bind(&mut self, binding: Binding, version: u32) -> Result<ChangeEvent, Obstacle> {
        let Ok(policy) = self.policy(binding.policy) else {
            return Err(Obstacle::Field("policy", t!(policy_changes.archived).to_owned()));
        };
        let (scope, name) = (policy.template.scope, policy.template.name.clone());
        if policy.version != version {
            let says = t!(policy_changes.version_differs, policy = name, current = policy.version, version);
            return Err(Obstacle::Conflict(says));
        }
        if binding.place.scope() != scope {
            let says = t!(policy_changes.wrong_level, policy = name, scope);
            return Err(Obstacle::Field(binding.place.scope().word(), says));
        }
        if !exists(&binding.place, self.directory) {
            return Err(Obstacle::Gone(binding.place.scope().word()));
        }
        if self.set.bindings_of(binding.policy).any(|known| known.place == binding.place) {
            return Err(Obstacle::Conflict(t!(policy_changes.already_bound).to_owned()));
        }
        let happening = Happening::BindingCreated { place: binding.place.name(self.directory), mode: binding.mode };
        let place = binding.place;
        self.set.bindings.push(binding);
        Ok(ChangeEvent::binding(&name, place, happening))
    }

    fn policy(&self, id: TemplateId) -> Result<&Policy, Obstacle> {
        self.set.policy(id).ok_or(Obstacle::Gone(t!(policy_changes.gone_policy)))
    }

    fn binding(&self, id: BindingId) -> Result<Binding, Obstacle> {
        self.set
            .bindings
            .iter()
            .find(|known| known.id == id)
            .cloned()
            .ok_or(Obstacle::Gone(t!(policy_changes.gone_binding)))
    }

    fn name_is_free(&self, id: TemplateId, name: &str) -> Result<(), Obstacle> {
        // Policies that have the same name already can still be saved.
        let kept = self.set.policy(id).is_some_and(|policy| policy.template.name == name);
        let key = names::key(name);
        let same = |other: &Policy| other.id != id && names::has_key(&other.template.name, &key);
        if !kept && self.set.policies.iter().any(same) {
            return Err(Obstacle::Field("name", t!(policy_changes.name_taken).to_owned()));
        }
        Ok(())
    }
}

/// Whether the resource of a place is there.
fn exists(place: &Place, directory: &Directory) -> bool {
    match *place {
        Place::Organization => true,
        Place::Project(id) => directory.project(id).is_some(),
        Place::Cluster(id) => directory.cluster(id).is_some(),
        Place::Environment(id) => directory.environment(id).is_some(),
    }
}
