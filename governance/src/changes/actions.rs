//! Validates, applies and describes changes to custom actions.

use super::apply::{ChangeEvent, Edit, Obstacle};
use crate::action::{Action, CustomAction, Definition};
use crate::event::Happening;
use crate::letters::capital;
use crate::payload::Digest;
use crate::policy::Template;
use crate::policy::words::FieldChange;
use crate::resources::Target;

impl Edit<'_> {
    pub(super) fn create_action(&mut self, action: &CustomAction) -> Result<ChangeEvent, Obstacle> {
        if let Some(known) = self.actions.own(action.definition.action) {
            let says = if known.archived { t!(actions.key_archived) } else { t!(actions.key_taken) };
            return Err(Obstacle::Field("key", says.to_owned()));
        }
        Ok(self.put_action(action.clone(), Happening::ActionCreated))
    }

    /// Returns `None` if nothing changes. An archived action stays archived.
    pub(super) fn change_action(&mut self, to: &CustomAction, base: Digest) -> Result<Option<ChangeEvent>, Obstacle> {
        let before = self.own_action(to.definition.action)?.clone();
        let after = CustomAction { archived: before.archived, ..to.clone() };
        if before.digest() != base {
            return Err(Obstacle::Conflict(t!(actions.changed_meanwhile, action = after.definition.action)));
        }
        let differences = differences(&before, &after);
        if differences.is_empty() {
            return Ok(None);
        }
        self.keeps_its_gates(&before.definition, &after.definition)?;
        let says: Vec<String> = differences.into_iter().map(|(_, says)| says).collect();
        Ok(Some(self.put_action(after, Happening::ActionChanged { change: says.join("; ") })))
    }

    pub(super) fn archive_action(&mut self, action: Action) -> Result<Option<ChangeEvent>, Obstacle> {
        let before = self.own_action(action)?.clone();
        if before.archived {
            return Ok(None);
        }
        if let Some(policy) = self.set.by_name().into_iter().find(|policy| names_action(&policy.template, action)) {
            return Err(Obstacle::Conflict(t!(actions.named_by_policy, policy = policy.template.name, action)));
        }
        Ok(Some(self.put_action(CustomAction { archived: true, ..before }, Happening::ActionArchived)))
    }

    pub(super) fn restore_action(&mut self, action: Action) -> Result<Option<ChangeEvent>, Obstacle> {
        let before = self.own_action(action)?.clone();
        if !before.archived {
            return Ok(None);
        }
        Ok(Some(self.put_action(CustomAction { archived: false, ..before }, Happening::ActionRestored)))
    }

    /// Checks that the template's custom actions exist and aren't archived. Actions that the previous version already
    /// names are exempt.
    pub(super) fn knows_actions_of(&self, template: &Template, before: Option<&Template>) -> Result<(), Obstacle> {
        let named = template.actions.iter().chain(&template.except_actions);
        let new = named.filter(|action| !before.is_some_and(|before| names_action(before, **action)));
        for action in new.filter(|action| matches!(action, Action::Custom(_))) {
            self.actions.find(action.key()).map_err(|unknown| Obstacle::Conflict(unknown.to_string()))?;
        }
        Ok(())
    }

    fn put_action(&mut self, action: CustomAction, happening: Happening) -> ChangeEvent {
        let subject = format!("action {}", action.definition.action);
        self.actions = self.actions.clone().with(action);
        ChangeEvent { subject, place: None, happening }
    }

    fn own_action(&self, action: Action) -> Result<&CustomAction, Obstacle> {
        match (action, self.actions.own(action)) {
            (_, Some(own)) => Ok(own),
            (Action::Custom(_), None) => Err(Obstacle::Gone(t!(policy_changes.gone_action))),
            (built_in, None) => Err(Obstacle::Conflict(t!(actions.built_in_is_fixed, action = built_in))),
        }
    }

    /// Checks that the new definition doesn't let requests bypass a policy or an active freeze.
    fn keeps_its_gates(&self, before: &Definition, after: &Definition) -> Result<(), Obstacle> {
        if let Some(loss) = self.set.lost_by(after, self.directory) {
            return Err(Obstacle::Conflict(t!(
                actions.gets_around_policy,
                action = after.action,
                policy = loss.policy,
                target = loss.target
            )));
        }
        let lifted = before.blocked_by_freeze && !after.blocked_by_freeze;
        let frozen = self.directory.environments().find(|environment| lifted && environment.freeze.is_some());
        match frozen {
            Some(environment) => Err(Obstacle::Conflict(t!(
                actions.blocked_by_freeze,
                environment = self.directory.name(&Target::of(environment)),
                action = after.action
            ))),
            None => Ok(()),
        }
    }
}

