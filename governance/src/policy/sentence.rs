//! Summarizes a policy in one sentence, which users see before they save it.

use super::approvals::NeededApprovals;
use super::protects::exceptions_suffix;
use super::{Conditions, Template, TimeMatch, UnknownTrigger, Weekday, describe_environments};
use crate::organization::action::{Action, Actions, Category, Definition};
use crate::organization::people::Roster;
use crate::support::letters::capital;
use crate::support::list::join_with_conjunction;
use crate::timing::zone::Tz;
use std::collections::BTreeSet;

impl Template {
    /// Returns a summary such as "Deployments to production need 2 approvals from 2 different teams, including 1 from
    /// SRE, on weekdays 18:00–09:00 (Europe/Istanbul); the requester can't approve; after 4 hours approvers are
    /// reminded."
    ///
    /// The scope is omitted, because it limits where the policy can be bound and not what it requires.
    pub fn sentence(&self, roster: &Roster, known_actions: &Actions, organization_zone: Tz) -> String {
        self.sentence_in_place(None, None, roster, known_actions, organization_zone)
    }

    /// Like [`Self::sentence`]. `place` is from [`Self::describe_place`]. `teams` names the approvers of a policy that
    /// names none itself.
    pub(crate) fn sentence_in_place(
        &self,
        place: Option<String>,
        teams: Option<String>,
        roster: &Roster,
        known_actions: &Actions,
        organization_zone: Tz,
    ) -> String {
        let needs = if self.actions.is_empty() { t!(policy.needs_singular) } else { t!(policy.needs_plural) };
        let what = describe_subject(self, place, known_actions);
        if self.can_never_apply(known_actions)
            && self.actions.iter().all(|action| known_actions.definition(*action).is_some())
        {
            return t!(policy.never_applies, what);
        }
        let approvals = self.describe_approvals(teams, roster);
        let others = [self.conditions.describe_schedule(), self.conditions.describe_changes()];
        let names_hours = self.conditions.limits_time() || others.iter().all(Option::is_none);
        let hours = names_hours.then(|| describe_hours(&self.conditions, organization_zone));
        let when = hours.into_iter().chain(others.into_iter().flatten()).collect::<Vec<_>>().join(", ");
        let requester = if self.requester_can_approve {
            t!(policy.requester_can_approve)
        } else {
            t!(policy.requester_cannot_approve)
        };
        let confirmed = if self.require_step_up { t!(policy.must_confirm) } else { "" };
        let delegates = if self.allow_delegates { t!(policy.delegates_can_approve) } else { "" };
        let chat = if self.accepts_chat_approvals() { t!(policy.can_decide_in_chat) } else { "" };
        let proved = if self.conditions.unknown_trigger == Some(UnknownTrigger::BlockUnproved) {
            t!(policy.must_prove_starter)
        } else {
            ""
        };
        let reason = if self.conditions.require_reason { t!(policy.reason_required) } else { "" };
        let reminders = self.reminders.as_ref().map(|reminders| reminders.sentence(roster));
        let clauses = self.requirement_clauses().into_iter().chain(reminders);
        let clauses: String = clauses.map(|clause| format!("; {clause}")).collect();
        t!(
            policy.sentence,
            what,
            needs,
            approvals,
            when,
            reason,
            requester,
            confirmed,
            delegates,
            chat,
            proved,
            clauses
        )
    }

    fn describe_approvals(&self, teams: Option<String>, roster: &Roster) -> String {
        let names = self.approver_names(roster);
        let approvers = (!names.is_empty()).then(|| join_with_conjunction(&names, t!(policy.or))).or(teams);
        let needed = NeededApprovals { approvers, ..self.quorum.needed(roster) };
        match needed.phrase() {
            None => t!(policy.no_approval).to_owned(),
            Some(phrase) if self.approvers.is_some() && names.is_empty() => {
                t!(policy.no_one_can_give, approvals = phrase)
            }
            Some(phrase) => phrase,
        }
    }
}

/// The maximum number of actions to list in full.
const MAX_LISTED_ACTIONS: usize = 4;

