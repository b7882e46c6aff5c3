//! The editor's steps for approvers, the quorum and conditions. In each, the rows in use start expanded, and the others
//! are offered below them.

use governance::policy::PolicyBody;
use leptos::prelude::*;
use words::view;

use super::applies::condition_fields;
use super::approval::approver_fields;
use super::choices::PolicyEditorOptions;
use super::form_state::FormHandle;
use super::reminders::ReminderFields;
use super::requirements::RequirementFields;
use super::timing::TimingFields;
use crate::components::studio::{QUORUM_TEXT_ID, describe_quorum};
use crate::kit::{Card, Disclosure};

struct Row {
    title: &'static str,
    fields: AnyView,
    is_used: bool,
}

#[component]
pub(super) fn StepCards(
    form: FormHandle,
    stored: PolicyBody,
    /// The submitted policy if there is one, or else the initial one.
    current: PolicyBody,
    /// The names of the fields that have errors.
    invalid: Vec<String>,
    options: PolicyEditorOptions,
) -> impl IntoView {
    let quorum = &current.quorum;
    let when = &current.conditions;
    let team_name = |id: &str| options.teams.iter().find(|team| team.value == id).map(|team| team.label.clone());
    let quorum_text = describe_quorum(quorum, team_name);
    let [labels, changes, times, schedule] = condition_fields(form, stored.clone(), when, &options);
    let [who_can, who_must, how] = approver_fields(form, stored.clone(), options.clone());
    let requirements = view! { <RequirementFields form stored=stored.conditions.clone() /> }.into_any();
    let timing = view! { <TimingFields form stored=stored.clone() /> }.into_any();
    let reminders = view! { <ReminderFields form stored options /> }.into_any();

    let has_options = current.requester_can_approve
        || current.require_step_up
        || current.allow_delegates
        || current.allow_chat_approval;
    let has_further_teams = !form.values("quorum.requiredTeamIds", &[]).is_empty()
        || !form.value("quorum.requiredTeamIds.more", "").is_empty();
    let names_people = !quorum.required_user_ids.is_empty() || !quorum.required_org_roles.is_empty();
    let has_required = quorum.min_distinct_teams != 0 || has_further_teams || names_people;
    let has_times = !when.weekdays.is_empty() || when.start_hour.or(when.end_hour).is_some() || when.timezone.is_some();
    let has_requirements = when.require_reason || when.unknown_trigger.is_some() || when.require_ticket.is_some();
    let has_timing = current.stage.or(current.wait_minutes).is_some() || current.require_success_in.is_some();

    // `prefixes` has the beginnings of the names of the row's fields.
    let row = |title, fields, has_values: bool, prefixes: &[&str]| {
        let has_error = invalid.iter().any(|name| prefixes.iter().any(|prefix| name.starts_with(prefix)));
        Row { title, fields, is_used: has_values || has_error }
    };
    let approver_rows = folded(vec![
        row(t!(editor.approvers_section), who_can, current.approvers.is_some(), &["approvers"]),
        row(t!(editor.how_section), how, has_options, &["allow", "requireStepUp", "requesterCanApprove"]),
        row(t!(editor.reminders_section), reminders, current.reminders.is_some(), &["reminders"]),
    ]);
    let required_fields = ["quorum.minDistinctTeams", "quorum.required"];
    let quorum_rows = folded(vec![row(t!(editor.required_section), who_must, has_required, &required_fields)]);
    let time_fields = ["conditions.weekdays", "conditions.startHour", "conditions.endHour", "conditions.time"];
    let requirement_fields = ["conditions.require", "conditions.unknownTrigger"];
    let condition_rows = folded(vec![
        row(t!(editor.times_section), times, has_times, &time_fields),
        row(t!(editor.labels_label), labels, !when.labels.is_empty(), &["conditions.labels"]),
        row(t!(editor.changes_label), changes, !when.changes.is_empty(), &["conditions.changes"]),
        row(t!(timing.during_label), schedule, when.during.is_some(), &["conditions.during"]),
        row(t!(editor.requirements_section), requirements, has_requirements, &requirement_fields),
        row(t!(timing.section), timing, has_timing, &["stage", "waitMinutes", "requireSuccessIn"]),
    ]);
    view! {
        <Card title=t!(editor.approvers_title)>{approver_rows}</Card>
        <Card title=t!(editor.quorum_title)><p id=QUORUM_TEXT_ID class="mb-3">{quorum_text}</p> {quorum_rows}</Card>
        <Card title=t!(editor.conditions_title)>{condition_rows}</Card>
    }
}

fn folded(rows: Vec<Row>) -> AnyView {
    let (used, offered): (Vec<Row>, Vec<Row>) = rows.into_iter().partition(|row| row.is_used);
    let list = |rows: Vec<Row>, class: &'static str| {
        let fold =
            |Row { title, fields, is_used }| view! { <Disclosure summary=title open=is_used>{fields}</Disclosure> };
        (!rows.is_empty()).then(|| view! { <div class=class>{rows.into_iter().map(fold).collect_view()}</div> })
    };
    view! { {list(used, "policy-conditions")} {list(offered, "policy-conditions policy-offered")} }.into_any()
}
