//! The editor's optional sections: approvers, conditions, requirements, timing and reminders. Only those in use start
//! expanded.

use governance::policy::PolicyBody;
use governance::policy::draft::ConditionsBody;
use leptos::prelude::*;
use words::view;

use super::applies::ConditionFields;
use super::approval::ApproverFields;
use super::choices::PolicyEditorOptions;
use super::form_state::FormHandle;
use super::reminders::ReminderFields;
use super::requirements::RequirementFields;
use super::timing::TimingFields;
use crate::form::FormState;
use crate::kit::{Card, Disclosure};
use crate::server_functions::policies::form::PolicyForm;

/// Whether each section starts expanded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct ExpandedSections {
    approvers: bool,
    conditions: bool,
    requirements: bool,
    timing: bool,
    reminders: bool,
}

impl ExpandedSections {
    /// Expands the sections that have values or errors. Uses the submitted form if there is one, or else the stored
    /// policy.
    pub(super) fn from_form(form: &FormState, stored: &PolicyBody) -> Self {
        let typed = || PolicyForm { applies_to: String::new(), ..PolicyForm::from(form) }.into_body();
        let body = if form.refused.is_some() { typed() } else { stored.clone() };
        let quorum = &body.quorum;
        let ConditionsBody {
            environments,
            labels,
            weekdays,
            start_hour,
            end_hour,
            timezone,
            time_match: _,
            changes,
            require_reason,
            unknown_trigger,
            during,
            require_ticket,
        } = &body.conditions;
        let has_error = |fields: &[&str]| {
            let mut errors = form.refused.iter().flat_map(|refused| refused.errors.keys());
            errors.any(|name| fields.iter().any(|field| name.starts_with(field)))
        };
        let has_required_approvers =
            [&quorum.required_user_ids, &quorum.required_org_roles].iter().any(|names| !names.is_empty());
        let has_hours = start_hour.is_some() || end_hour.is_some() || timezone.is_some();
        let has_filters = !environments.is_empty() || !weekdays.is_empty() || !labels.is_empty() || !changes.is_empty();
        let approver_fields = [
            "approvers",
            "quorum.minDistinctTeams",
            "quorum.requiredTeamIds",
            "quorum.requiredUserIds",
            "quorum.requiredOrgRoles",
        ];
        Self {
            approvers: body.approvers.is_some()
                || quorum.min_distinct_teams != 0
                || has_required_approvers
                || !form.values("quorum.requiredTeamIds", &[]).is_empty()
                || !form.value("quorum.requiredTeamIds.more", "").is_empty()
                || body.requester_can_approve
                || body.require_step_up
                || body.allow_delegates
                || body.allow_chat_approval
                || has_error(&approver_fields),
            conditions: has_hours || has_filters || during.is_some() || has_error(&["conditions."]),
            requirements: *require_reason || unknown_trigger.is_some() || require_ticket.is_some(),
            timing: body.stage.or(body.wait_minutes).is_some() || body.require_success_in.is_some(),
            reminders: body.reminders.is_some() || has_error(&["reminders."]),
        }
    }
}

/// A card with a collapsible block for each section.
#[component]
pub(super) fn ConditionsCard(
    form: FormHandle,
    stored: PolicyBody,
    options: PolicyEditorOptions,
    expanded: ExpandedSections,
) -> impl IntoView {
    let approvers = view! { <ApproverFields form stored=stored.clone() options=options.clone() /> };
    let times = view! { <ConditionFields form stored=stored.clone() options=options.clone() /> };
    let requirements = view! { <RequirementFields form stored=stored.conditions.clone() /> };
    let timing = view! { <TimingFields form stored=stored.clone() /> };
    let reminders = view! { <ReminderFields form stored options /> };
    view! {
        <Card title=t!(editor.conditions_title)>
            <div class="policy-conditions">
                <Disclosure summary=t!(editor.approvers_section) open=expanded.approvers>{approvers}</Disclosure>
                <Disclosure summary=t!(editor.applies_section) open=expanded.conditions>{times}</Disclosure>
                <Disclosure summary=t!(editor.requirements_section) open=expanded.requirements>{requirements}</Disclosure>
                <Disclosure summary=t!(timing.section) open=expanded.timing>{timing}</Disclosure>
                <Disclosure summary=t!(editor.reminders_section) open=expanded.reminders>{reminders}</Disclosure>
            </div>
        </Card>
    }
}