fn describe_subject(
    Template { actions, except_actions, conditions, .. }: &Template,
    place: Option<String>,
    known_actions: &Actions,
) -> String {
    let definitions: Vec<Option<&Definition>> =
        actions.iter().map(|action| known_actions.definition(*action)).collect();
    let noun = |(action, definition): (&Action, &Option<&Definition>)| {
        definition.map_or_else(|| action.to_string(), |definition| definition.noun().into_owned())
    };
    let names: Vec<String> = actions.iter().zip(&definitions).map(noun).collect();
    let category = |category: Category| {
        let all = known_actions.all().filter(|definition| definition.category() == category);
        all.map(|definition| definition.action).eq(actions.iter().copied())
    };
    let subject = if names.is_empty() {
        t!(policy.every_action).to_owned()
    } else if category(Category::Project) {
        t!(policy.all_project_actions).to_owned()
    } else if category(Category::Cluster) {
        t!(policy.all_cluster_actions).to_owned()
    } else if names.len() > MAX_LISTED_ACTIONS {
        let others = names.len() + 1 - MAX_LISTED_ACTIONS;
        t!(policy.actions_and_others, actions = names[..MAX_LISTED_ACTIONS - 1].join(", "), count = others)
    } else {
        join_with_conjunction(&names, t!(policy.and))
    };
    let environments: Vec<String> = conditions.environments.iter().cloned().collect();
    let mut exceptions = exceptions_suffix(except_actions, known_actions);
    // Without the commas, "of all projects except…" would read as an exception among the projects.
    if place.is_some() && !exceptions.is_empty() {
        exceptions = format!(",{exceptions},");
    }
    let is_to_environments = !actions.is_empty()
        && !environments.is_empty()
        && definitions.iter().all(|definition| definition.is_some_and(Definition::uses_to_preposition));
    let place = match place.or_else(|| (!environments.is_empty()).then(|| describe_environments(&environments))) {
        None => String::new(),
        Some(place) if is_to_environments => t!(policy.to_place, place),
        Some(place) => t!(policy.in_place, place),
    };
    let labels = conditions.labels.sentence().map(|labels| format!(" {labels}")).unwrap_or_default();
    capital(&format!("{subject}{place}{labels}{exceptions}"))
}

fn describe_hours(conditions: &Conditions, organization_zone: Tz) -> String {
    let Conditions {
        environments: _,
        labels: _,
        weekdays,
        hours,
        timezone: _,
        time_match,
        changes: _,
        require_reason: _,
        unknown_trigger: _,
        during: _,
        require_ticket: _,
    } = conditions;
    let days = describe_days(weekdays);
    let hours = hours.map(|hours| format!("{:02}:00–{:02}:00", hours.start(), hours.end()));
    let when = match (days, hours) {
        (None, None) => return t!(policy.at_any_time).to_owned(),
        (Some(days), None) => days,
        (None, Some(hours)) => t!(policy.daily, hours),
        (Some(days), Some(hours)) => match *time_match {
            TimeMatch::All => format!("{days} {hours}"),
            TimeMatch::Any => t!(policy.days_and_daily, days, hours),
        },
    };
    format!("{when} ({})", conditions.zone(organization_zone))
}

fn describe_days(days: &BTreeSet<Weekday>) -> Option<String> {
    use Weekday::{Friday, Monday, Saturday, Sunday, Thursday, Tuesday, Wednesday};
    if days.is_empty() {
        None
    } else if *days == BTreeSet::from([Monday, Tuesday, Wednesday, Thursday, Friday]) {
        Some(t!(policy.on_weekdays).to_owned())
    } else if *days == BTreeSet::from([Saturday, Sunday]) {
        Some(t!(policy.at_weekends).to_owned())
    } else if days.len() == 7 {
        Some(t!(policy.every_day).to_owned())
    } else {
        let names: Vec<String> = days.iter().map(|day| t!(policy.day_plural, day = day.title())).collect();
        Some(t!(policy.on_named_days, days = join_with_conjunction(&names, t!(policy.and))))
    }
}
