//! The input format for policies in forms, REST bodies and files. Rejects unknown fields, so a typo can't weaken one.

use super::labels::{LabelValues, RequiredLabels};
use super::presets::recovery_action_keys;
use super::reminders::RemindersBody;
use super::requirements::{check_minutes, check_stage};
use super::{
    Approvers, Conditions, Hours, PromotionRule, Quorum, Template, TicketRule, TimeMatch, UnknownTrigger, Weekday,
};
use crate::organization::action::{Action, Actions};
use crate::organization::people::Roster;
use crate::support::fields::{FieldErrors, optional_text, required_line};
use crate::support::letters::lower;
use crate::timing::zone::Tz;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The definition of a policy.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PolicyBody {
    pub name: String,
    #[serde(default)]
    pub description: String,
    /// The policy's scope: `organization`, `project`, `cluster` or `environment`.
    pub scope: String,
    /// The keys of the protected actions. Leave empty for all actions except `exceptActions`.
    #[serde(default)]
    pub actions: Vec<String>,
    /// Keys of actions that aren't protected, if `actions` is empty. Omit for `environment.policy_update` and
    /// `break_glass.initiate`. An empty list means none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(nullable = false))]
    pub except_actions: Option<Vec<String>>,
    /// The people who can approve. Omit for everyone with `requests.review`. People required by the quorum can always
    /// approve.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approvers: Option<ApproversBody>,
    #[serde(default)]
    pub quorum: QuorumBody,
    #[serde(default)]
    pub conditions: ConditionsBody,
    #[serde(default)]
    pub requester_can_approve: bool,
    /// Approvers must confirm each approval with a passkey or a code from their authenticator app.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub require_step_up: bool,
    /// Whether members who are away can have a delegate approve for them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_delegates: bool,
    /// Whether approvers can decide in Slack. Every enforced policy of a request must allow it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_chat_approval: bool,
    /// Reminders and escalation for requests that wait a long time. Omit to notify no one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reminders: Option<RemindersBody>,
    /// From 1 to 9. The policy's approvers are asked once the request's policies with a lower stage are satisfied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stage: Option<i64>,
    /// A cool-off: the minutes between the approval and the earliest run, up to 30 days.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wait_minutes: Option<i64>,
    /// The request runs only after its artifact has succeeded in other environments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub require_success_in: Option<PromotionRule>,
}

/// The approvers of a policy, as IDs, names or email addresses.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ApproversBody {
    pub users: Vec<String>,
    pub teams: Vec<String>,
    pub org_roles: Vec<String>,
}

/// The number of approvals that a policy needs, and the approvers that it requires.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct QuorumBody {
    pub min_approvals: i64,
    pub min_distinct_teams: i64,
    pub required_user_ids: Vec<String>,
    pub required_team_ids: Vec<String>,
    pub required_org_roles: Vec<String>,
}

impl Default for QuorumBody {
    fn default() -> Self {
        Self {
            min_approvals: 1,
            min_distinct_teams: 0,
            required_user_ids: Vec::new(),
            required_team_ids: Vec::new(),
            required_org_roles: Vec::new(),
        }
    }
}

/// The conditions under which a policy applies. Omitted fields match everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct ConditionsBody {
    pub environments: Vec<String>,
    /// Labels that the environment or cluster must have, each with one of these values: `{"tier": "critical"}`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, LabelValues>,
    pub weekdays: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 0, maximum = 23))]
    pub start_hour: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(minimum = 0, maximum = 24))]
    pub end_hour: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timezone: Option<String>,
    /// Whether both weekdays and hours must match (`all`), or just one of them (`any`). Omit for `any` if the
    /// hours cross midnight, and for `all` otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_match: Option<String>,
    /// The payload must have one of these dangers: `destroy`, `privilege`, `exposure`, `secret`. The policy also
    /// applies if the payload is missing or can't be read in full.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<String>,
    pub require_reason: bool,
    /// The handling of requests from jobs whose starter is unknown: `block`, `block-unproved` or `allow`. Omit to block
    /// only service accounts. With `block-unproved`, jobs must prove who started them with an ID token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unknown_trigger: Option<String>,
    /// The name of a schedule. The policy applies only while that schedule is closed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub during: Option<String>,
    /// Requests must name a ticket, in `ticket` or in their reason.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub require_ticket: Option<TicketRule>,
}

/// The maximum number of approvals or teams. A higher number is almost certainly a typo.
const MAX_QUORUM_COUNT: i64 = 1000;

const MAX_ENVIRONMENTS: usize = 50;

/// The maximum length of an environment's name, and of the environment name that is set on a cluster.
const MAX_ENVIRONMENT_NAME_CHARS: usize = 63;

