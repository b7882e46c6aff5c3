//! A chart of the median wait time, with one point for each day or week.

use governance::wire::insights::LengthView;
use leptos::prelude::*;
use words::view;

use super::duration::format_one_unit;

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

/// The scale ends at this multiple of the typical median, so that one slow period doesn't flatten the others.
const MAX_SCALE_FACTOR: u64 = 3;
/// The heights of the scale's zero and its end, in percent from the top. The rest is room for labels.
const BOTTOM: u64 = 94;
const TOP: u64 = 20;

/// A titled line chart of the median. Each point has its value, links to its requests and has a text description.
#[component]
pub fn Chart(title: &'static str, steps: Vec<ChartColumnData>) -> impl IntoView {
    let medians: Vec<Option<u64>> = steps.iter().map(|step| step.percentiles.map(|wait| wait.median_seconds)).collect();
    let is_dense = steps.len() >= MIN_DENSE_COLUMNS;
    let columns = steps.into_iter().map(|step| {
        view! {
            <li class="chart-step">
                <a href=step.href title=step.description.clone()>
                    <span class="chart-date" aria-hidden="true">{step.date}</span>
                    <span class="sr-only">{step.description.clone()}</span>
                </a>
            </li>
        }
    });
    let is_empty = medians.iter().all(Option::is_none);
    view! {
        <div class=if is_dense { "chart chart-many" } else { "chart" }>
            <h3 class="chart-title">{title}</h3>
            {is_empty.then(|| view! { <p class="text-sm text-muted">{t!(insights.chart_empty)}</p> })}
            <div class="chart-plot">
                <svg aria-hidden="true">{median_line(&medians)}</svg>
                <ol class="chart-steps">{columns.collect_view()}</ol>
            </div>
        </div>
    }
}

/// Draws the medians in percentages of the chart's size, so that labels aren't stretched. A value beyond the scale is a
/// hollow point at the top.
fn median_line(medians: &[Option<u64>]) -> impl IntoView + use<> {
    let scale = scale_end(medians.iter().flatten().copied().collect());
    let point = |(index, median): (usize, &Option<u64>)| {
        let seconds = (*median)?;
        let x = format!("{:.1}%", (index as f64 + 0.5) * 100.0 / medians.len() as f64);
        Some((x, format!("{}%", BOTTOM - (BOTTOM - TOP) * seconds.min(scale) / scale), seconds))
    };
    let points: Vec<_> = medians.iter().enumerate().filter_map(point).collect();
    let lines = points.iter().cloned().zip(points.iter().skip(1).cloned());
    let lines = lines.map(|((x1, y1, _), (x2, y2, _))| view! { <line x1=x1 y1=y1 x2=x2 y2=y2></line> }).collect_view();
    let marks = points.into_iter().map(|(x, y, seconds)| {
        view! {
            <g class=(seconds > scale).then_some("chart-beyond")>
                <circle cx=x.clone() cy=y.clone() r="3.5"></circle>
                <text x=x y=y dy="-9">{format_one_unit(seconds)}</text>
            </g>
        }
    });
    view! { {lines} {marks.collect_view()} }
}

fn scale_end(mut medians: Vec<u64>) -> u64 {
    medians.sort_unstable();
    let typical = medians.get(medians.len().saturating_sub(1) / 2).copied().unwrap_or_default();
    medians.last().copied().unwrap_or_default().min(typical.max(60) * MAX_SCALE_FACTOR).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_period_does_not_flatten_the_others() {
        let step = |date: &str, length: Option<(u64, u64)>| ChartColumnData {
            date: date.to_owned(),
            description: format!("{date} 2026: so many"),
            href: format!("/insights/requests?from={date}"),
            percentiles: length.map(|(median_seconds, p90_seconds)| LengthView { median_seconds, p90_seconds }),
        };
        let steps =
            vec![step("1 Dec", Some((1_800, 3_600))), step("8 Dec", Some((234_000, 234_000))), step("15 Dec", None)];
        let html = Owner::new().with(|| view! { <Chart title="Until the decision" steps /> }.to_html());
        for part in [">30 min<", ">3 d<", "8 Dec 2026: so many", r#"href="/insights/requests?from=1 Dec""#] {
            assert!(html.contains(part), "{part}: {html}");
        }
        assert!(html.contains(r#"cy="70%""#), "30 minutes are a third of the scale: {html}");
        assert_eq!(html.matches("chart-beyond").count(), 1, "{html}");
        assert_eq!(html.matches("<circle").count(), 2, "a period without requests has no point: {html}");
    }
}
