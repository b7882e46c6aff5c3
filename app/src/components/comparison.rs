//! Shows how two versions of a policy differ, and whether the new one is weaker or stronger.

use governance::authoring::analysis::{Change, PolicyFinding};
use governance::policy::describe::FieldChange;
use governance::wire::comparisons::ComparisonView;
use leptos::prelude::*;
use words::view;

use crate::kit::{Fact, Facts, Notice, Tone};

/// Shows the change in strength, example requests that demonstrate it, and the analysis findings for the new version.
#[component]
pub fn StrengthComparison(comparison: ComparisonView) -> impl IntoView {
    let ComparisonView { change, description, weaker, stronger, fields, findings, .. } = comparison;
    let (tone, title) = match change {
        Change::Same => (Tone::Neutral, t!(policies.comparison_same)),
        Change::Weaker => (Tone::Warn, t!(policies.comparison_weaker)),
        Change::Stronger => (Tone::Info, t!(policies.comparison_stronger)),
        Change::Both => (Tone::Warn, t!(policies.comparison_both)),
        Change::Undecided => (Tone::Warn, t!(policies.comparison_undecided)),
    };
    let both = change == Change::Both;
    let example = |word: &'static str, description: String| {
        view! { <li>{both.then(|| view! { <strong>{word}": "</strong> })}{description}</li> }
    };
    let examples: Vec<_> = weaker
        .map(|one| example(t!(policies.example_weaker), one.description))
        .into_iter()
        .chain(stronger.map(|one| example(t!(policies.example_stronger), one.description)))
        .collect();
    let examples = (!examples.is_empty()).then(|| view! { <ul>{examples}</ul> });
    let strength = (!fields.is_empty()).then(|| {
        view! {
            <Notice tone title>
                <p>{description}</p>
                {examples}
            </Notice>
        }
    });
    view! {
        {strength}
        <DraftFindings findings />
    }
}

/// Warnings that policy analysis would raise for the draft.
#[component]
fn DraftFindings(findings: Vec<PolicyFinding>) -> impl IntoView {
    let notices = findings.into_iter().map(|finding| {
        view! {
            <Notice tone=Tone::Warn title=finding.code.title()>
                <p>{finding.description} " " {finding.advice}</p>
            </Notice>
        }
    });
    notices.collect_view()
}

/// Lists the fields that differ between two versions, with their old and new values.
#[component]
pub fn FieldChanges(changes: Vec<FieldChange>) -> impl IntoView {
    if changes.is_empty() {
        return view! { <p class="text-muted">{t!(policies.no_field_differs)}</p> }.into_any();
    }
    let facts: Vec<_> = changes
        .into_iter()
        .map(|FieldChange { field, was, is }| {
            view! { <Fact term=field>{is} <span class="text-muted">{t!(policies.field_was, value = was)}</span></Fact> }
        })
        .collect();
    view! { <Facts>{facts}</Facts> }.into_any()
}
