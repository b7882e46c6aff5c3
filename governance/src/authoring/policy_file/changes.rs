//! Computes the changes that make an organization match a policy file.

use super::{DeclaredSchedules, MAX_LISTED_NAMES, PolicyFile, export, lookup_error};
use crate::authoring::changes::schedules::is_same;
use crate::facts::Facts;
use crate::ids::{BindingId, TemplateId};
use crate::organization::action::{Action, Actions, CustomAction, Definition};
use crate::policy::{Binding, Change, ChangeSet, Mode, Place, Policy, PolicyBody, Scope, Template};
use crate::support::fields::FieldErrors;
use crate::support::names;
use std::collections::BTreeSet;
use uuid::Uuid;

/// The phrase for the organization in lookup errors.
const ORGANIZATION_LABEL: &str = t!(policy_files.holder_organization);

/// A policy that the file declares.
struct DeclaredPolicy<'a> {
    name: &'a str,
    id: TemplateId,
    /// The policy's version after the file is applied.
    version: u32,
    /// `None` if the policy is invalid, in which case its bindings aren't checked against it.
    scope: Option<Scope>,
}

/// The changes to custom actions that the file causes.
struct ActionChanges {
    /// The changes that create, update and restore actions. They're applied before policies refer to the actions.
    upserts: Vec<Change>,
    /// The actions that are missing from the file. They're archived once no policy refers to them.
    removed: BTreeSet<Action>,
    /// All actions after the changes. Includes the removed ones, so a policy that refers to one gets only the error
    /// about its removal.
    known: Actions,
}

/// A binding that the file declares.
struct DeclaredBinding {
    policy: TemplateId,
    version: u32,
    place: Place,
    mode: Mode,
}

impl PolicyFile {
    /// Returns the changes that make the organization match the file. `new_id` generates IDs.
    ///
    /// Removals come first and new bindings last, so each change is valid when it's applied. Actions are created before
    /// policies refer to them, and archived afterwards. Errors are reported with paths such as
    /// `policies[2].quorum.requiredTeamIds`.
    pub fn changes(&self, facts: &Facts, mut new_id: impl FnMut() -> Uuid) -> Result<ChangeSet, FieldErrors> {
        let mut errors = FieldErrors::default();
        let action_diff = self.action_changes(facts.resources.actions(), &mut errors);
        let (declared_policies, changes) = self.policy_changes(facts, &action_diff, &mut new_id, &mut errors);
        let declared = self.resolve_bindings(&declared_policies, facts, &mut errors);
        let (saved_schedules, archived_schedules) =
            self.schedule_changes(facts, &action_diff.known, &mut new_id, &mut errors);
        let declared_ids: BTreeSet<TemplateId> = declared_policies.iter().map(|policy| policy.id).collect();
        let bindings = || facts.policies.bindings.iter().filter(|binding| declared_ids.contains(&binding.policy));
        let meets = |binding: &Binding, declared: &DeclaredBinding| {
            binding.policy == declared.policy && binding.place == declared.place
        };

        let mut set = ChangeSet::default();
        let ended = bindings().filter(|binding| !declared.iter().any(|declared| meets(binding, declared)));
        set.changes.extend(ended.map(|binding| Change::Unbind { binding: binding.id }));
        let mut removed_policies: Vec<&Policy> =
            facts.policies.policies.iter().filter(|policy| !declared_ids.contains(&policy.id)).collect();
        removed_policies.sort_by(|a, b| a.template.name.cmp(&b.template.name));
        set.changes.extend(removed_policies.into_iter().map(|policy| Change::Archive { policy: policy.id }));
        set.changes.extend(action_diff.upserts);
        set.changes.extend(saved_schedules);
        set.changes.extend(changes);
        set.changes.extend(archived_schedules);
        set.changes.extend(action_diff.removed.into_iter().map(|action| Change::ArchiveAction { action }));
        for declared in &declared {
            match bindings().find(|binding| meets(binding, declared)) {
                Some(existing) if existing.mode == declared.mode => {}
                Some(existing) => set.changes.push(Change::SetMode { binding: existing.id, mode: declared.mode }),
                None => set.changes.push(Change::Bind {
                    binding: BindingId(new_id()),
                    policy: declared.policy,
                    version: declared.version,
                    place: declared.place,
                    mode: declared.mode,
                }),
            }
        }
        // Try the changes, so that a plan also reports redefined actions that would escape a policy or a freeze.
        if (self.actions.is_some() || self.schedules.is_some())
            && errors.is_empty()
            && let Err(obstacle) = set.apply(facts)
        {
            errors.add(if self.actions.is_some() { "actions" } else { "schedules" }, obstacle.message());
        }
        errors.or(set)
    }

