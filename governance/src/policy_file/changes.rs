//! Computes the changes that make an organization match a policy file.

use super::{LISTED, PolicyFile, named, unknown};
use crate::action::{Action, Actions, CustomAction, Definition};
use crate::facts::Facts;
use crate::fields::FieldErrors;
use crate::ids::{BindingId, TemplateId};
use crate::names;
use crate::policy::{Binding, Change, ChangeSet, Mode, Place, Policy, PolicyBody, Scope, Template};
use std::collections::BTreeSet;
use uuid::Uuid;

/// The phrase for the organization in lookup errors.
const HOLDER: &str = t!(policy_files.holder_organization);

/// A policy that the file declares.
struct Named<'a> {
    name: &'a str,
    id: TemplateId,
    /// The policy's version after the file is applied.
    version: u32,
    /// `None` if the policy is invalid, in which case its bindings aren't checked against it.
    scope: Option<Scope>,
}

/// The changes to custom actions that the file causes.
struct Own {
    /// The changes that create, update and restore actions. They're applied before policies refer to the actions.
    first: Vec<Change>,
    /// The actions that are missing from the file. They're archived once no policy refers to them.
    gone: BTreeSet<Action>,
    /// All actions after the changes. Includes the removed ones, so a policy that refers to one gets only the error
    /// about its removal.
    known: Actions,
}

/// A binding that the file declares.
struct Wanted {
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
    pub fn changes(&self, facts: &Facts, mut mint: impl FnMut() -> Uuid) -> Result<ChangeSet, FieldErrors> {
        let mut errors = FieldErrors::default();
        let own = self.own_actions(facts.directory.actions(), &mut errors);
        let (named, changes) = self.policies(facts, &own, &mut mint, &mut errors);
        let wanted = self.wanted(&named, facts, &mut errors);
        let kept: BTreeSet<TemplateId> = named.iter().map(|policy| policy.id).collect();
        let bindings = || facts.policies.bindings.iter().filter(|binding| kept.contains(&binding.policy));
        let meets =
            |binding: &Binding, wanted: &Wanted| binding.policy == wanted.policy && binding.place == wanted.place;

        let mut set = ChangeSet::default();
        let ended = bindings().filter(|binding| !wanted.iter().any(|wanted| meets(binding, wanted)));
        set.changes.extend(ended.map(|binding| Change::Unbind { binding: binding.id }));
        let mut gone: Vec<&Policy> =
            facts.policies.policies.iter().filter(|policy| !kept.contains(&policy.id)).collect();
        gone.sort_by(|a, b| a.template.name.cmp(&b.template.name));
        set.changes.extend(gone.into_iter().map(|policy| Change::Archive { policy: policy.id }));
        set.changes.extend(own.first);
        set.changes.extend(changes);
        set.changes.extend(own.gone.into_iter().map(|action| Change::ArchiveAction { action }));
        for wanted in &wanted {
            match bindings().find(|binding| meets(binding, wanted)) {
                Some(there) if there.mode == wanted.mode => {}
                Some(there) => set.changes.push(Change::SetMode { binding: there.id, mode: wanted.mode }),
                None => set.changes.push(Change::Bind {
                    binding: BindingId(mint()),
                    policy: wanted.policy,
                    version: wanted.version,
                    place: wanted.place,
                    mode: wanted.mode,
                }),
            }
        }
        // Run the checks that protect policies and freezes from redefined actions here, so plans report them too.
        if self.actions.is_some()
            && errors.is_empty()
            && let Err(obstacle) = set.applied(facts)
        {
            errors.add("actions", obstacle.says());
        }
        errors.or(set)
    }

    /// Computes the changes that make the custom actions match the file. There are none if the file has no `actions`
    /// key.
    fn own_actions(&self, now: &Actions, errors: &mut FieldErrors) -> Own {
        let mut own = Own { first: Vec::new(), gone: BTreeSet::new(), known: now.clone() };
        let Some(bodies) = &self.actions else { return own };
        let mut named: BTreeSet<Action> = BTreeSet::new();
        for (number, body) in bodies.iter().enumerate() {
            let checked = body.check().map_err(|found| {
                for error in found.0 {
                    errors.add(format!("actions[{number}].{}", error.field), error.message);
                }
            });
            let Ok(action) = checked else {
                // Register an action that's invalid apart from its key, so policies can still refer to it.
                if let Ok(key @ Action::Custom(_)) = body.key.trim().to_ascii_lowercase().parse() {
                    named.insert(key);
                    let definition = Definition::plain(key);
                    own.known = own.known.with(CustomAction { definition, payload_schema: None, archived: false });
                }
                continue;
            };
            let key = action.definition.action;
            if !named.insert(key) {
                let says = t!(policy_files.action_key_twice, key);
                errors.add(format!("actions[{number}].key"), says);
                continue;
            }
            own.known = own.known.with(action.clone());
            let Some(there) = now.own(key) else {
                own.first.push(Change::CreateAction { action });
                continue;
            };
            if there.archived {
                own.first.push(Change::RestoreAction { action: key });
            }
            if *there != (CustomAction { archived: there.archived, ..action.clone() }) {
                own.first.push(Change::ChangeAction { action, base: there.digest() });
            }
        }
        let live = now.custom().filter(|own| !own.archived).map(|own| own.definition.action);
        own.gone = live.filter(|action| !named.contains(action)).collect();
        own
    }

