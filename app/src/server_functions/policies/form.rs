//! The policy editor's form fields, and their conversion to a policy.

use crate::form::{append_people, parse_number};
use governance::Scope;
use governance::organization::labels::parse_multi_valued;
use governance::policy::conditions::Weekday;
use governance::policy::draft::{ApproversBody, ConditionsBody, QuorumBody};
use governance::policy::labels::LabelValues;
use governance::policy::reminders::RemindersBody;
use governance::policy::{PolicyBody, PromotionRule, TicketRule};
use governance::wire::editor::Draft;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

use super::environment_choice::EnvironmentChoice;
use super::protected::ProtectedActions;
use crate::form::FormState;

/// Declares [`PolicyForm`] from lines of the form `field: Type = "name in the HTML form"`.
macro_rules! policy_form {
    (@read String, $one:expr, $many:expr) => { $one };
    (@read Vec, $one:expr, $many:expr) => { $many };
    ($($(#[$doc:meta])* $field:ident: $kind:ident $(<$item:ty>)? = $name:literal,)*) => {
        /// The fields that the editor posts, as text. Missing fields count as empty.
        ///
        /// Lists are posted as `actions[]` and so on. Each `more_*` field holds free text whose entries are added to the
        /// matching list: comma-separated names, or a pasted list of people.
        #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
        #[serde(default)]
        pub struct PolicyForm {
            $($(#[$doc])* #[serde(rename = $name)] pub $field: $kind $(<$item>)?,)*
        }

        impl PolicyForm {
            /// Builds the form from lookups by name: `one` returns a single value, and `many` the values of a list.
            pub fn from_fields(one: impl Fn(&str) -> String, many: impl Fn(&str) -> Vec<String>) -> Self {
                Self { $($field: policy_form!(@read $kind, one($name), many($name)),)* }
            }
        }
    };
}

policy_form! {
    /// The edited policy. Empty for a new one.
    id: String = "id",
    name: String = "name",
    description: String = "description",
    scope: String = "scope",
    /// This field and the next four are read by [`Self::place`].
    organization: String = "bindTo.organization",
    project: String = "bindTo.project",
    cluster: String = "bindTo.cluster",
    environment: String = "bindTo.environment",
    binding: String = "binding",
    /// The choice of actions to protect, parsed by [`ProtectedActions::parse`].
    protects: String = "protects",
    actions: Vec<String> = "actions",
    /// The value `named` limits approvers to the `approver_*` lists. Any other value allows everyone who can review.
    approvers: String = "approvers",
    approver_users: Vec<String> = "approvers.users",
    more_approver_users: String = "approvers.users.more",
    approver_teams: Vec<String> = "approvers.teams",
    more_approver_teams: String = "approvers.teams.more",
    approver_roles: Vec<String> = "approvers.orgRoles",
    more_approver_roles: String = "approvers.orgRoles.more",
    min_approvals: String = "quorum.minApprovals",
    min_distinct_teams: String = "quorum.minDistinctTeams",
    required_users: Vec<String> = "quorum.requiredUserIds",
    more_required_users: String = "quorum.requiredUserIds.more",
    required_teams: Vec<String> = "quorum.requiredTeamIds",
    more_required_teams: String = "quorum.requiredTeamIds.more",
    /// Comma-separated names of required teams to create with the policy.
    new_teams: String = "newTeams",
    required_roles: Vec<String> = "quorum.requiredOrgRoles",
    more_required_roles: String = "quorum.requiredOrgRoles.more",
    /// An encoded [`EnvironmentChoice`], for the scopes organization and project.
    environment_choice: String = "environments",
    /// The same, for the scopes cluster and environment.
    narrow_environment_choice: String = "narrowEnvironments",
    environments: Vec<String> = "conditions.environments",
    more_environments: String = "conditions.environments.more",
    /// The required labels, one per line.
    labels: String = "conditions.labels",
    changes: Vec<String> = "conditions.changes",
    /// The value `true` stands for the days and hours of [`Self::with_office_hours`], in place of the typed ones.
    outside_office_hours: String = "outsideOfficeHours",
    weekdays: Vec<String> = "conditions.weekdays",
    start_hour: String = "conditions.startHour",
    end_hour: String = "conditions.endHour",
    timezone: String = "conditions.timezone",
    time_match: String = "conditions.timeMatch",
    require_reason: String = "conditions.requireReason",
    unknown_trigger: String = "conditions.unknownTrigger",
    requester_can_approve: String = "requesterCanApprove",
    require_step_up: String = "requireStepUp",
    allow_delegates: String = "allowDelegates",
    allow_chat_approval: String = "allowChatApproval",
    remind_after: String = "reminders.remindAfterHours",
    escalate_after: String = "reminders.escalateAfterHours",
    escalate_to: String = "reminders.escalateTo",
    during: String = "conditions.during",
    ticket_prefixes: String = "conditions.requireTicket.prefixes",
    ticket_link: String = "conditions.requireTicket.link",
    stage: String = "stage",
    wait_minutes: String = "waitMinutes",
    promotion_environments: String = "requireSuccessIn.environments",
    soak_minutes: String = "requireSuccessIn.soakMinutes",
}

impl PolicyForm {
    /// Converts the form to a policy without validating it. Unparsable numbers become invalid values, so that
    /// validation reports all field errors at once.
    pub fn into_body(self) -> PolicyBody {
        if self.outside_office_hours == "true" {
            return self.with_office_hours().into_body();
        }

        let is_narrow = [Scope::Cluster.into_str(), Scope::Environment.into_str()].contains(&self.scope.as_str());
        let environment_choice = if is_narrow { &self.narrow_environment_choice } else { &self.environment_choice };
        let environments = match EnvironmentChoice::parse(environment_choice) {
            EnvironmentChoice::All => Vec::new(),
            EnvironmentChoice::Named(names) => names,
            EnvironmentChoice::Chosen => append_names(self.environments, &self.more_environments),
        };

        let required_teams = append_names(self.required_teams, &self.more_required_teams);
        let ProtectedActions { actions, except_actions } = ProtectedActions::parse(&self.protects, self.actions);
        PolicyBody {
            name: self.name,
            // A browser sends each line end as CRLF.
            description: self.description.replace("\r\n", "\n"),
            scope: self.scope,
            actions,
            except_actions,
            approvers: (self.approvers == "named").then_some(ApproversBody {
                users: append_people(self.approver_users, &self.more_approver_users),
                teams: append_names(self.approver_teams, &self.more_approver_teams),
                org_roles: append_names(self.approver_roles, &self.more_approver_roles),
            }),
            quorum: QuorumBody {
                min_approvals: parse_number(&self.min_approvals, INVALID_NUMBER).unwrap_or(0),
                min_distinct_teams: parse_number(&self.min_distinct_teams, INVALID_NUMBER).unwrap_or(0),
                required_user_ids: append_people(self.required_users, &self.more_required_users),
                required_team_ids: append_names(required_teams, &self.new_teams),
                required_org_roles: append_names(self.required_roles, &self.more_required_roles),
            },
            conditions: ConditionsBody {
                environments,
                labels: parse_multi_valued(&self.labels).into_iter().map(label_condition).collect(),
                changes: self.changes,
                weekdays: self.weekdays,
                start_hour: parse_number(&self.start_hour, INVALID_NUMBER),
                end_hour: parse_number(&self.end_hour, INVALID_NUMBER),
                timezone: Some(self.timezone.trim().to_owned()).filter(|zone| !zone.is_empty()),
                time_match: Some(self.time_match).filter(|word| !word.is_empty()),
                require_reason: self.require_reason == "true",
                unknown_trigger: Some(self.unknown_trigger).filter(|word| !word.is_empty()),
                during: Some(self.during).filter(|name| !name.is_empty()),
                require_ticket: parse_ticket_rule(&self.ticket_prefixes, &self.ticket_link),
            },
            requester_can_approve: self.requester_can_approve == "true",
            require_step_up: self.require_step_up == "true",
            allow_delegates: self.allow_delegates == "true",
            allow_chat_approval: self.allow_chat_approval == "true",
            reminders: parse_reminders(&self.remind_after, &self.escalate_after, &self.escalate_to),
            stage: parse_number(&self.stage, INVALID_NUMBER),
            wait_minutes: parse_number(&self.wait_minutes, INVALID_NUMBER),
            require_success_in: parse_promotion_rule(&self.promotion_environments, &self.soak_minutes),
        }
    }

    fn with_office_hours(self) -> Self {
        Self {
            outside_office_hours: String::new(),
            weekdays: vec![Weekday::Saturday.into_str().to_owned(), Weekday::Sunday.into_str().to_owned()],
            start_hour: "18".to_owned(),
            end_hour: "9".to_owned(),
            time_match: "any".to_owned(),
            ..self
        }
    }

    /// Converts the form for a preview.
    pub fn into_draft(self) -> Draft {
        Draft {
            new_teams: self.new_team_names(),
            policy: self.id.parse().ok(),
            place: self.place().ok().flatten(),
            body: self.into_body(),
        }
    }

    /// Like [`Self::into_body`], but omits the new teams. Use it for checks that only know existing teams.
    pub fn into_body_without_new_teams(self) -> PolicyBody {
        Self { new_teams: String::new(), ..self }.into_body()
    }

    /// Returns the names of the teams to create with the policy, if they don't exist yet.
    pub fn new_team_names(&self) -> Vec<String> {
        append_names(Vec::new(), &self.new_teams)
    }
}

/// Returns whether the days and hours are those that "Outside office hours" stands for.
pub fn is_outside_office_hours(conditions: &ConditionsBody) -> bool {
    let times = |of: &ConditionsBody| (of.weekdays.clone(), of.start_hour, of.end_hour, of.time_match.clone());
    times(conditions) == times(&PolicyForm::default().with_office_hours().into_body().conditions)
}

impl From<&FormState> for PolicyForm {
    fn from(form: &FormState) -> Self {
        Self::from_fields(|name| form.value(name, ""), |name| form.values(name, &[]))
    }
}

fn label_condition((key, values): (String, BTreeSet<String>)) -> (String, LabelValues) {
    (key, LabelValues(values.into_iter().collect()))
}

/// Returns `None` if all reminder fields are empty.
fn parse_reminders(remind_after: &str, escalate_after: &str, escalate_to: &str) -> Option<RemindersBody> {
    let body = RemindersBody {
        remind_after_hours: parse_number(remind_after, INVALID_NUMBER),
        escalate_after_hours: parse_number(escalate_after, INVALID_NUMBER),
        escalate_to: Some(escalate_to.trim().to_owned()).filter(|team| !team.is_empty()),
    };
    (body != RemindersBody::default()).then_some(body)
}

/// Returns `None` if both fields are empty.
fn parse_ticket_rule(prefixes: &str, link: &str) -> Option<TicketRule> {
    let (prefixes, link) = (append_names(Vec::new(), prefixes), Some(link.trim()).filter(|link| !link.is_empty()));
    (!prefixes.is_empty() || link.is_some()).then(|| TicketRule { prefixes, link: link.map(str::to_owned) })
}

/// Returns `None` if both fields are empty.
fn parse_promotion_rule(environments: &str, soak_minutes: &str) -> Option<PromotionRule> {
    let (environments, soak_minutes) =
        (append_names(Vec::new(), environments), parse_number(soak_minutes, INVALID_NUMBER));
    (!environments.is_empty() || soak_minutes.is_some()).then_some(PromotionRule { environments, soak_minutes })
}

/// The value used for a number that can't be parsed. Every numeric field rejects it during validation.
const INVALID_NUMBER: i64 = -1;

/// Appends the comma-separated names in `typed`.
pub fn append_names(mut list: Vec<String>, typed: &str) -> Vec<String> {
    list.extend(typed.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned));
    list
}

#[cfg(test)]
mod tests {
    use governance::organization::action::Actions;
    use governance::samples;
    use serde_json::json;

    use super::*;

    fn valid_form() -> PolicyForm {
        PolicyForm { name: "Gate".into(), scope: "project".into(), min_approvals: "2".into(), ..PolicyForm::default() }
    }

    #[test]
    fn all_unparsable_fields_are_reported_at_once() {
        let form =
            PolicyForm { min_approvals: "two".into(), start_hour: "9am".into(), end_hour: "18".into(), ..valid_form() };
        let errors = form.into_body().check_for_save(&samples::roster(), &Actions::default()).unwrap_err();
        let fields: Vec<_> = errors.0.iter().map(|error| error.field.as_str()).collect();
        assert_eq!(fields, ["quorum.minApprovals", "conditions.startHour"]);
    }

    #[test]
    fn typed_names_are_split_on_commas_and_empty_ones_dropped() {
        let environments = vec!["qa".to_owned()];
        let form = PolicyForm { environments, more_environments: " production,, staging ,".into(), ..valid_form() };
        assert_eq!(form.into_body().conditions.environments, ["qa", "production", "staging"]);
    }

    #[test]
    fn labels_are_parsed_one_per_line_and_need_values() {
        let form = PolicyForm { labels: "tier: critical, high\nteam=payments\nregion".into(), ..valid_form() };
        let errors = form.clone().into_body().check_for_save(&samples::roster(), &Actions::default()).unwrap_err();
        assert_eq!(errors.0.len(), 1);
        assert_eq!(errors.message_for("conditions.labels"), Some("`region` needs a value, such as `region: yes`"));
        let form = PolicyForm { labels: "tier: critical, high\nteam=payments".into(), ..form };
        let template = form.into_body().check_for_save(&samples::roster(), &Actions::default()).unwrap();
        assert_eq!(template.conditions.labels.texts(), ["team: payments", "tier: critical or high"]);
    }

    #[test]
    fn people_can_be_pasted_from_an_email_client() {
        let pasted = "Ana Okafor <ana@example.com>; Lindqvist, Bo <bo@example.com>";
        let form = PolicyForm { more_required_users: pasted.into(), ..valid_form() };
        assert_eq!(form.into_body().quorum.required_user_ids, ["ana@example.com", "bo@example.com"]);
    }

    #[test]
    fn selected_approvers_are_ignored_if_everyone_can_approve() {
        let ticked = PolicyForm { approver_teams: vec!["SRE".into()], ..valid_form() };
        assert_eq!(ticked.clone().into_body().approvers, None);
        let named = PolicyForm { approvers: "named".into(), ..ticked };
        assert_eq!(named.into_body().approvers.unwrap_or_default().teams, ["SRE"]);
    }

    #[test]
    fn the_scope_decides_which_choice_of_environments_counts() {
        let environments = |scope: &str, narrow_choice: &str| {
            let form = PolicyForm {
                scope: scope.into(),
                environment_choice: "named:live,production".into(),
                narrow_environment_choice: narrow_choice.into(),
                environments: vec!["qa".into()],
                ..valid_form()
            };
            form.into_body().conditions.environments
        };
        assert_eq!(environments("organization", "all"), ["live", "production"]);
        assert_eq!(environments("project", "chosen"), ["live", "production"]);
        assert_eq!(environments("cluster", "chosen"), ["qa"]);
        assert!(environments("environment", "all").is_empty());
    }

    #[test]
    fn new_teams_become_required_teams() {
        let form = PolicyForm { required_teams: vec!["7".into()], new_teams: "SRE, ".into(), ..valid_form() };
        assert_eq!(form.new_team_names(), ["SRE"]);
        assert_eq!(form.clone().into_body().quorum.required_team_ids, ["7", "SRE"]);
        assert_eq!(form.into_body_without_new_teams().quorum.required_team_ids, ["7"]);
    }

    #[test]
    fn reminders_are_set_if_any_reminder_field_is_filled() {
        assert_eq!(valid_form().into_body().reminders, None);
        let late = PolicyForm { remind_after: "soon".into(), escalate_to: "SRE".into(), ..valid_form() };
        let errors = late.into_body().check_for_save(&samples::roster(), &Actions::default()).unwrap_err();
        let fields: Vec<_> = errors.0.iter().map(|error| error.field.as_str()).collect();
        assert_eq!(fields, ["reminders.remindAfterHours", "reminders.escalateAfterHours"]);
        let fine = PolicyForm { escalate_after: " 24 ".into(), escalate_to: "SRE".into(), ..valid_form() };
        let expected =
            RemindersBody { escalate_after_hours: Some(24), escalate_to: Some("SRE".into()), ..Default::default() };
        assert_eq!(fine.into_body().reminders, Some(expected));
    }

    #[test]
    fn from_fields_uses_the_same_names_as_serde() {
        let mut posted = serde_json::to_value(PolicyForm::default()).unwrap();
        for (name, value) in posted.as_object_mut().unwrap() {
            *value = if value.is_array() { json!([name]) } else { json!(name) };
        }
        let read = PolicyForm::from_fields(str::to_owned, |name| vec![name.to_owned()]);
        assert_eq!(read, serde_json::from_value(posted).unwrap());
    }

    #[test]
    fn refilled_form_yields_the_submitted_values() {
        let typed = [
            ("name", "Gate"),
            ("scope", "project"),
            ("quorum.minApprovals", "2"),
            ("quorum.requiredTeamIds[]", "SRE"),
            ("quorum.requiredTeamIds.more", "platform"),
            ("conditions.timeMatch", "any"),
            ("reminders.remindAfterHours", "4"),
        ];
        let form = FormState {
            values: typed.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec(),
            refused: Some(crate::AppError::invalid()),
        };
        let expected = PolicyForm {
            required_teams: vec!["SRE".into()],
            more_required_teams: "platform".into(),
            time_match: "any".into(),
            remind_after: "4".into(),
            ..valid_form()
        };
        assert_eq!(PolicyForm::from(&form), expected);
    }
}
