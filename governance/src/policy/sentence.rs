//! Summarizes a policy in one sentence, which users see before they save it.

use super::approvals::{NeededApprovals, list};
use super::protects::but_for;
use super::{Conditions, Template, TimeMatch, UnknownTrigger, Weekday};
use crate::action::{Action, Actions, Category, Definition};
use crate::letters::capital;
use crate::people::Roster;
use crate::zone::Tz;
use std::collections::BTreeSet;

impl Template {
    /// Returns a summary such as "Deployments to production need 2 approvals from 2 different teams, including 1 from
    /// SRE, on weekdays 18:00–09:00 (Europe/Istanbul); the requester can't approve; after 4 hours approvers are
    /// reminded."
    ///
    /// The scope is omitted, because it limits where the policy can be bound and not what it requires.
    pub fn sentence(&self, roster: &Roster, known: &Actions, organization_zone: Tz) -> String {
        let needs = if self.actions.is_empty() { t!(policy.needs_singular) } else { t!(policy.needs_plural) };
        let what = what(self, known);
        if self.can_never_apply(known) && self.actions.iter().all(|action| known.definition(*action).is_some()) {
            return t!(policy.never_applies, what);
        }
        let approvals = self.approvals_in_words(roster);
        let when = when(&self.conditions, organization_zone);
        let requester = if self.requester_can_approve {
            t!(policy.requester_can_approve)
        } else {
            t!(policy.requester_cannot_approve)
        };
        let confirmed = if self.require_step_up { t!(policy.must_confirm) } else { "" };
        let delegates = if self.allow_delegates { t!(policy.delegates_can_approve) } else { "" };
        let proved = if self.conditions.unknown_trigger == Some(UnknownTrigger::BlockUnproved) {
            t!(policy.must_prove_starter)
        } else {
            ""
        };
        let reason = if self.conditions.require_reason { t!(policy.reason_required) } else { "" };
        let told = self.reminders.as_ref().map(|reminders| format!("; {}", reminders.sentence(roster)));
        let told = told.unwrap_or_default();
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
            proved,
            reminders = told
        )
    }

    fn approvals_in_words(&self, roster: &Roster) -> String {
        let names = self.approver_names(roster);
        let approvers = (!names.is_empty()).then(|| list(&names, t!(policy.or)));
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
const NAMED: usize = 4;

fn what(Template { actions, except_actions, conditions, .. }: &Template, known: &Actions) -> String {
    let definitions: Vec<Option<&Definition>> = actions.iter().map(|action| known.definition(*action)).collect();
    let noun = |(action, definition): (&Action, &Option<&Definition>)| {
        definition.map_or_else(|| action.to_string(), |definition| definition.noun().into_owned())
    };
    let names: Vec<String> = actions.iter().zip(&definitions).map(noun).collect();
    let category = |category: Category| {
        let all = known.all().filter(|definition| definition.category() == category);
        all.map(|definition| definition.action).eq(actions.iter().copied())
    };
    let subject = if names.is_empty() {
        t!(policy.every_action).to_owned()
    } else if category(Category::Project) {
        t!(policy.all_project_actions).to_owned()
    } else if category(Category::Cluster) {
        t!(policy.all_cluster_actions).to_owned()
    } else if names.len() > NAMED {
        let others = names.len() + 1 - NAMED;
        t!(policy.actions_and_others, actions = names[..NAMED - 1].join(", "), count = others)
    } else {
        list(&names, t!(policy.and))
    };
    let environments: Vec<String> = conditions.environments.iter().cloned().collect();
    let lead_there = definitions.iter().all(|definition| definition.is_some_and(Definition::leads_to));
    let place = match environments.is_empty() {
        true => String::new(),
        false if !actions.is_empty() && lead_there => {
            t!(policy.to_environments, environments = list(&environments, t!(policy.or)))
        }
        false => t!(policy.in_environments, environments = list(&environments, t!(policy.or))),
    };
    let labels = conditions.labels.sentence().map(|labels| format!(" {labels}")).unwrap_or_default();
    capital(&format!("{subject}{place}{labels}{}", but_for(except_actions, known)))
}

fn when(conditions: &Conditions, organization_zone: Tz) -> String {
    let Conditions {
        environments: _,
        labels: _,
        weekdays,
        hours,
        timezone: _,
        time_match,
        require_reason: _,
        unknown_trigger: _,
    } = conditions;
    let days = days(weekdays);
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

fn days(days: &BTreeSet<Weekday>) -> Option<String> {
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
        Some(t!(policy.on_named_days, days = list(&names, t!(policy.and))))
    }
}