impl PolicyBody {
    /// Validates all fields and returns the template. `roster` resolves members, teams and org roles, and
    /// `known_actions` resolves actions.
    pub fn check(&self, roster: &Roster, known_actions: &Actions) -> Result<Template, FieldErrors> {
        let mut errors = FieldErrors::default();
        let name = required_line(&mut errors, "name", &self.name, 120);
        let description = optional_text(&mut errors, "description", &self.description, 2000);
        let scope = lower(self.scope.trim()).parse();
        if self.scope.trim().is_empty() {
            errors.add("scope", t!(policy_errors.scope_required));
        } else if scope.is_err() {
            errors.add("scope", t!(policy_errors.scope_unknown));
        }
        let actions = resolve_actions(&mut errors, "actions", &self.actions, known_actions);
        let except_actions = resolve_except_actions(&mut errors, self, known_actions);
        let approvers = self.approvers.as_ref().map(|body| Approvers {
            users: resolve_members(&mut errors, "approvers.users", &body.users, roster),
            teams: resolve_teams(&mut errors, "approvers.teams", &body.teams, roster),
            org_roles: resolve_roles(&mut errors, "approvers.orgRoles", &body.org_roles, roster),
        });
        let quorum = self.quorum.check(&mut errors, roster);
        let conditions = self.conditions.check(&mut errors);
        let reminders = self.reminders.as_ref().and_then(|body| body.check(&mut errors, roster));
        let stage = check_stage(&mut errors, self.stage);
        let wait_minutes = check_minutes(&mut errors, "waitMinutes", self.wait_minutes);
        let require_success_in = self.require_success_in.as_ref().map(|rule| rule.check(&mut errors));
        let Ok(scope) = scope else { return Err(errors) };
        errors.or(Template {
            name,
            description,
            scope,
            actions,
            except_actions,
            approvers,
            quorum,
            conditions,
            requester_can_approve: self.requester_can_approve,
            require_step_up: self.require_step_up,
            allow_delegates: self.allow_delegates,
            allow_chat_approval: self.allow_chat_approval,
            reminders,
            stage,
            wait_minutes,
            require_success_in,
        })
    }

    /// Like [`Self::check`], but also rejects a policy that requires nothing.
    pub fn check_for_save(&self, roster: &Roster, known_actions: &Actions) -> Result<Template, FieldErrors> {
        let checked = self.check(roster, known_actions);
        let requires_more = self.wait_minutes.is_some_and(|minutes| minutes != 0)
            || self.require_success_in.is_some()
            || self.conditions.require_ticket.is_some();
        if requires_more || !self.quorum.requires_nothing() {
            return checked;
        }
        let mut errors = checked.err().unwrap_or_default();
        errors.add("quorum.minApprovals", t!(policy_errors.quorum_empty));
        Err(errors)
    }

    /// Returns `exceptActions`, or its default.
    pub fn exceptions(&self) -> Vec<String> {
        let default = || if self.actions.is_empty() { recovery_action_keys() } else { Vec::new() };
        self.except_actions.clone().unwrap_or_else(default)
    }

    /// Like [`Self::check_for_save`], for the next version of `current`. Refuses a body in which a default would change
    /// that policy, as in a file that was exported before those defaults existed.
    pub fn check_as_version_of(
        &self,
        current: &Template,
        roster: &Roster,
        known_actions: &Actions,
    ) -> Result<Template, FieldErrors> {
        let next = self.check_for_save(roster, known_actions)?;
        let mut errors = FieldErrors::default();
        let covers_everything = current.actions.is_empty() && current.except_actions.is_empty();
        if covers_everything && self.actions.is_empty() && self.except_actions.is_none() {
            errors.add("exceptActions", t!(policy_errors.except_default_differs));
        }

        let Conditions { weekdays, hours, time_match, .. } = &current.conditions;
        let needs_both = *time_match == TimeMatch::All && default_time_match(weekdays, *hours) == TimeMatch::Any;
        let is_left_out = self.conditions.time_match.as_deref().is_none_or(str::is_empty);
        if needs_both && is_left_out && next.conditions.time_match == TimeMatch::Any {
            errors.add("conditions.timeMatch", t!(policy_errors.time_match_default_differs));
        }
        errors.or(next)
    }

