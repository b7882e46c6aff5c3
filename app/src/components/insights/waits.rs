//! Tables of wait times.

use governance::wire::insights::{GroupView, LengthView, WaitsView};
use leptos::prelude::*;
use words::view;

use super::bar::PercentileBar;
use super::duration::format_short_duration;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Cell, Column, Row, Table};

/// The charts' data as a table, with one row per day or week.
#[component]
pub fn PeriodTable(
    /// The label, link and wait times of each period.
    periods: Vec<(String, String, WaitsView)>,
) -> impl IntoView {
    let rows = periods.into_iter().map(|(name, href, waits)| {
        view! {
            <Row>
                <Cell><a class="cell-title" href=href>{name}</a></Cell>
                {wait_cells(&waits)}
            </Row>
        }
    });
    let rows: Vec<_> = rows.collect();
    let columns = vec![
        Column::text(t!(insights.days_column)),
        Column::number(t!(insights.decided_column)),
        Column::number(t!(insights.first_review_column)),
        Column::number(t!(insights.decision_column)),
        Column::number(t!(insights.p90_column)),
    ];
    view! { <div class="waits"><Table caption=t!(insights.table_caption) columns>{rows}</Table></div> }
}

/// Wait times per policy, team or project, each with a bar. Groups with the most requests come first.
#[component]
pub fn GroupTable(
    /// The heading of the first column, such as "Policy".
    name: &'static str,
    /// Each group, with the link to its requests.
    groups: Vec<(String, GroupView)>,
) -> impl IntoView {
    let slowest = groups.iter().filter_map(|(_, group)| group.waits.decision).map(|length| length.p90_seconds).max();
    let max_seconds = slowest.unwrap_or_default();
    let rows = groups.into_iter().map(|(href, group)| {
        let bar = group.waits.decision.map(|length| view! { <PercentileBar percentiles=length max_seconds /> });
        view! {
            <Row>
                <Cell><a class="cell-title" href=href dir="auto">{reveal_hidden(&group.of.name).0}</a></Cell>
                {wait_cells(&group.waits)}
                <Cell>{bar}</Cell>
            </Row>
        }
    });
    let rows: Vec<_> = rows.collect();
    let columns = vec![
        Column::text(name),
        Column::number(t!(insights.decided_column)),
        Column::number(t!(insights.first_review_column)),
        Column::number(t!(insights.decision_column)),
        Column::number(t!(insights.p90_column)),
        Column::text(t!(insights.time_to_decision)),
    ];
    let caption = t!(insights.group_caption, group = name.to_lowercase());
    view! { <div class="waits waits-groups"><Table caption columns>{rows}</Table></div> }
}

/// Renders the cells for decided requests, median time to first review, and median and 90th percentile time to
/// decision.
fn wait_cells(waits: &WaitsView) -> AnyView {
    let waits = *waits;
    let format_cell = |length: Option<LengthView>, which: fn(LengthView) -> u64| {
        length.map_or_else(|| "–".to_owned(), |length| format_short_duration(which(length)))
    };
    view! {
        <Cell label=t!(insights.decided_column) number=true>{waits.decided}</Cell>
        <Cell label=t!(insights.first_review_column) number=true>{format_cell(waits.first_review, |length| length.median_seconds)}</Cell>
        <Cell label=t!(insights.decision_column) number=true>{format_cell(waits.decision, |length| length.median_seconds)}</Cell>
        <Cell label=t!(insights.p90_column) number=true>{format_cell(waits.decision, |length| length.p90_seconds)}</Cell>
    }
    .into_any()
}
