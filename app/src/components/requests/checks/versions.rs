//! The check that a policy has a newer version, with what re-evaluating the request would do.

use governance::ids::RequestId;
use governance::organization::people::summarize_names;
use governance::request::{ReevaluatedPolicy, ReevaluationPreview};
use governance::wire::requests::PolicyProgress;
use leptos::prelude::*;
use words::view;

use super::super::hidden_chars::reveal_hidden;
use super::super::timing::violation_list;
use super::{Check, CheckFacts, CheckState};
use crate::form;
use crate::kit::{Button, Form, Size};
use crate::server_functions::requests::ReevaluateRequest;

pub(super) fn newer_versions(facts: &CheckFacts) -> Option<Check> {
    let request = &facts.request;
    let line = |policy: &PolicyProgress| {
        let used = policy.version;
        let newest = policy.newer_version?;
        let compare = format!("/approval-policies/{}/versions?from={used}&to={newest}", policy.id);
        Some(view! {
            <p>
                {t!(request.newer_policy_text, policy = policy.name, newest, used)}
                <a class="link" href=compare>{t!(request.compare)}</a>
            </p>
        })
    };
    let lines = Vec::from_iter(request.policies.iter().chain(&request.observed).filter_map(line));
    lines.first()?;
    let reevaluate = facts.reevaluation.as_ref().map(|preview| reevaluation(request.id, preview));
    let check = Check::new("versions", CheckState::Note, t!(request.newer_policy_title));
    Some(check.with_details(view! { {lines} {reevaluate} }))
}

fn reevaluation(request: RequestId, preview: &ReevaluationPreview) -> AnyView {
    if !preview.violations.is_empty() {
        let violations = violation_list(&preview.violations);
        return view! { <p>{t!(request.reevaluate_refused)}</p> {violations} }.into_any();
    }

    let results = describe_results(preview);
    let intro = (!results.is_empty()).then(|| view! { <p>{t!(request.reevaluate_intro)}</p> });
    let results = results.iter().map(|text| view! { <li>{reveal_hidden(text).0}</li> }).collect_view();
    let id = request.to_string();
    view! {
        {intro}
        <ul class="list-disc pl-5">{results}</ul>
        <Form action={form::action::<ReevaluateRequest>()}>
            <input type="hidden" name="request" value=id />
            <div class="actions"><Button size=Size::Small>{t!(request.reevaluate)}</Button></div>
        </Form>
    }
    .into_any()
}

fn describe_results(preview: &ReevaluationPreview) -> Vec<String> {
    let mut results = Vec::from_iter(preview.dropped.iter().map(|policy| t!(request.reevaluate_drops, policy)));
    for ReevaluatedPolicy { name: policy, missing, lost_approvers } in &preview.policies {
        if !lost_approvers.is_empty() {
            let count = lost_approvers.len();
            let people = summarize_names(lost_approvers.iter().map(String::as_str), count as u64);
            results.push(t!(request.reevaluate_loses, count, people, policy));
        }
        if let Some(approvals) = missing {
            results.push(t!(request.reevaluate_needs, policy, approvals));
        }
    }
    if preview.approves {
        results.push(t!(request.reevaluate_approves).to_owned());
    }
    results
}
