//! Components to choose and compare two versions of a policy.

use governance::wire::comparisons::ComparisonView;
use leptos::prelude::*;
use words::view;

use crate::components::comparison::{FieldChanges, StrengthComparison};
use crate::kit::{Button, Card, Choice, Glyph, Select};

/// A GET form to choose the two versions.
#[component]
pub fn CompareVersionsForm(
    /// All version numbers, newest first.
    versions: Vec<u32>,
    /// The selected old version.
    from: u32,
    /// The selected new version.
    to: u32,
) -> impl IntoView {
    let choices: Vec<Choice> = versions
        .iter()
        .map(|version| Choice::new(version.to_string(), t!(policies.version, number = version)))
        .collect();
    let newer = choices.clone();
    view! {
        <form method="get" class="filters" aria-label=t!(policies.compare_label)>
            <div class="filters-fields">
                <Select name="from" label=t!(policies.compare_old) choices selected=from.to_string() />
                <span class="self-center text-sm text-muted" aria-hidden="true">{t!(policies.compare_to)}</span>
                <Select name="to" label=t!(policies.compare_new) choices=newer selected=to.to_string() />
            </div>
            <Button icon=Glyph::ArrowRightLeft>{t!(policies.compare_submit)}</Button>
        </form>
    }
}

/// Shows the fields that differ between two versions, and whether the policy got weaker or stronger.
#[component]
pub fn VersionComparisonCard(comparison: ComparisonView) -> impl IntoView {
    let title = match comparison.to {
        Some(to) => t!(policies.compared_versions, from = comparison.from, to),
        None => t!(policies.compared_with_draft, from = comparison.from),
    };
    let changes = comparison.fields.clone();
    view! {
        <Card title id="comparison">
            <div class="grid gap-4">
                <StrengthComparison comparison />
                <FieldChanges changes />
            </div>
        </Card>
    }
}
