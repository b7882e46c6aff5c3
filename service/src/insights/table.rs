//! Exports a period's wait times as CSV, using the same escaping as the audit log export.

use crate::audit::export::csv::{harmless, written};
use crate::store::organizations;
use crate::{Caller, Error, System};
use chrono::NaiveDate;
use governance::insights::Period;
use governance::wire::insights::{LengthView, WaitsView};

/// The column headers, in order.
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

/// A CSV file of wait times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    /// The download name, such as "countersign-insights-acme-2026-01-07.csv".
    pub file_name: String,
    pub bytes: Vec<u8>,
}

/// Exports the wait times from [`super::show`]: one row for all requests, then one per day or week, policy, team and
/// project. Needs `audit.read`.
#[tracing::instrument(skip_all)]
pub async fn table(system: &System, caller: &Caller, period: Period, until: Option<NaiveDate>) -> Result<Table, Error> {
    let view = super::show(system, caller, period, until).await?;
    let slug = organizations::reference(&system.store.read().await?, caller.organization).await?.slug;
    let whole = (view.from, view.until);
    let mut rows = vec![row("all", None, whole, &view.waits)];
    let step = if period == Period::Week { "day" } else { "week" };
    rows.extend(view.steps.iter().map(|one| row(step, None, (one.from, one.until), &one.waits)));
    for (by, groups) in [("policy", &view.policies), ("team", &view.teams), ("project", &view.projects)] {
        rows.extend(
            groups
                .iter()
                .map(|group| row(by, Some((group.of.id.to_string(), group.of.name.clone())), whole, &group.waits)),
        );
    }
    let mut bytes = written([COLUMNS])?;
    bytes.extend(written(rows.into_iter().map(|row| row.map(harmless)))?);
    Ok(Table { file_name: format!("countersign-insights-{slug}-{}.csv", view.until), bytes })
}

fn row(
    by: &str,
    of: Option<(String, String)>,
    (from, until): (NaiveDate, NaiveDate),
    waits: &WaitsView,
) -> [String; COLUMNS.len()] {
    let (id, name) = of.unwrap_or_default();
    let [review_median, review_p90] = seconds(waits.first_review);
    let [median, p90] = seconds(waits.decision);
    let decided = waits.decided.to_string();
    [by.to_owned(), id, name, from.to_string(), until.to_string(), decided, review_median, review_p90, median, p90]
}

fn seconds(length: Option<LengthView>) -> [String; 2] {
    length
        .map(|length| [length.median_seconds, length.p90_seconds].map(|seconds| seconds.to_string()))
        .unwrap_or_default()
}
