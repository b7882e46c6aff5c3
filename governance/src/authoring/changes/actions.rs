//! Validates, applies and describes changes to custom actions.

use super::apply::{ChangeError, ChangeEvent, PolicyWorkingCopy};
use crate::event::EventDetail;
use crate::organization::action::{Action, CustomAction, Definition};
use crate::organization::resources::{BoundSchedule, Target};
use crate::payloads::payload::Digest;
use crate::policy::describe::FieldChange;
use crate::policy::{Mode, Template};
use crate::support::letters::capital;
use crate::support::visible::one_line;

/// Most schemas are far shorter. The audit log is permanent, so it doesn't take one of any length.
const MAX_SCHEMA_CHARS_IN_EVENT: usize = 2_000;

impl PolicyWorkingCopy<'_> {
    pub(super) fn create_action(&mut self, action: &CustomAction) -> Result<ChangeEvent, ChangeError> {
        if let Some(existing) = self.actions.custom_for(action.definition.action) {
            let message = if existing.archived { t!(actions.key_archived) } else { t!(actions.key_taken) };
            return Err(ChangeError::Field("key", message.to_owned()));
        }
        Ok(self.put_action(action.clone(), EventDetail::ActionCreated))
    }

    /// Redefines an action if its digest is still `base`. Returns `None` if nothing changes. Never unarchives it.
    pub(super) fn change_action(
        &mut self,
        to: &CustomAction,
        base: Digest,
    ) -> Result<Option<ChangeEvent>, ChangeError> {
        let before = self.find_custom_action(to.definition.action)?.clone();
        let after = CustomAction { archived: before.archived, ..to.clone() };
        if before.digest() != base {
            return Err(ChangeError::Conflict(t!(actions.changed_meanwhile, action = after.definition.action)));
        }
        let differences = differences(&before, &after);
        if differences.is_empty() {
            return Ok(None);
        }
        self.check_no_bypass(&before.definition, &after.definition)?;
        let descriptions: Vec<String> = differences.into_iter().map(|(_, descriptions)| descriptions).collect();
        Ok(Some(self.put_action(after, EventDetail::ActionChanged { change: descriptions.join("; ") })))
    }

    pub(super) fn archive_action(&mut self, action: Action) -> Result<Option<ChangeEvent>, ChangeError> {
        let before = self.find_custom_action(action)?.clone();
        if before.archived {
            return Ok(None);
        }
        if let Some(policy) = self.set.by_name().into_iter().find(|policy| mentions_action(&policy.template, action)) {
            return Err(ChangeError::Conflict(t!(actions.named_by_policy, policy = policy.template.name, action)));
        }
        if let Some(bound) = self.schedules.iter().find(|bound| bound.schedule.mentions(action)) {
            return Err(ChangeError::Conflict(t!(schedules.action_named, schedule = bound.schedule.name)));
        }
        Ok(Some(self.put_action(CustomAction { archived: true, ..before }, EventDetail::ActionArchived)))
    }

    pub(super) fn restore_action(&mut self, action: Action) -> Result<Option<ChangeEvent>, ChangeError> {
        let before = self.find_custom_action(action)?.clone();
        if !before.archived {
            return Ok(None);
        }
        Ok(Some(self.put_action(CustomAction { archived: false, ..before }, EventDetail::ActionRestored)))
    }

    /// Checks that the template's custom actions exist and aren't archived. Actions that the previous version already
    /// names are exempt.
    pub(super) fn check_actions_available(
        &self,
        template: &Template,
        before: Option<&Template>,
    ) -> Result<(), ChangeError> {
        let named = template.actions.iter().chain(&template.except_actions);
        let new = named.filter(|action| !before.is_some_and(|before| mentions_action(before, **action)));
        for action in new.filter(|action| matches!(action, Action::Custom(_))) {
            self.actions.find(action.key()).map_err(|unknown| ChangeError::Conflict(unknown.to_string()))?;
        }
        Ok(())
    }

    fn put_action(&mut self, action: CustomAction, detail: EventDetail) -> ChangeEvent {
        let subject = format!("action {}", action.definition.action);
        self.actions = self.actions.clone().with(action);
        ChangeEvent { subject, place: None, detail }
    }

    fn find_custom_action(&self, action: Action) -> Result<&CustomAction, ChangeError> {
        match (action, self.actions.custom_for(action)) {
            (_, Some(custom)) => Ok(custom),
            (Action::Custom(_), None) => Err(ChangeError::Gone(t!(policy_changes.gone_action))),
            (built_in, None) => Err(ChangeError::Conflict(t!(actions.built_in_is_fixed, action = built_in))),
        }
    }

    /// Checks that the new definition doesn't let requests bypass a policy, a schedule or an active freeze.
    fn check_no_bypass(&self, before: &Definition, after: &Definition) -> Result<(), ChangeError> {
        if let Some(loss) = self.set.loss_from_redefinition(after, &self.facts.resources) {
            return Err(ChangeError::Conflict(t!(
                actions.gets_around_policy,
                action = after.action,
                policy = loss.policy,
                target = loss.target
            )));
        }
        let lifted = before.blocked_by_freeze && !after.blocked_by_freeze;
        let would_escape = |bound: &&BoundSchedule| {
            bound.bindings.iter().any(|binding| binding.mode == Mode::Enforce)
                && bound.schedule.covers(after.action, true)
                && !bound.schedule.covers(after.action, false)
        };
        if let Some(bound) = self.schedules.iter().filter(|_| lifted).find(would_escape) {
            return Err(ChangeError::Conflict(t!(
                schedules.action_covered,
                action = after.action,
                schedule = bound.schedule.name
            )));
        }
        let frozen = self.facts.resources.environments().find(|environment| lifted && environment.freeze.is_some());
        match frozen {
            Some(environment) => Err(ChangeError::Conflict(t!(
                actions.blocked_by_freeze,
                environment = self.facts.resources.name(&Target::for_environment(environment)),
                action = after.action
            ))),
            None => Ok(()),
        }
    }
}