    /// Returns the changes that save schedules, and those that archive the ones that the file omits. There are none if
    /// it has no `schedules` key.
    fn schedule_changes(
        &self,
        facts: &Facts,
        known_actions: &Actions,
        new_id: &mut impl FnMut() -> Uuid,
        errors: &mut FieldErrors,
    ) -> (Vec<Change>, Vec<Change>) {
        let (resources, schedules) = (&facts.resources, self.schedules.as_deref());
        let declared = DeclaredSchedules {
            schedules,
            bindings: &self.bindings,
            policies: &self.policies,
            holder: ORGANIZATION_LABEL,
        };
        let mut next = declared.check(resources, known_actions, facts.settings.timezone, new_id, errors);
        let omitted = resources
            .schedules()
            .iter()
            .filter(|current| schedules.is_some() && next.iter().all(|next| next.id != current.id));
        let archived = omitted.map(|current| Change::ArchiveSchedule { schedule: current.id }).collect();
        next.retain(|next| resources.schedule(next.id).is_none_or(|current| !is_same(current, next, resources)));
        (next.into_iter().map(|next| Change::SaveSchedule { next }).collect(), archived)
    }

    /// Computes the changes that make the custom actions match the file, or none if it has no `actions` key.
    fn action_changes(&self, current: &Actions, errors: &mut FieldErrors) -> ActionChanges {
        let mut own = ActionChanges { upserts: Vec::new(), removed: BTreeSet::new(), known: current.clone() };
        let Some(bodies) = &self.actions else { return own };
        let mut declared: BTreeSet<Action> = BTreeSet::new();
        for (number, body) in bodies.iter().enumerate() {
            let checked = body.check().map_err(|found| {
                for error in found.0 {
                    errors.add(format!("actions[{number}].{}", error.field), error.message);
                }
            });
            let Ok(action) = checked else {
                // Register an action that's invalid apart from its key, so policies can still refer to it.
                if let Ok(key @ Action::Custom(_)) = body.key.trim().to_ascii_lowercase().parse() {
                    declared.insert(key);
                    let definition = Definition::placeholder(key);
                    own.known = own.known.with(CustomAction { definition, payload_schema: None, archived: false });
                }
                continue;
            };
            let key = action.definition.action;
            if !declared.insert(key) {
                let message = t!(policy_files.action_key_twice, key);
                errors.add(format!("actions[{number}].key"), message);
                continue;
            }
            own.known = own.known.with(action.clone());
            let Some(existing) = current.custom_for(key) else {
                own.upserts.push(Change::CreateAction { action });
                continue;
            };
            if existing.archived {
                own.upserts.push(Change::RestoreAction { action: key });
            }
            if *existing != (CustomAction { archived: existing.archived, ..action.clone() }) {
                own.upserts.push(Change::ChangeAction { action, base: existing.digest() });
            }
        }
        let live = current.custom().filter(|own| !own.archived).map(|own| own.definition.action);
        own.removed = live.filter(|action| !declared.contains(action)).collect();
        own
    }

    /// Returns the file's policies, and the changes that create or update them.
    fn policy_changes(
        &self,
        facts: &Facts,
        action_diff: &ActionChanges,
        new_id: &mut impl FnMut() -> Uuid,
        errors: &mut FieldErrors,
    ) -> (Vec<DeclaredPolicy<'_>>, Vec<Change>) {
        let (mut all, mut changes): (Vec<DeclaredPolicy>, _) = (Vec::new(), Vec::new());
        let stored = names::Index::new(&facts.policies.policies, |policy| policy.template.name.as_str());
        // Track the existing policies and new names seen so far, to detect duplicates.
        let (mut seen_ids, mut seen_new_names) = (BTreeSet::new(), BTreeSet::new());
        for (number, body) in self.policies.iter().enumerate() {
            let name = body.name.trim();
            let existing = stored.find(name);
            // Existing policies with equivalent names are told apart by their exact spelling.
            let first = match existing[..] {
                [existing] => seen_ids.insert(existing.id),
                _ => seen_new_names.insert(names::key(name)),
            };
            if !first {
                let message = t!(policy_files.policy_name_twice, name);
                errors.add(format!("policies[{number}].name"), message);
            }
            if existing.len() > 1 {
                let known = existing.iter().map(|policy| policy.template.name.clone());
                errors.add(
                    format!("policies[{number}].name"),
                    lookup_error(ORGANIZATION_LABEL, t!(policy_files.noun_policy), name, known),
                );
            }
            reject_removed_actions(number, body, &action_diff.removed, errors);
            let existing = existing.first().copied();
            let id = existing.map_or_else(|| TemplateId(new_id()), |policy| policy.id);
            // Skip validation for an unchanged policy, which could refer to a team that has since been deleted.
            if let Some(same) =
                existing.filter(|policy| export::to_policy_body(&policy.template, &facts.roster) == *body)
            {
                all.push(DeclaredPolicy { name, id, version: same.version, scope: Some(same.template.scope) });
                continue;
            }
            let template = validate_policy(number, body, existing, facts, &action_diff.known, errors);
            let differs = |existing: &&Policy| template.as_ref().is_some_and(|template| existing.template != *template);
            let version = existing.map_or(1, |existing| existing.version + u32::from(differs(&existing)));
            all.push(DeclaredPolicy { name, id, version, scope: template.as_ref().map(|template| template.scope) });
            match (template, existing) {
                (Some(template), None) => changes.push(Change::Create { policy: id, template }),
                (Some(template), Some(existing)) if existing.template != template => {
                    changes.push(Change::Save { policy: id, base: existing.version, template });
                }
                _ => {}
            }
        }
        (all, changes)
    }

