//! Describes each field of a template as text, to display a version and to compare versions.
//!
//! Pages, the REST API, policy change requests and the CLI share these texts, so an edit reads the same everywhere.
//! Members, teams and roles appear under their current names.

use super::protects::every_action;
use super::reminders::format_hours as in_hours;
use super::{Approvers, Conditions, Escalation, Hours, Quorum, Template, TicketRule, TimeMatch, UnknownTrigger};
use crate::organization::action::Actions;
use crate::organization::people::Roster;
use crate::payloads::danger::Danger;
use crate::support::letters::capital;
use crate::support::names::sort_key;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// A policy field with its value as text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FieldWords {
    /// The field's name, as the editor shows it.
    pub field: String,
    /// The field's value, as text.
    #[serde(rename = "says")]
    pub description: String,
}

/// A field that differs between two versions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct FieldChange {
    /// The field's name, as the editor shows it.
    pub field: String,
    /// The old value, as text.
    pub was: String,
    /// The new value, as text.
    pub is: String,
}

/// Describes every field, in the editor's order.
pub fn describe_fields(template: &Template, roster: &Roster, known_actions: &Actions) -> Vec<FieldWords> {
    let Template {
        name,
        description,
        scope,
        actions,
        except_actions,
        approvers,
        quorum,
        conditions,
        requester_can_approve,
        require_step_up,
        allow_delegates,
        allow_chat_approval,
        reminders,
        stage,
        wait_minutes,
        require_success_in,
    } = template;
    let approvers = approvers
        .as_ref()
        .map_or_else(|| t!(policy.approvers_open).to_owned(), |named| describe_approvers(named, quorum, roster));
    let different = (quorum.min_distinct_teams > 0).then(|| quorum.min_distinct_teams.to_string());
    let Conditions {
        environments,
        labels,
        weekdays,
        hours: hour_range,
        timezone,
        time_match,
        changes: dangers,
        require_reason,
        unknown_trigger,
        during,
        require_ticket,
    } = conditions;
    let minutes = |count: i64| t!(time.minutes, count);
    let or_none = |text: Option<String>| text.unwrap_or_else(|| t!(policy.none).to_owned());
    let both = if *time_match == TimeMatch::Any { t!(policy.match_either) } else { t!(policy.match_both) };
    let unknown = match unknown_trigger {
        Some(UnknownTrigger::Block) => t!(policy.unknown_starter_blocked),
        Some(UnknownTrigger::BlockUnproved) => t!(policy.unknown_starter_blocked_unproved),
        Some(UnknownTrigger::Allow) => t!(policy.unknown_starter_allowed),
        None => t!(policy.unknown_starter_default),
    };
    let zone = timezone.map_or(t!(policy.zone_of_organization), |zone| zone.name());
    let reminder = reminders.as_ref().and_then(|reminders| reminders.remind_after);
    let escalation = reminders.as_ref().and_then(|reminders| reminders.escalation);
    let escalation = escalation.map(|Escalation { after, to }| {
        t!(policy.escalation_value, team = roster.team_name(to), hours = in_hours(after))
    });
    let named: Vec<Cow<str>> = actions.iter().map(|action| known_actions.short_name(*action)).collect();
    let texts = [
        (t!(policy.field_name), name.clone()),
        (
            t!(policy.field_description),
            if description.is_empty() { t!(policy.none).to_owned() } else { description.clone() },
        ),
        (t!(policy.field_scope), capital(scope.into_str())),
        (
            t!(policy.field_actions),
            join_or_placeholder(
                named.iter().map(|name| &**name),
                &capital(&every_action(except_actions, known_actions)),
            ),
        ),
        (t!(policy.field_approvers), approvers),
        (t!(policy.field_approvals), quorum.min_approvals.to_string()),
        (t!(policy.field_different_teams), different.unwrap_or_else(|| t!(policy.any).to_owned())),
        (
            t!(policy.field_required_teams),
            join_sorted_names(quorum.required_team_ids.iter().map(|id| roster.team_name(*id))),
        ),
        (
            t!(policy.field_required_roles),
            join_sorted_names(quorum.required_org_roles.iter().map(|id| roster.role_name(*id))),
        ),
        (
            t!(policy.field_required_people),
            join_sorted_names(quorum.required_user_ids.iter().map(|id| roster.member_name(*id))),
        ),
        (t!(policy.field_requester_can_approve), yes_no(*requester_can_approve)),
        (
            t!(policy.field_confirm),
            if *require_step_up { t!(policy.confirm_required) } else { t!(policy.no) }.to_owned(),
        ),
        (t!(policy.field_delegates), yes_no(*allow_delegates)),
        (t!(policy.field_chat), yes_no(*allow_chat_approval)),
        (t!(policy.field_environments), join_or_placeholder(environments.iter().map(String::as_str), t!(policy.any))),
        (t!(policy.field_labels), join_or_placeholder(labels.texts().iter().map(String::as_str), t!(policy.any))),
        (t!(dangers.field), join_or_placeholder(dangers.iter().map(Danger::title), t!(policy.any))),
        (t!(policy.field_weekdays), join_or_placeholder(weekdays.iter().map(|day| day.title()), t!(policy.any))),
        (t!(policy.field_hours), hour_range.map_or_else(|| t!(policy.any).to_owned(), format_hour_range)),
        (t!(policy.field_zone), zone.to_owned()),
        (t!(policy.field_time_match), both.to_owned()),
        (t!(timing.field_during), or_none(during.clone())),
        (t!(policy.field_reason_required), yes_no(*require_reason)),
        (t!(policy.field_unknown_starter), unknown.to_owned()),
        (t!(timing.field_ticket), or_none(require_ticket.as_ref().map(TicketRule::examples))),
        (t!(timing.field_ticket_link), or_none(require_ticket.as_ref().and_then(|rule| rule.link.clone()))),
        (t!(timing.field_stage), or_none(stage.map(|stage| stage.to_string()))),
        (t!(timing.field_promotion), or_none(require_success_in.as_ref().map(|rule| rule.environments.join(", ")))),
        (t!(timing.field_soak), or_none(require_success_in.as_ref().and_then(|rule| rule.soak_minutes).map(minutes))),
        (t!(timing.field_cool_off), or_none(wait_minutes.map(i64::from).map(minutes))),
        (
            t!(policy.field_reminder),
            reminder
                .map_or_else(|| t!(policy.none).to_owned(), |after| t!(policy.reminder_value, hours = in_hours(after))),
        ),
        (t!(policy.field_escalation), escalation.unwrap_or_else(|| t!(policy.none).to_owned())),
    ];
    texts.into_iter().map(|(field, description)| FieldWords { field: field.to_owned(), description }).collect()
}

