//! Waits as tables.

use governance::wire::insights::{GroupView, LengthView, WaitsView};
use leptos::prelude::*;
use words::view;

use super::bar::Bar;
use super::length::short;
use crate::components::requests::visible::visible;
use crate::kit::{Cell, Column, Row, Table};

/// The table behind the charts: a row for each day or week, as its name, its address and its waits.
#[component]
pub fn StepTable(
    /// The rows.
    steps: Vec<(String, String, WaitsView)>,
) -> impl IntoView {
    let rows = steps.into_iter().map(|(name, href, waits)| {
        view! {
            <Row>
                <Cell><a class="cell-title" href=href>{name}</a></Cell>
                {figures(&waits)}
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

/// The waits of policies, teams or projects, each with a bar, the one with the most requests first.
#[component]
pub fn GroupTable(
    /// What they are, such as "Policy".
    name: &'static str,
    /// The rows, each with the address of its requests.
    groups: Vec<(String, GroupView)>,
) -> impl IntoView {
    let slowest = groups.iter().filter_map(|(_, group)| group.waits.decision).map(|length| length.p90_seconds).max();
    let most = slowest.unwrap_or_default();
    let rows = groups.into_iter().map(|(href, group)| {
        let bar = group.waits.decision.map(|length| view! { <Bar length most /> });
        view! {
            <Row>
                <Cell><a class="cell-title" href=href dir="auto">{visible(&group.of.name).0}</a></Cell>
                {figures(&group.waits)}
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

/// How many, and the medians of both waits with what 90% of the decisions took at most.
fn figures(waits: &WaitsView) -> AnyView {
    let waits = *waits;
    let told = |length: Option<LengthView>, which: fn(LengthView) -> u64| {
        length.map_or_else(|| "–".to_owned(), |length| short(which(length)))
    };
    view! {
        <Cell label=t!(insights.decided_column) number=true>{waits.decided}</Cell>
        <Cell label=t!(insights.first_review_column) number=true>{told(waits.first_review, |length| length.median_seconds)}</Cell>
        <Cell label=t!(insights.decision_column) number=true>{told(waits.decision, |length| length.median_seconds)}</Cell>
        <Cell label=t!(insights.p90_column) number=true>{told(waits.decision, |length| length.p90_seconds)}</Cell>
    }
    .into_any()
}
