//! Exports a period's wait times as CSV, using the same escaping as the audit log export.

use crate::audit::export::csv::encode_rows;
use crate::store::organization::organizations;
use crate::{Caller, Error, System};
use chrono::NaiveDate;
use governance::reporting::insights::Period;
use governance::reporting::report::escape_formula;
use governance::wire::insights::{LengthView, WaitsView};

const COLUMNS: [&str; 10] = [
    "by",
    "id",
    "name",
    "from",
    "until",
    "decided",
    "firstReviewMedianSeconds",
    "firstReviewP90Seconds",
    "decisionMedianSeconds",
    "decisionP90Seconds",
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InsightsCsv {
    /// The download name, such as "countersign-insights-acme-2026-01-07.csv".
    pub file_name: String,
    pub bytes: Vec<u8>,
}

/// Exports the wait times from [`super::show`]: one row for all requests, then one per day or week, policy, team and
/// project. Needs `audit.read`.
#[operation]
pub async fn export_csv(
    system: &System,
    caller: &Caller,
    period: Period,
    until: Option<NaiveDate>,
) -> Result<InsightsCsv, Error> {
    let view = super::show(system, caller, period, until).await?;
    let slug = organizations::reference(&system.store.read().await?, caller.organization).await?.slug;
    let whole = (view.from, view.until);
    let mut rows = vec![build_row("all", None, whole, &view.waits)];
    let step = if period == Period::Week { "day" } else { "week" };
    rows.extend(view.steps.iter().map(|one| build_row(step, None, (one.from, one.until), &one.waits)));
    for (by, groups) in [("policy", &view.policies), ("team", &view.teams), ("project", &view.projects)] {
        rows.extend(
            groups.iter().map(|group| {
                build_row(by, Some((group.of.id.to_string(), group.of.name.clone())), whole, &group.waits)
            }),
        );
    }
    let mut bytes = encode_rows([COLUMNS])?;
    bytes.extend(encode_rows(rows.into_iter().map(|row| row.map(escape_formula)))?);
    Ok(InsightsCsv { file_name: format!("countersign-insights-{slug}-{}.csv", view.until), bytes })
}

fn build_row(
    grouping: &str,
    id_and_name: Option<(String, String)>,
    (from, until): (NaiveDate, NaiveDate),
    waits: &WaitsView,
) -> [String; COLUMNS.len()] {
    let (id, name) = id_and_name.unwrap_or_default();
    let [review_median, review_p90] = percentile_cells(waits.first_review);
    let [median, p90] = percentile_cells(waits.decision);
    let decided = waits.decided.to_string();
    [
        grouping.to_owned(),
        id,
        name,
        from.to_string(),
        until.to_string(),
        decided,
        review_median,
        review_p90,
        median,
        p90,
    ]
}

fn percentile_cells(percentiles: Option<LengthView>) -> [String; 2] {
    percentiles
        .map(|percentiles| [percentiles.median_seconds, percentiles.p90_seconds].map(|seconds| seconds.to_string()))
        .unwrap_or_default()
}