    /// Converts a template to the input format, with members and teams as IDs and org roles as names.
    pub fn from_template(template: &Template, roster: &Roster) -> Self {
        let role_names = |ids: &BTreeSet<_>| ids.iter().map(|id| roster.role_name(*id).to_owned()).collect();
        let Conditions {
            environments,
            labels,
            weekdays,
            hours,
            timezone,
            time_match,
            changes,
            require_reason,
            unknown_trigger,
            during,
            require_ticket,
        } = &template.conditions;
        Self {
            name: template.name.clone(),
            description: template.description.clone(),
            scope: template.scope.into_str().to_owned(),
            actions: action_keys(&template.actions),
            except_actions: template.actions.is_empty().then(|| action_keys(&template.except_actions)),
            approvers: template.approvers.as_ref().map(|approvers| ApproversBody {
                users: approvers.users.iter().map(ToString::to_string).collect(),
                teams: approvers.teams.iter().map(ToString::to_string).collect(),
                org_roles: role_names(&approvers.org_roles),
            }),
            quorum: QuorumBody {
                min_approvals: template.quorum.min_approvals.into(),
                min_distinct_teams: template.quorum.min_distinct_teams.into(),
                required_user_ids: template.quorum.required_user_ids.iter().map(ToString::to_string).collect(),
                required_team_ids: template.quorum.required_team_ids.iter().map(ToString::to_string).collect(),
                required_org_roles: role_names(&template.quorum.required_org_roles),
            },
            conditions: ConditionsBody {
                environments: environments.iter().cloned().collect(),
                labels: labels.to_input(),
                weekdays: weekdays.iter().map(|day| day.into_str().to_owned()).collect(),
                start_hour: hours.map(|hours| hours.start().into()),
                end_hour: hours.map(|hours| hours.end().into()),
                timezone: timezone.map(|zone| zone.name().to_owned()),
                time_match: match time_match {
                    TimeMatch::Any => Some("any".to_owned()),
                    TimeMatch::All => (!weekdays.is_empty() && hours.is_some()).then(|| "all".to_owned()),
                },
                changes: changes.words(),
                require_reason: *require_reason,
                unknown_trigger: unknown_trigger.map(|asked| asked.into_str().to_owned()),
                during: during.clone(),
                require_ticket: require_ticket.clone(),
            },
            requester_can_approve: template.requester_can_approve,
            require_step_up: template.require_step_up,
            allow_delegates: template.allow_delegates,
            allow_chat_approval: template.allow_chat_approval,
            reminders: template.reminders.as_ref().map(RemindersBody::from),
            stage: template.stage.map(i64::from),
            wait_minutes: template.wait_minutes.map(i64::from),
            require_success_in: template.require_success_in.clone(),
        }
    }
}

impl QuorumBody {
    fn requires_nothing(&self) -> bool {
        let none = [&self.required_user_ids, &self.required_team_ids, &self.required_org_roles];
        self.min_approvals == 0 && self.min_distinct_teams == 0 && none.iter().all(|named| named.is_empty())
    }

    fn check(&self, errors: &mut FieldErrors, roster: &Roster) -> Quorum {
        Quorum {
            min_approvals: validate_count(errors, "quorum.minApprovals", self.min_approvals),
            min_distinct_teams: validate_count(errors, "quorum.minDistinctTeams", self.min_distinct_teams),
            required_user_ids: resolve_members(errors, "quorum.requiredUserIds", &self.required_user_ids, roster),
            required_team_ids: resolve_teams(errors, "quorum.requiredTeamIds", &self.required_team_ids, roster),
            required_org_roles: resolve_roles(errors, "quorum.requiredOrgRoles", &self.required_org_roles, roster),
        }
    }
}

