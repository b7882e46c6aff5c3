//! The editor's optional sections: approvers, conditions and reminders. Only sections in use start expanded.

use governance::policy::PolicyBody;
use leptos::prelude::*;
use words::view;

use super::applies::Times;
use super::approval::Approvers;
use super::choices::Options;
use super::reminders::Reminders;
use super::typed::Typed;
use crate::form::Filled;
use crate::kit::{Card, Disclosure};
use crate::server_functions::policies::form::PolicyForm;

/// Flags for the sections that start expanded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Used {
    approvers: bool,
    times: bool,
    reminders: bool,
}

impl Used {
    /// Expands the sections that have values or errors. Uses the submitted form if there is one, or else the stored
    /// policy.
    pub(super) fn of(form: &Filled, stored: &PolicyBody) -> Self {
        let typed = || PolicyForm { applies_to: String::new(), ..PolicyForm::from(form) }.body();
        let body = if form.refused.is_some() { typed() } else { stored.clone() };
        let (quorum, conditions) = (&body.quorum, &body.conditions);
        let wrong = |fields: &[&str]| {
            let mut errors = form.refused.iter().flat_map(|refused| refused.errors.keys());
            errors.any(|name| fields.iter().any(|field| name.starts_with(field)))
        };
        let named = [&quorum.required_user_ids, &quorum.required_org_roles].iter().any(|names| !names.is_empty());
        let timed = conditions.start_hour.is_some() || conditions.end_hour.is_some() || conditions.timezone.is_some();
        let limited = [&conditions.environments, &conditions.weekdays].iter().any(|names| !names.is_empty())
            || !conditions.labels.is_empty();
        let people = ["approvers", "quorum.minDistinctTeams", "quorum.requiredUserIds", "quorum.requiredOrgRoles"];
        Self {
            approvers: body.approvers.is_some()
                || quorum.min_distinct_teams != 0
                || named
                || body.requester_can_approve
                || body.require_step_up
                || body.allow_delegates
                || wrong(&people),
            times: timed
                || limited
                || conditions.require_reason
                || conditions.unknown_trigger.is_some()
                || wrong(&["conditions."]),
            reminders: body.reminders.is_some() || wrong(&["reminders."]),
        }
    }
}

/// A card with a collapsible block for each section.
#[component]
pub(super) fn ConditionsCard(form: Typed, stored: PolicyBody, options: Options, used: Used) -> impl IntoView {
    let approvers = view! { <Approvers form stored=stored.clone() options=options.clone() /> };
    let times = view! { <Times form stored=stored.clone() options=options.clone() /> };
    let reminders = view! { <Reminders form stored options /> };
    view! {
        <Card title=t!(editor.conditions_title)>
            <div class="policy-conditions">
                <Disclosure summary=t!(editor.approvers_section) open=used.approvers>{approvers}</Disclosure>
                <Disclosure summary=t!(editor.applies_section) open=used.times>{times}</Disclosure>
                <Disclosure summary=t!(editor.reminders_section) open=used.reminders>{reminders}</Disclosure>
            </div>
        </Card>
    }
}
