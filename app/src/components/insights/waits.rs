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
                {wait_cells(&waits, false)}
            </Row>
        }
    });
    let rows: Vec<_> = rows.collect();
    let mut columns = vec![Column::text(t!(insights.days_column))];
    columns.extend(wait_columns(false));
    view! { <div class="waits"><Table caption=t!(insights.table_caption) columns>{rows}</Table></div> }
}

/// Wait times per policy, team or project, each with a bar. Groups with the most requests come first.
#[component]
pub fn GroupTable(
    /// The heading of the first column, such as "Policy".
    name: &'static str,
    /// Each group, with the link to its requests.
    groups: Vec<(String, GroupView)>,
    /// A team has one wait for each request, which `decision` holds.
    #[prop(optional)]
    of_teams: bool,
) -> impl IntoView {
    let slowest = groups.iter().filter_map(|(_, group)| group.waits.decision).map(|length| length.p90_seconds).max();
    let max_seconds = slowest.unwrap_or_default();
    let rows = groups.into_iter().map(|(href, group)| {
        let bar = group.waits.decision.map(|length| view! { <PercentileBar percentiles=length max_seconds /> });
        view! {
            <Row>
                <Cell><a class="cell-title" href=href dir="auto">{reveal_hidden(&group.of.name).0}</a></Cell>
                {wait_cells(&group.waits, of_teams)}
                <Cell>{bar}</Cell>
            </Row>
        }
    });
    let rows: Vec<_> = rows.collect();
    let mut columns = vec![Column::text(name)];
    columns.extend(wait_columns(of_teams));
    columns.push(Column::text(if of_teams { t!(insights.wait_for_team) } else { t!(insights.time_to_decision) }));
    let caption = t!(insights.group_caption, group = name.to_lowercase());
    view! { <div class="waits waits-groups"><Table caption columns>{rows}</Table></div> }
}

/// Returns each figure's heading and text: the number of requests, the medians and the 90th percentile.
fn figures(waits: &WaitsView, of_teams: bool) -> Vec<(&'static str, String)> {
    let format = |length: Option<LengthView>, which: fn(LengthView) -> u64| {
        length.map_or_else(|| "–".to_owned(), |length| format_short_duration(which(length)))
    };
    let median = |length| format(length, |length| length.median_seconds);
    let p90 = (t!(insights.p90_column), format(waits.decision, |length| length.p90_seconds));
    let count = waits.decided.to_string();
    if of_teams {
        return vec![(t!(insights.asked_column), count), (t!(insights.wait_column), median(waits.decision)), p90];
    }
    vec![
        (t!(insights.decided_column), count),
        (t!(insights.first_review_column), median(waits.first_review)),
        (t!(insights.decision_column), median(waits.decision)),
        p90,
    ]
}

fn wait_columns(of_teams: bool) -> impl Iterator<Item = Column> {
    figures(&WaitsView::default(), of_teams).into_iter().map(|(heading, _)| Column::number(heading))
}

fn wait_cells(waits: &WaitsView, of_teams: bool) -> AnyView {
    let cell = |(label, text): (&'static str, String)| view! { <Cell label number=true>{text}</Cell> };
    figures(waits, of_teams).into_iter().map(cell).collect_view().into_any()
}