/// Returns the fields that differ, with their old and new values.
pub fn changes(before: &Template, after: &Template, roster: &Roster, known_actions: &Actions) -> Vec<FieldChange> {
    let pairs =
        describe_fields(before, roster, known_actions).into_iter().zip(describe_fields(after, roster, known_actions));
    let differing = pairs.filter(|(was, is)| was != is);
    differing.map(|(was, is)| FieldChange { field: was.field, was: was.description, is: is.description }).collect()
}

fn describe_approvers(approvers: &Approvers, quorum: &Quorum, roster: &Roster) -> String {
    let teams = sorted(approvers.teams.iter().map(|id| roster.team_name(*id)));
    let roles = sorted(approvers.org_roles.iter().map(|id| roster.role_name(*id)));
    let users = sorted(approvers.users.iter().map(|id| roster.member_name(*id)));
    let roles = roles.iter().map(|role| t!(policy.approvers_role, role));
    let all: Vec<String> =
        teams.into_iter().map(str::to_owned).chain(roles).chain(users.into_iter().map(str::to_owned)).collect();
    let Quorum { required_user_ids, required_team_ids, required_org_roles, .. } = quorum;
    let requires_no_one = required_user_ids.is_empty() && required_team_ids.is_empty() && required_org_roles.is_empty();
    join_or_placeholder(
        all.iter().map(String::as_str),
        if requires_no_one { t!(policy.approvers_no_one) } else { t!(policy.approvers_only_required) },
    )
}

fn join_sorted_names<'a>(all: impl Iterator<Item = &'a str>) -> String {
    join_or_placeholder(sorted(all).into_iter(), t!(policy.none))
}

fn sorted<'a>(names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut names: Vec<&str> = names.collect();
    names.sort_by_cached_key(|name| sort_key(name));
    names
}

fn join_or_placeholder<'a>(items: impl Iterator<Item = &'a str>, none: &str) -> String {
    let items: Vec<&str> = items.collect();
    if items.is_empty() { none.to_owned() } else { items.join(", ") }
}

fn format_hour_range(hours: Hours) -> String {
    t!(policy.hour_range, start = hours.start(), end = hours.end())
}

fn yes_no(yes: bool) -> String {
    if yes { t!(policy.yes) } else { t!(policy.no) }.to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    #[test]
    fn changes_lists_only_the_fields_that_differ() {
        let before = samples::production_gate().template;
        let mut after = before.clone();
        after.quorum.min_approvals = 3;
        after.quorum.required_team_ids.insert(samples::PLATFORM);
        after.conditions.hours = Hours::new(18, 9).ok();
        let described: Vec<String> = changes(&before, &after, &samples::roster(), &Actions::default())
            .into_iter()
            .map(|change| format!("{}: {} -> {}", change.field, change.was, change.is))
            .collect();
        assert_eq!(
            described,
            ["Approvals: 2 -> 3", "One from each team: SRE -> platform, SRE", "Hours: Any -> 18:00 to 09:00",]
        );
    }
}
