//! A column chart of wait times, with one column per day or week.

use governance::wire::insights::LengthView;
use leptos::prelude::*;
use words::view;

use super::bar::percent_of;
use super::duration::format_short_duration;

/// With this many columns or more, a phone has no room for every date label.
const MIN_DENSE_COLUMNS: usize = 8;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChartColumnData {
    /// The short date label on the axis.
    pub date: String,
    /// The text for tooltips and screen readers, starting with the date.
    pub description: String,
    /// The link to the column's requests.
    pub href: String,
    /// The wait times, or `None` if the period has no data.
    pub percentiles: Option<LengthView>,
}

/// A titled column chart. Each column links to its requests and has a text description.
#[component]
pub fn Chart(title: &'static str, steps: Vec<ChartColumnData>) -> impl IntoView {
    let slowest = steps.iter().filter_map(|step| step.percentiles).map(|length| length.p90_seconds).max();
    let max_seconds = slowest.unwrap_or_default();
    let class = if steps.len() >= MIN_DENSE_COLUMNS { "chart-steps chart-many" } else { "chart-steps" };
    let columns = steps.into_iter().map(|step| {
        let title = step.description.clone();
        let column = step.percentiles.map(|length| {
            let part = |class: &'static str, seconds: u64| {
                // Flip the y axis, which points down in SVG, so that columns grow from the bottom.
                let height = percent_of(seconds, max_seconds);
                view! { <rect class=class x="1" width="8" height=height transform="matrix(1 0 0 -1 0 100)"></rect> }
            };
            view! { {part("bar-p90", length.p90_seconds)} {part("bar-median", length.median_seconds)} }
        });
        view! {
            <li class="chart-step">
                <svg viewBox="0 0 10 100" preserveAspectRatio="none" aria-hidden="true">{column}</svg>
                <a href=step.href title=title>
                    <span class="chart-date" aria-hidden="true">{step.date}</span>
                    <span class="sr-only">{step.description}</span>
                </a>
            </li>
        }
    });
    let columns: Vec<_> = columns.collect();
    view! {
        <div class="chart">
            <h3 class="chart-title">{title}</h3>
            <p class="chart-most">{slowest.map_or_else(|| t!(insights.chart_empty).to_owned(), format_short_duration)}</p>
            <ol class=class>{columns}</ol>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn column_has_a_description_and_links_to_its_requests() {
        let step = |date: &str, length: Option<(u64, u64)>| ChartColumnData {
            date: date.to_owned(),
            description: format!("{date} 2026: so many"),
            href: format!("/insights/requests?from={date}"),
            percentiles: length.map(|(median_seconds, p90_seconds)| LengthView { median_seconds, p90_seconds }),
        };
        let steps = vec![step("1 Dec", Some((1_800, 3_600))), step("8 Dec", Some((1, 7_200))), step("15 Dec", None)];
        let html = Owner::new().with(|| view! { <Chart title="Until the decision" steps /> }.to_html());
        for part in ["2 h", "8 Dec 2026: so many", r#"href="/insights/requests?from=1 Dec""#, r#"height="50""#] {
            assert!(html.contains(part), "{part}: {html}");
        }
        assert_eq!(html.matches("<rect").count(), 4, "nothing is drawn where nothing was: {html}");
        assert!(html.contains(r#"height="1""#), "what is there can be seen: {html}");
    }
}
