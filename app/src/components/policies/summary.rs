//! A human-readable summary of a policy.

use governance::policy::protects::every_action_but;
use governance::wire::policies::PolicyView;
use leptos::prelude::*;
use words::view;

use super::scope::capital;
use crate::actions;
use crate::components::editor::{SummaryRow, setting_rows};
use crate::kit::{Chip, Fact, Facts, Notice, Tone};

/// Lists a policy's actions, quorum, approvers and conditions.
#[component]
pub fn PolicySummary(policy: PolicyView) -> impl IntoView {
    let conditions = capital(&policy.describe_conditions_in_place());
    let body = policy.body;
    let actions = if body.actions.is_empty() {
        capital(&every_action_but(&body.exceptions(), &actions::known())).into_any()
    } else {
        let chips: Vec<_> =
            body.actions.iter().map(|key| action_title(key)).map(|action| view! { <Chip>{action}</Chip> }).collect();
        view! { <div class="chips">{chips}</div> }.into_any()
    };
    let settings = setting_rows(&body, &policy.requirement_descriptions, policy.reminders_description.as_deref());
    let setting =
        |SummaryRow { term, text }| view! { <Fact term><span class="whitespace-pre-line">{text}</span></Fact> };
    let warning = body.requester_can_approve.then(|| {
        view! {
            <Notice tone=Tone::Warn title=t!(policies.self_approval_title)>
                {t!(policies.self_approval_text)}
            </Notice>
        }
    });
    view! {
        <div class="grid gap-4">
            <Facts>
                <Fact term=t!(policies.protects)>{actions}</Fact>
                <Fact term=t!(policies.quorum)>{capital(&policy.quorum_description)}</Fact>
                <Fact term=t!(policies.approvers)>{policy.approvers_description}</Fact>
                <Fact term=t!(policies.conditions)>{conditions}</Fact>
                {settings.into_iter().map(setting).collect_view()}
            </Facts>
            {warning}
        </div>
    }
}

/// Returns an action's display name, or `key` itself if it isn't a valid action key.
pub fn action_title(key: &str) -> String {
    key.parse().map_or_else(|_| key.to_owned(), actions::name)
}