    /// Resolves the file's bindings. Each must bind one of the file's policies to a resource of that policy's scope.
    fn resolve_bindings(
        &self,
        policies: &[DeclaredPolicy],
        facts: &Facts,
        errors: &mut FieldErrors,
    ) -> Vec<DeclaredBinding> {
        let mut all: Vec<DeclaredBinding> = Vec::new();
        let by_name = names::Index::new(policies, |policy| policy.name);
        for (number, entry) in self.bindings.iter().enumerate().filter(|(_, entry)| entry.schedule.is_none()) {
            let at = |key: &str| format!("bindings[{number}]{}{key}", if key.is_empty() { "" } else { "." });
            let place = entry
                .place(&facts.resources, ORGANIZATION_LABEL)
                .map_err(|(key, message)| errors.add(at(key), message))
                .ok();
            if entry.policy.is_empty() {
                errors.add(at(""), t!(schedules.binding_names_nothing));
                continue;
            }
            let found = by_name.find(&entry.policy);
            let Some(policy) = names::exact_or_only(&found, &entry.policy, |policy| policy.name) else {
                // Limit the policy names in the error, because they're collected again for each invalid binding.
                let some = if found.is_empty() { policies.iter().take(MAX_LISTED_NAMES + 1).collect() } else { found };
                let known = some.into_iter().map(|policy| policy.name.to_owned());
                errors.add(
                    at("policy"),
                    lookup_error(t!(policy_files.holder_file), t!(policy_files.noun_policy), &entry.policy, known),
                );
                continue;
            };
            let (Some(place), Some(scope)) = (place, policy.scope) else { continue };
            if place.scope() != scope {
                let message = t!(policy_files.binding_wrong_scope, policy = policy.name, scope);
                errors.add(at(place.scope().into_str()), message);
            } else if all.iter().any(|other| other.policy == policy.id && other.place == place) {
                errors.add(at(""), t!(policy_files.bound_twice, policy = policy.name));
            } else {
                all.push(DeclaredBinding { policy: policy.id, version: policy.version, place, mode: entry.mode });
            }
        }
        all
    }
}

/// Adds an error for each action that the policy refers to but the file removes.
fn reject_removed_actions(number: usize, body: &PolicyBody, removed: &BTreeSet<Action>, errors: &mut FieldErrors) {
    for (field, keys) in [("actions", &body.actions), ("exceptActions", &body.exceptions())] {
        let named = keys.iter().filter_map(|key| key.trim().to_ascii_lowercase().parse::<Action>().ok());
        for action in named.filter(|action| removed.contains(action)) {
            let message = t!(policy_files.action_not_in_file, action);
            errors.add(format!("policies[{number}].{field}"), message);
        }
    }
}

/// Validates a policy from the file, and reports its errors under `policies[number]`.
fn validate_policy(
    number: usize,
    body: &PolicyBody,
    existing: Option<&Policy>,
    facts: &Facts,
    known_actions: &Actions,
    errors: &mut FieldErrors,
) -> Option<Template> {
    let checked = match existing {
        Some(existing) => body.check_as_version_of(&existing.template, &facts.roster, known_actions),
        None => body.check_for_save(&facts.roster, known_actions),
    };
    let result = checked.map_err(|found| {
        for error in found.0 {
            errors.add(format!("policies[{number}].{}", error.field), error.message);
        }
    });
    result.ok()
}
