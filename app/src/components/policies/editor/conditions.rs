//! Everything that a policy can say besides its sentence. Each part stands open only where it's used.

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

/// Which parts stand open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Used {
    approvers: bool,
    times: bool,
    reminders: bool,
}

impl Used {
    /// Those that the form fills in, or a policy if the form didn't come back, and those with something wrong in them.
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

/// The parts, each behind a line that opens onto it.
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