impl ConditionsBody {
    fn check(&self, errors: &mut FieldErrors) -> Conditions {
        if self.environments.len() > MAX_ENVIRONMENTS {
            errors.add("conditions.environments", t!(policy_errors.too_many_environments, most = MAX_ENVIRONMENTS));
        }
        let names = &self.environments[..self.environments.len().min(MAX_ENVIRONMENTS)];
        let environments = parse_each(errors, "conditions.environments", names, |text| {
            let text = text.trim();
            if text.is_empty() {
                Err(t!(policy_errors.environment_empty).to_owned())
            } else if text.chars().count() > MAX_ENVIRONMENT_NAME_CHARS {
                Err(t!(policy_errors.environment_too_long, longest = MAX_ENVIRONMENT_NAME_CHARS))
            } else {
                Ok(text.to_owned())
            }
        });
        let labels = RequiredLabels::from_input(errors, "conditions.labels", &self.labels);
        let weekdays = parse_each(errors, "conditions.weekdays", &self.weekdays, |text| {
            text.parse().map_err(|()| t!(policy_errors.weekday_unknown, text))
        });
        let hours = match (self.start_hour, self.end_hour) {
            (None, None) => None,
            (Some(start), Some(end)) => Hours::new(start, end)
                .map_err(|(field, message)| errors.add(format!("conditions.{field}"), message))
                .ok(),
            (Some(_), None) => {
                errors.add("conditions.endHour", t!(policy_errors.end_hour_required));
                None
            }
            (None, Some(_)) => {
                errors.add("conditions.startHour", t!(policy_errors.start_hour_required));
                None
            }
        };
        let timezone = self.timezone.as_deref().map(str::trim).filter(|zone| !zone.is_empty()).and_then(|zone| {
            zone.parse::<Tz>().map_err(|unknown| errors.add("conditions.timezone", unknown.to_string())).ok()
        });
        let time_match = match self.time_match.as_deref().map(str::to_lowercase).as_deref() {
            None | Some("") => default_time_match(&weekdays, hours),
            Some("all") => TimeMatch::All,
            Some("any") => TimeMatch::Any,
            Some(_) => {
                errors.add("conditions.timeMatch", t!(policy_errors.time_match_unknown));
                TimeMatch::All
            }
        };
        let unknown_trigger = match self.unknown_trigger.as_deref().map(str::to_lowercase).as_deref() {
            None | Some("") => None,
            Some("block") => Some(UnknownTrigger::Block),
            Some("block-unproved") => Some(UnknownTrigger::BlockUnproved),
            Some("allow") => Some(UnknownTrigger::Allow),
            Some(_) => {
                errors.add("conditions.unknownTrigger", t!(policy_errors.unknown_trigger_invalid));
                None
            }
        };
        let changes = parse_each(errors, "conditions.changes", &self.changes, str::parse).into_iter().collect();
        let require_reason = self.require_reason;
        Conditions {
            environments,
            labels,
            weekdays,
            hours,
            timezone,
            time_match,
            changes,
            require_reason,
            unknown_trigger,
            during: self.during.as_deref().map(|name| required_line(errors, "conditions.during", name, 120)),
            require_ticket: self.require_ticket.as_ref().map(|rule| rule.check(errors)),
        }
    }
}

/// Days with hours that cross midnight mean "nights and weekends". If that's wrong, it asks for more approvals, not fewer.
fn default_time_match(weekdays: &BTreeSet<Weekday>, hours: Option<Hours>) -> TimeMatch {
    let crosses_midnight = hours.is_some_and(|hours| hours.start() > hours.end());
    if crosses_midnight && !weekdays.is_empty() { TimeMatch::Any } else { TimeMatch::All }
}

fn validate_count(errors: &mut FieldErrors, field: &str, value: i64) -> u32 {
    if !(0..=MAX_QUORUM_COUNT).contains(&value) {
        errors.add(field, t!(policy_errors.number_out_of_range, most = MAX_QUORUM_COUNT));
    }
    u32::try_from(value).unwrap_or_default()
}

fn parse_each<T: Ord>(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    parse: impl Fn(&str) -> Result<T, String>,
) -> BTreeSet<T> {
    let mut values = BTreeSet::new();
    for text in texts {
        match parse(text) {
            Ok(value) => {
                values.insert(value);
            }
            Err(message) => errors.add(field, message),
        }
    }
    values
}

fn resolve_actions(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    known_actions: &Actions,
) -> BTreeSet<Action> {
    parse_each(errors, field, texts, |text| known_actions.find(text).map_err(|unknown| unknown.to_string()))
}

fn resolve_except_actions(errors: &mut FieldErrors, body: &PolicyBody, known_actions: &Actions) -> BTreeSet<Action> {
    let except = resolve_actions(errors, "exceptActions", &body.exceptions(), known_actions);
    if !except.is_empty() && !body.actions.is_empty() {
        errors.add("exceptActions", t!(policy_errors.except_with_actions));
    } else if known_actions.all().all(|definition| except.contains(&definition.action)) {
        errors.add("exceptActions", t!(policy_errors.except_everything));
    }
    except
}

fn action_keys(actions: &BTreeSet<Action>) -> Vec<String> {
    actions.iter().map(|action| action.key().to_owned()).collect()
}

fn resolve_members(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    roster: &Roster,
) -> BTreeSet<crate::ids::MemberId> {
    parse_each(errors, field, texts, |text| {
        roster.find_member(text).map(|member| member.id).ok_or_else(|| roster.member_lookup_error(text))
    })
}

fn resolve_teams(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    roster: &Roster,
) -> BTreeSet<crate::ids::TeamId> {
    parse_each(errors, field, texts, |text| {
        roster.find_team(text).map(|team| team.id).ok_or_else(|| roster.team_lookup_error(text))
    })
}

fn resolve_roles(
    errors: &mut FieldErrors,
    field: &str,
    texts: &[String],
    roster: &Roster,
) -> BTreeSet<crate::ids::OrgRoleId> {
    parse_each(errors, field, texts, |text| {
        roster.find_role(text).map(|role| role.id).ok_or_else(|| roster.role_lookup_error(text))
    })
}
