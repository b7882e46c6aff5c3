//! Shows findings, which are the problems that policy analysis detects, such as an unbound policy.

use std::collections::{BTreeMap, BTreeSet};

use governance::authoring::analysis::{PolicyFinding, PolicyFlaw};
use governance::ids::TemplateId;
use leptos::prelude::*;
use words::view;

use crate::kit::{Notice, Tone};

pub fn findings_for_policy(all: &[PolicyFinding], policy: TemplateId) -> Vec<PolicyFinding> {
    all.iter().filter(|finding| finding.policy.id == policy.0).cloned().collect()
}

/// Shows how many policies need attention, grouped by problem. Renders nothing if there are no findings.
#[component]
pub fn FindingsSummary(
    /// The findings for all policies.
    findings: Vec<PolicyFinding>,
) -> impl IntoView {
    (!findings.is_empty()).then(|| {
        let mut flaws: BTreeMap<PolicyFlaw, Vec<(String, String)>> = BTreeMap::new();
        for finding in &findings {
            let policies = flaws.entry(finding.code).or_default();
            let (name, href) = (finding.policy.name.clone(), format!("/approval-policies/{}", finding.policy.id));
            if !policies.iter().any(|(_, known)| *known == href) {
                policies.push((name, href));
            }
        }
        let concerned: BTreeSet<_> = findings.iter().map(|finding| finding.policy.id).collect();
        let title = t!(policies.need_attention, count = concerned.len());
        let lines: Vec<_> = flaws.into_iter().map(|(flaw, policies)| flaw_list_item(flaw, policies)).collect();
        view! { <Notice tone=Tone::Warn title><ul>{lines}</ul></Notice> }
    })
}

fn flaw_list_item(flaw: PolicyFlaw, policies: Vec<(String, String)>) -> impl IntoView {
    let links: Vec<_> = policies
        .into_iter()
        .enumerate()
        .map(|(index, (name, href))| {
            let comma = if index > 0 { ", " } else { "" };
            view! { {comma}<a class="link" href=href>{name}</a> }
        })
        .collect();
    view! { <li>{flaw.title()}": "{links}</li> }
}

/// Shows one policy's findings as notices, with advice on how to fix each.
#[component]
pub fn FindingNotices(findings: Vec<PolicyFinding>) -> impl IntoView {
    findings
        .into_iter()
        .map(|finding| {
            let other = finding.other.map(|other| {
                let href = format!("/approval-policies/{}", other.id);
                view! { " "<a class="link" href=href>{t!(policies.see_other, policy = other.name)}</a>"." }
            });
            view! {
                <Notice tone=Tone::Warn title=finding.code.title()>{finding.description}" "{finding.advice}{other}</Notice>
            }
        })
        .collect::<Vec<_>>()
}
