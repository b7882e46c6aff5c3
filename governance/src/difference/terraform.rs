//! Extracts the totals from Terraform and OpenTofu plans.

use serde::Deserialize;

const OPERATIONS: [&str; 6] = ["import", "add", "change", "destroy", "forget", "invoke"];

/// Returns the lines such as "Plan: 1 to add, 0 to change, 2 to destroy", one per plan in the text. The text must have
/// no ANSI colour codes.
pub(super) fn totals(text: &str) -> impl Iterator<Item = &str> {
    let is_count = |part: &str| {
        let (count, operation) = part.split_once(" to ").unwrap_or_default();
        count.parse::<u32>().is_ok() && OPERATIONS.contains(&operation)
    };
    let lines = text.lines().map(|line| line.trim_end().trim_end_matches('.'));
    lines.filter(move |line| line.strip_prefix("Plan: ").is_some_and(|counts| counts.split(", ").all(is_count)))
}

#[derive(Deserialize)]
struct JsonPlan {
    resource_changes: Vec<ResourceChange>,
}

#[derive(Deserialize)]
struct ResourceChange {
    change: PlannedChange,
}

#[derive(Deserialize)]
struct PlannedChange {
    actions: Vec<String>,
    importing: Option<serde::de::IgnoredAny>,
}

/// Builds the totals line from the output of `terraform show -json`.
pub(super) fn totals_from_json(text: &str) -> Option<String> {
    let plan: JsonPlan = serde_json::from_str(text).ok()?;
    let changes = || plan.resource_changes.iter().map(|resource| &resource.change);
    let count = |action: &str| changes().filter(|change| change.actions.iter().any(|one| one == action)).count();
    let imports = changes().filter(|change| change.importing.is_some()).count();
    let counts = [imports, count("create"), count("update"), count("delete"), count("forget")];
    let named = counts.into_iter().zip(OPERATIONS);
    let shown = named.filter(|(count, operation)| *count > 0 || !["import", "forget"].contains(operation));
    Some(format!(
        "Plan: {}",
        shown.map(|(count, operation)| format!("{count} to {operation}")).collect::<Vec<_>>().join(", ")
    ))
}
