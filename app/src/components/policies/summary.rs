//! A human-readable summary of a policy.

use governance::policy::protects::every_action_but;
use governance::wire::policies::PolicyView;
use leptos::prelude::*;
use words::view;

use super::scope::capital;
use crate::actions;
use crate::kit::{Chip, Fact, Facts, Notice, Tone};

/// Lists a policy's actions, quorum, approvers and conditions.
#[component]
pub fn PolicySummary(policy: PolicyView) -> impl IntoView {
    let conditions = capital(&policy.describe_conditions_in_place());
    let body = policy.body;
    let actions = if body.actions.is_empty() {
        capital(&every_action_but(&body.except_actions, &actions::known())).into_any()
    } else {
        let chips: Vec<_> =
            body.actions.iter().map(|key| action_title(key)).map(|action| view! { <Chip>{action}</Chip> }).collect();
        view! { <div class="chips">{chips}</div> }.into_any()
    };
    let reason =
        if body.conditions.require_reason { t!(policies.reason_required) } else { t!(policies.reason_optional) };
    let unknown = match body.conditions.unknown_trigger.as_deref() {
        None => t!(policies.unknown_starter_default),
        Some("block") => t!(policies.unknown_starter_blocks),
        Some("block-unproved") => t!(policies.unknown_starter_blocks_unproved),
        Some(_) => t!(policies.unknown_starter_allows),
    };
    let self_approval = if body.requester_can_approve {
        t!(policies.requester_can_approve)
    } else {
        t!(policies.requester_cannot_approve)
    };
    let requirements = (!policy.requirements_say.is_empty()).then(|| {
        let lines = policy.requirements_say.iter().map(|text| view! { <li>{capital(text)}</li> }).collect_view();
        view! { <Fact term=t!(timing.also_requires)><ul>{lines}</ul></Fact> }
    });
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
                <Fact term=t!(policies.quorum)>{capital(&policy.quorum_says)}</Fact>
                <Fact term=t!(policies.approvers)>{policy.approvers_say}</Fact>
                <Fact term=t!(policies.conditions)>{conditions}</Fact>
                {requirements}
                <Fact term=t!(policies.reason)>{reason}</Fact>
                <Fact term=t!(policies.requester)>{self_approval}</Fact>
                {body.require_step_up.then(|| view! { <Fact term=t!(policies.confirmation)>{t!(policies.approvers_confirm)}</Fact> })}
                {body.allow_chat_approval.then(|| view! { <Fact term=t!(policies.slack)>{if body.require_step_up { t!(policies.can_reject_in_slack) } else { t!(policies.can_decide_in_slack) }}</Fact> })}
                {body.allow_delegates.then(|| view! { <Fact term=t!(policies.delegates)>{t!(policies.delegates_can_approve)}</Fact> })}
                <Fact term=t!(policies.unknown_starter)>{unknown}</Fact>
                {policy.reminders_say.map(|text| view! { <Fact term=t!(policies.reminders)>{capital(&text)}</Fact> })}
            </Facts>
            {warning}
        </div>
    }
}

/// Returns an action's display name, or `key` itself if it isn't a valid action key.
pub fn action_title(key: &str) -> String {
    key.parse().map_or_else(|_| key.to_owned(), actions::name)
}