/// Whether a template explicitly lists or excludes this action.
fn mentions_action(template: &Template, action: Action) -> bool {
    template.actions.contains(&action) || template.except_actions.contains(&action)
}

/// Returns each field that differs between two versions of an action, with a description of the change.
pub(crate) fn differences(before: &CustomAction, after: &CustomAction) -> Vec<(FieldChange, String)> {
    let (old, new) = (&before.definition, &after.definition);
    let field = |name: &str, was: String, is: String, summary: String| {
        (was != is).then(|| (FieldChange { field: name.to_owned(), was, is }, summary))
    };
    let choice_field = |name: &str, was: &str, is: &str| {
        let summary = t!(actions.changed_field, field = name.to_lowercase(), old = was, new = is);
        field(name, capital(was), capital(is), summary)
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
    let quote = |schema: &str| one_line(schema, MAX_SCHEMA_CHARS_IN_EVENT);
    let (schema_was, schema_is, schema_summary) = match (&before.payload_schema, &after.payload_schema) {
        (None, Some(new)) => {
            (t!(actions.schema_none), t!(actions.schema_required), t!(actions.added_schema, new = quote(new)))
        }
        (Some(old), None) => {
            (t!(actions.schema_required), t!(actions.schema_none), t!(actions.removed_schema, old = quote(old)))
        }
        (Some(old), Some(new)) if old != new => {
            let [old, new] = near_first_difference(old, new).map(|text| quote(&text));
            (t!(actions.schema_old), t!(actions.schema_new), t!(actions.changed_schema, old, new))
        }
        _ => ("", "", String::new()),
    };
    let parts = [
        field(
            t!(actions.field_name),
            old.name.to_string(),
            new.name.to_string(),
            t!(actions.renamed, old = old.name, new = new.name),
        ),
        choice_field(t!(actions.field_verb), &old.verb, &new.verb),
        field(
            t!(actions.field_description),
            description(old),
            description(new),
            t!(actions.changed_description, old = old.description, new = new.description),
        ),
        choice_field(t!(actions.field_risk), old.risk.into_str(), new.risk.into_str()),
        choice_field(t!(actions.field_targets), &format_targets(old), &format_targets(new)),
        choice_field(t!(actions.field_type), old.kind.into_str(), new.kind.into_str()),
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
        field(t!(actions.field_schema), schema_was.to_owned(), schema_is.to_owned(), schema_summary),
    ];
    parts.into_iter().flatten().collect()
}

/// Summarizes a new action: "High risk. Target: environment. Blocked during a freeze."
pub(crate) fn summarize(action: &CustomAction) -> String {
    let CustomAction { definition, payload_schema, .. } = action;
    let mut summary =
        t!(actions.summary, risk = capital(definition.risk.into_str()), targets = format_targets(definition));
    let optional_parts = [
        (definition.blocked_by_freeze, t!(actions.summary_freeze)),
        (definition.replaces_older, t!(actions.summary_newer)),
        (payload_schema.is_some(), t!(actions.summary_schema)),
    ];
    optional_parts.into_iter().filter(|(applies, _)| *applies).for_each(|(_, sentence)| summary.push_str(sentence));
    summary
}

fn format_targets(definition: &Definition) -> String {
    definition.targets.iter().map(|kind| kind.into_str()).collect::<Vec<_>>().join(" or ")
}

/// Leaves out the start of two texts, if it's too long for their first difference to be quoted.
fn near_first_difference(old: &str, new: &str) -> [String; 2] {
    let same = old.chars().zip(new.chars()).take_while(|(old, new)| old == new).count();
    [old, new].map(|text| match same.saturating_sub(MAX_SCHEMA_CHARS_IN_EVENT / 2) {
        0 => text.to_owned(),
        skipped => format!("…{}", String::from_iter(text.chars().skip(skipped))),
    })
}