    /// Returns the file's policies, and the changes that create or update them.
    fn policies(
        &self,
        facts: &Facts,
        own: &Own,
        mint: &mut impl FnMut() -> Uuid,
        errors: &mut FieldErrors,
    ) -> (Vec<Named<'_>>, Vec<Change>) {
        let (mut all, mut changes): (Vec<Named>, _) = (Vec::new(), Vec::new());
        let stored = names::Index::new(&facts.policies.policies, |policy| policy.template.name.as_str());
        // Track the existing policies and new names seen so far, to detect duplicates.
        let (mut kept, mut new) = (BTreeSet::new(), BTreeSet::new());
        for (number, body) in self.policies.iter().enumerate() {
            let name = body.name.trim();
            let there = stored.find(name);
            // Existing policies with equivalent names are told apart by their exact spelling.
            let first = match there[..] {
                [there] => kept.insert(there.id),
                _ => new.insert(names::key(name)),
            };
            if !first {
                let says = t!(policy_files.policy_name_twice, name);
                errors.add(format!("policies[{number}].name"), says);
            }
            if there.len() > 1 {
                let known = there.iter().map(|policy| policy.template.name.clone());
                errors.add(
                    format!("policies[{number}].name"),
                    unknown(HOLDER, t!(policy_files.noun_policy), name, known),
                );
            }
            gone_actions(number, body, &own.gone, errors);
            let there = there.first().copied();
            let id = there.map_or_else(|| TemplateId(mint()), |policy| policy.id);
            // Skip validation for an unchanged policy, which could refer to a team that has since been deleted.
            if let Some(same) = there.filter(|policy| named::body(&policy.template, &facts.roster) == *body) {
                all.push(Named { name, id, version: same.version, scope: Some(same.template.scope) });
                continue;
            }
            let template = checked(number, body, facts, &own.known, errors);
            let differs = |there: &&Policy| template.as_ref().is_some_and(|template| there.template != *template);
            let version = there.map_or(1, |there| there.version + u32::from(differs(&there)));
            all.push(Named { name, id, version, scope: template.as_ref().map(|template| template.scope) });
            match (template, there) {
                (Some(template), None) => changes.push(Change::Create { policy: id, template }),
                (Some(template), Some(there)) if there.template != template => {
                    changes.push(Change::Save { policy: id, base: there.version, template });
                }
                _ => {}
            }
        }
        (all, changes)
    }

    /// Resolves the file's bindings. Each must bind one of the file's policies to a place of that policy's scope.
    fn wanted(&self, policies: &[Named], facts: &Facts, errors: &mut FieldErrors) -> Vec<Wanted> {
        let mut all: Vec<Wanted> = Vec::new();
        let by_name = names::Index::new(policies, |policy| policy.name);
        for (number, entry) in self.bindings.iter().enumerate() {
            let at = |key: &str| format!("bindings[{number}]{}{key}", if key.is_empty() { "" } else { "." });
            let place = entry.place(&facts.directory, HOLDER).map_err(|(key, says)| errors.add(at(key), says)).ok();
            let found = by_name.find(&entry.policy);
            let Some(policy) = names::declared(&found, &entry.policy, |policy| policy.name) else {
                // Limit the list, because it's built for each invalid binding.
                let some = if found.is_empty() { policies.iter().take(LISTED + 1).collect() } else { found };
                let known = some.into_iter().map(|policy| policy.name.to_owned());
                errors.add(
                    at("policy"),
                    unknown(t!(policy_files.holder_file), t!(policy_files.noun_policy), &entry.policy, known),
                );
                continue;
            };
            let (Some(place), Some(scope)) = (place, policy.scope) else { continue };
            if place.scope() != scope {
                let says = t!(policy_files.binding_wrong_scope, policy = policy.name, scope);
                errors.add(at(place.scope().word()), says);
            } else if all.iter().any(|other| other.policy == policy.id && other.place == place) {
                errors.add(at(""), t!(policy_files.bound_twice, policy = policy.name));
            } else {
                all.push(Wanted { policy: policy.id, version: policy.version, place, mode: entry.mode });
            }
        }
        all
    }
}

/// Adds an error for each action that the policy refers to but the file removes.
fn gone_actions(number: usize, body: &PolicyBody, gone: &BTreeSet<Action>, errors: &mut FieldErrors) {
    for (field, keys) in [("actions", &body.actions), ("exceptActions", &body.except_actions)] {
        let named = keys.iter().filter_map(|key| key.trim().to_ascii_lowercase().parse::<Action>().ok());
        for action in named.filter(|action| gone.contains(action)) {
            let says = t!(policy_files.action_not_in_file, action);
            errors.add(format!("policies[{number}].{field}"), says);
        }
    }
}

/// Validates a policy from the file, and reports its errors under `policies[number]`.
fn checked(
    number: usize,
    body: &PolicyBody,
    facts: &Facts,
    known: &Actions,
    errors: &mut FieldErrors,
) -> Option<Template> {
    let told = body.check_for_save(&facts.roster, known).map_err(|found| {
        for error in found.0 {
            errors.add(format!("policies[{number}].{}", error.field), error.message);
        }
    });
    told.ok()
}
