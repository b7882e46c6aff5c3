//! The editor's optional rows. In each card, those in use start expanded, and the others are offered below them.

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
use crate::form::FormState;
use crate::kit::{Card, Disclosure};
use crate::server_functions::policies::form::PolicyForm;

const ROW_COUNT: usize = 10;

/// Each row's title, and the beginnings of its fields' names.
const ROWS: [(&str, &[&str]); ROW_COUNT] = [
    (t!(editor.labels_label), &["conditions.labels"]),
    (t!(editor.changes_label), &["conditions.changes"]),
    (
        t!(editor.times_section),
        &["conditions.weekdays", "conditions.startHour", "conditions.endHour", "conditions.time"],
    ),
    (t!(timing.during_label), &["conditions.during"]),
    (t!(editor.approvers_section), &["approvers"]),
    (t!(editor.required_section), &["quorum.minDistinctTeams", "quorum.required"]),
    (t!(editor.how_section), &["allow", "requireStepUp", "requesterCanApprove"]),
    (t!(editor.requirements_section), &["conditions.require", "conditions.unknownTrigger"]),
    (t!(timing.section), &["stage", "waitMinutes", "requireSuccessIn"]),
    (t!(editor.reminders_section), &["reminders"]),
];

/// Each card's title, and how many of the [`ROWS`] it takes.
const CARDS: [(&str, usize); 3] =
    [(t!(editor.conditions_title), 4), (t!(editor.approvers_title), 3), (t!(editor.more_title), 3)];

/// Returns which of the [`ROWS`] have values or errors. Uses the submitted form if there is one, or else the stored
/// policy.
pub(super) fn rows_in_use(form: &FormState, stored: &PolicyBody) -> [bool; ROW_COUNT] {
    let typed = || PolicyForm::from(form).into_body();
    let body = if form.refused.is_some() { typed() } else { stored.clone() };
    let (quorum, when) = (&body.quorum, &body.conditions);
    let has_further_teams = !form.values("quorum.requiredTeamIds", &[]).is_empty()
        || !form.value("quorum.requiredTeamIds.more", "").is_empty();
    let has_values = [
        !when.labels.is_empty(),
        !when.changes.is_empty(),
        !when.weekdays.is_empty() || when.start_hour.or(when.end_hour).is_some() || when.timezone.is_some(),
        when.during.is_some(),
        body.approvers.is_some(),
        quorum.min_distinct_teams != 0
            || has_further_teams
            || !(quorum.required_user_ids.is_empty() && quorum.required_org_roles.is_empty()),
        body.requester_can_approve || body.require_step_up || body.allow_delegates || body.allow_chat_approval,
        when.require_reason || when.unknown_trigger.is_some() || when.require_ticket.is_some(),
        body.stage.or(body.wait_minutes).is_some() || body.require_success_in.is_some(),
        body.reminders.is_some(),
    ];
    let has_error = |fields: &[&str]| {
        let mut errors = form.refused.iter().flat_map(|refused| refused.errors.keys());
        errors.any(|name| fields.iter().any(|field| name.starts_with(field)))
    };
    std::array::from_fn(|row| has_values[row] || has_error(ROWS[row].1))
}

#[component]
pub(super) fn ConditionsCard(
    form: FormHandle,
    stored: PolicyBody,
    options: PolicyEditorOptions,
    in_use: [bool; ROW_COUNT],
) -> impl IntoView {
    let conditions = condition_fields(form, stored.clone(), &options);
    let approvers = approver_fields(form, stored.clone(), options.clone());
    let others = [
        view! { <RequirementFields form stored=stored.conditions.clone() /> }.into_any(),
        view! { <TimingFields form stored=stored.clone() /> }.into_any(),
        view! { <ReminderFields form stored options /> }.into_any(),
    ];
    let mut rows = conditions.into_iter().chain(approvers).chain(others).zip(ROWS).zip(in_use);
    let card = |(title, count): (&'static str, usize)| {
        let (mut used, mut offered) = (Vec::new(), Vec::new());
        for ((fields, (summary, _)), open) in rows.by_ref().take(count) {
            let list = if open { &mut used } else { &mut offered };
            list.push(view! { <Disclosure summary open>{fields}</Disclosure> });
        }
        let used = (!used.is_empty()).then(|| view! { <div class="policy-conditions">{used}</div> });
        let offered =
            (!offered.is_empty()).then(|| view! { <div class="policy-conditions policy-offered">{offered}</div> });
        view! { <Card title>{used} {offered}</Card> }.into_any()
    };
    CARDS.into_iter().map(card).collect::<Vec<_>>()
}