/// Whether a template explicitly lists or excludes this action.
fn names_action(template: &Template, action: Action) -> bool {
    template.actions.contains(&action) || template.except_actions.contains(&action)
}

/// Returns each field that differs between two versions of an action, with a description of the change.
pub(crate) fn differences(before: &CustomAction, after: &CustomAction) -> Vec<(FieldChange, String)> {
    let (old, new) = (&before.definition, &after.definition);
    let field = |name: &str, was: String, is: String, says: String| {
        (was != is).then(|| (FieldChange { field: name.to_owned(), was, is }, says))
    };
    let word = |name: &str, was: &str, is: &str| {
        let says = t!(actions.changed_field, field = name.to_lowercase(), old = was, new = is);
        field(name, capital(was), capital(is), says)
    };
    let description = |definition: &Definition| match &*definition.description {
        "" => t!(actions.no_description).to_owned(),
        text => text.to_owned(),
    };
    let frozen = |definition: &Definition| {
        if definition.blocked_by_freeze { t!(actions.freeze_blocked) } else { t!(actions.freeze_allowed) }.to_owned()
    };
    let newer = |definition: &Definition| {
        if definition.replaces_older { t!(actions.newer_replace) } else { t!(actions.newer_leave_open) }
    };
    let (schema_was, schema_is, schema_says) = match (&before.payload_schema, &after.payload_schema) {
        (None, Some(_)) => (t!(actions.schema_none), t!(actions.schema_required), t!(actions.added_schema)),
        (Some(_), None) => (t!(actions.schema_required), t!(actions.schema_none), t!(actions.removed_schema)),
        (was, is) if was == is => ("", "", ""),
        _ => (t!(actions.schema_old), t!(actions.schema_new), t!(actions.changed_schema)),
    };
    let parts = [
        field(
            t!(actions.field_name),
            old.name.to_string(),
            new.name.to_string(),
            t!(actions.renamed, old = old.name, new = new.name),
        ),
        word(t!(actions.field_verb), &old.verb, &new.verb),
        field(
            t!(actions.field_description),
            description(old),
            description(new),
            t!(actions.changed_description).to_owned(),
        ),
        word(t!(actions.field_risk), old.risk.word(), new.risk.word()),
        word(t!(actions.field_targets), &targets(old), &targets(new)),
        word(t!(actions.field_type), old.kind.word(), new.kind.word()),
        field(
            t!(actions.field_freeze),
            frozen(old),
            frozen(new),
            if new.blocked_by_freeze { t!(actions.let_freezes_block) } else { t!(actions.let_run_in_freezes) }
                .to_owned(),
        ),
        field(
            t!(actions.field_newer),
            newer(old).to_owned(),
            newer(new).to_owned(),
            if new.replaces_older { t!(actions.let_newer_replace) } else { t!(actions.let_newer_leave_open) }
                .to_owned(),
        ),
        field(t!(actions.field_schema), schema_was.to_owned(), schema_is.to_owned(), schema_says.to_owned()),
    ];
    parts.into_iter().flatten().collect()
}

/// Summarizes a new action: "High risk. Target: environment. Blocked during a freeze."
pub(crate) fn sentence(action: &CustomAction) -> String {
    let CustomAction { definition, payload_schema, .. } = action;
    let mut says = t!(actions.summary, risk = capital(definition.risk.word()), targets = targets(definition));
    let more = [
        (definition.blocked_by_freeze, t!(actions.summary_freeze)),
        (definition.replaces_older, t!(actions.summary_newer)),
        (payload_schema.is_some(), t!(actions.summary_schema)),
    ];
    more.into_iter().filter(|(holds, _)| *holds).for_each(|(_, sentence)| says.push_str(sentence));
    says
}

fn targets(definition: &Definition) -> String {
    definition.targets.iter().map(|kind| kind.word()).collect::<Vec<_>>().join(" or ")
}
