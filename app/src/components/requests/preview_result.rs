//! The result of a request preview: the policies that would apply and their eligible approvers.

use governance::event::frozen_environment;
use governance::gate::Gate;
use leptos::prelude::*;
use words::view;

use super::hidden_chars::reveal_hidden;
use super::policies::absence_lines;
use super::suggested_approvers::SuggestedApproversLine;
use crate::kit::{Badge, Disclosure, Glyph, Icon, Notice, Tone};
use crate::server_functions::requests::{GatePreview, PreviewedPolicy};

/// Approvers beyond this number are shown only as a count, such as "and 4 others".
const MAX_LISTED_NAMES: usize = 8;

/// Shows whether the request would be blocked, approved at once or need approval, and lists its policies.
#[component]
pub fn RequestPreviewResult(preview: GatePreview) -> impl IntoView {
    let (tone, title, text) = match (preview.gate, preview.policies.iter().filter(|policy| !policy.observed).count()) {
        (Gate::Blocked, _) => (Tone::Danger, t!(new_request.blocked_title).to_owned(), preview.violations.join(". ")),
        (Gate::Allowed, _) => {
            (Tone::Ok, t!(new_request.no_approval_title).to_owned(), t!(new_request.no_policy_applies).to_owned())
        }
        (Gate::Bypassed, policies) => {
            (Tone::Hazard, t!(new_request.no_approval_title).to_owned(), describe_bypass(policies, &preview.freezes))
        }
        (Gate::Pending, count) => {
            (Tone::Info, t!(new_request.approval_title).to_owned(), t!(new_request.policies_apply, count))
        }
    };
    let add_reason =
        preview.lacks_only_reason.then(|| view! { <p class="font-medium">{t!(new_request.add_reason)}</p> });
    let others = (!preview.unmatched_policies.is_empty()).then(|| {
        let count = preview.unmatched_policies.len();
        let lines = preview
            .unmatched_policies
            .into_iter()
            .map(|(policy, why)| view! { <li>{policy} ": " {why}</li> })
            .collect_view();
        let summary = t!(new_request.show_other_policies, count);
        view! {
            <div class="px-4">
                <Disclosure summary><ul class="grid gap-1 text-sm text-muted">{lines}</ul></Disclosure>
            </div>
        }
    });
    let runs = (preview.gate != Gate::Blocked && !preview.executor_description.is_empty()).then(|| {
        let runner_text = reveal_hidden(&preview.executor_description).0;
        view! { <p class="flex gap-2 px-4 pb-4"><Icon glyph=Glyph::Play class="icon mt-0.5 text-muted" /> <span>{runner_text}</span></p> }
    });
    view! {
        <div class="p-4">
            <Notice tone title><p>{text}</p>{add_reason}{preview.finish.map(|finish| view! { <SuggestedApproversLine finish /> })}</Notice>
        </div>
        {runs}
        {preview.policies.into_iter().map(policy_preview).collect_view()}
        {others}
    }
}

/// Describes the number of policies and the freezes that break-glass would bypass.
fn describe_bypass(policy_count: usize, skipped: &[String]) -> String {
    // A freeze is a sentence. Anything else is a name, such as "the permission resources.manage".
    let (freeze_texts, others): (Vec<_>, Vec<_>) =
        skipped.iter().cloned().partition(|text| frozen_environment(text).is_some());
    let policy_count = (policy_count > 0).then(|| t!(new_request.skipped_policies, count = policy_count));
    let freezes = (!freeze_texts.is_empty()).then(|| t!(new_request.skipped_freezes, count = freeze_texts.len()));
    let what: Vec<String> = policy_count.into_iter().chain(freezes).chain(others).collect();
    let which: String = freeze_texts.iter().map(|freeze| format!(" {freeze}.")).collect();
    t!(new_request.session_skips, skipped = what.join(t!(new_request.skipped_separator)), freezes = which)
}

fn policy_preview(policy: PreviewedPolicy) -> impl IntoView {
    let count = policy.eligible.len();
    let who = match count {
        // The policy needs no approvals, as its quorum says.
        0 if policy.infeasible.is_empty() => String::new(),
        0 => t!(new_request.no_approvers).to_owned(),
        1..=MAX_LISTED_NAMES => t!(new_request.approvers, names = policy.eligible.join(", ")),
        _ => t!(
            new_request.many_approvers,
            names = policy.eligible[..MAX_LISTED_NAMES].join(", "),
            count = count - MAX_LISTED_NAMES
        ),
    };
    let badge = policy.observed.then(|| view! { <Badge icon=Glyph::Eye>{t!(new_request.test_mode)}</Badge> });
    view! {
        <div class="policy">
            <div class="policy-head">
                <a class="policy-name" href=format!("/approval-policies/{}", policy.policy.id)>{policy.policy.name}</a>
                {badge}
            </div>
            <p class="text-sm">{policy.quorum}</p>
            {(!who.is_empty()).then(|| view! { <p class="policy-why">{who}</p> })}
            {absence_lines(&policy.away)}
            {policy.infeasible.into_iter().map(|reason| view! {
                <Notice tone=Tone::Warn title=t!(new_request.not_enough_approvers)><p>{reason}</p></Notice>
            }).collect_view()}
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skipped_permission_is_no_freeze() {
        let skipped = ["the permission resources.manage".to_owned()];
        assert_eq!(
            describe_bypass(1, &skipped),
            "Your break-glass session skips 1 policy and the permission resources.manage."
        );
    }
}
