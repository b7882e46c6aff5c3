//! The home page's metrics for the last 7 days.

use std::cmp::Ordering;

use governance::insights::Period;
use leptos::prelude::*;
use service::insights::{PeriodComparison, RecentFigures};
use words::view;

use crate::components::insights::format_short_duration;
use crate::kit::{Card, LinkButton, Size, Stat};
use crate::moment::Moment;
use crate::pages::insights::{InsightsQuery, requests_url};
use crate::pages::link::link;

/// Shows a few metrics from Insights, each with a link to the underlying list.
#[component]
pub fn RecentMetrics(
    recent: RecentFigures,
    /// The number of pending requests.
    pending: u64,
    moment: Moment,
) -> impl IntoView {
    let RecentFigures { days, decided, median_seconds, skipped, oldest_pending } = recent;
    let decisions = requests_url(days, None);
    let (from, until) = (days.from.to_string(), days.until.to_string());
    let sessions = link("/break-glass", &[("from", Some(from.as_str())), ("until", Some(until.as_str()))]);
    let age = oldest_pending.map(|opened| u64::try_from((moment.now - opened).num_seconds()).unwrap_or_default());
    let length = |seconds: Option<u64>| seconds.map_or_else(|| "–".to_owned(), format_short_duration);
    let insights = InsightsQuery { period: Period::Week, until: None }.page_url();
    let all = view! { <LinkButton href=insights size=Size::Small>{t!(home.view_insights)}</LinkButton> };
    view! {
        <Card title=t!(home.figures_title) description=t!(home.figures_description) actions=all.into_any()>
            <div class="figures">
                <Stat
                    label=t!(home.requests_decided)
                    value=decided.now.to_string()
                    note=describe_count_change(decided)
                    href=decisions.clone()
                />
                <Stat
                    label=t!(home.median_time)
                    value=length(median_seconds.now)
                    note=describe_duration_change(median_seconds)
                    href=decisions
                />
                <Stat
                    label=t!(home.skipped_approvals)
                    value=skipped.now.to_string()
                    note=describe_count_change(skipped)
                    href=sessions
                />
                <Stat
                    label=t!(home.oldest_pending)
                    value=length(age)
                    note=t!(home.pending_now, count = pending)
                    href="/approvals?view=pending&order=oldest"
                />
            </div>
        </Card>
    }
}

/// Describes the change from the previous period, such as "Up 3".
fn describe_count_change(count: PeriodComparison<u64>) -> String {
    let change = count.now.abs_diff(count.before);
    match count.now.cmp(&count.before) {
        Ordering::Greater => t!(home.more, change),
        Ordering::Less => t!(home.fewer, change),
        Ordering::Equal => t!(home.no_change).to_owned(),
    }
}

/// Describes the change from the previous period, such as "20 min faster". Empty if either value is missing.
fn describe_duration_change(seconds: PeriodComparison<Option<u64>>) -> String {
    let Some((now, before)) = seconds.now.zip(seconds.before) else { return String::new() };
    let change = now.abs_diff(before);
    // The medians are approximate, each to within 3%, so a difference of up to 1/16 (about 6%) counts as no change.
    if change * 16 <= before {
        return t!(home.no_change).to_owned();
    }
    let change = format_short_duration(change);
    if now < before { t!(home.faster, change) } else { t!(home.slower, change) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_are_described_with_amount_and_direction() {
        let count = |now, before| describe_count_change(PeriodComparison { now, before });
        assert_eq!([count(5, 2), count(2, 5), count(0, 0)], ["Up 3", "Down 3", "No change"]);
        let length = |now, before| describe_duration_change(PeriodComparison { now, before });
        assert_eq!(length(Some(600), Some(1_800)), "20 min faster");
        assert_eq!(length(Some(7_200), Some(3_600)), "1 h slower");
        assert_eq!(length(Some(3_500), Some(3_600)), "No change");
        assert_eq!(length(Some(600), None), "");
    }
}
