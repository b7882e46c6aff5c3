//! The Insights page: approval waiting times, and patterns that deserve attention.

use governance::reporting::insights::{Period, Span};
use governance::wire::insights::{GroupView, InsightsView, LengthView, StepView, WaitsView};
use leptos::prelude::*;
use leptos_meta::Title;
use words::view;

use super::filters::{InsightsQuery, format_span, requests_url, step_requests_url};
use super::signals::{ApprovalPatternsCard, BreakGlassUsageCard, PendingByAgeCard, UnusedPoliciesCard};
use crate::components::insights::{Chart, ChartColumnData, GroupTable, Legend, PeriodTable, format_short_duration};
use crate::kit::{
    Card, Disclosure, EmptyState, Glyph, Icon, LinkButton, Menu, MenuItem, Notice, PageHeader, Pagination, Stat, Tab,
};
use crate::moment::Moment;
use crate::session::{caller, system};
use crate::{AppError, page};

/// `/insights`. Responds with 403 without the `audit.read` permission.
#[component]
pub fn InsightsPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let moment = Moment::load_in_organization().await?;
            let query = InsightsQuery::from_url(moment.today());
            let view = service::insights::show(&system()?, &caller().await?, query.period, query.until).await?;
            Ok::<_, AppError>((query, view))
        },
        |(query, view)| render_page(query, view),
    )
}

fn render_page(query: InsightsQuery, view: InsightsView) -> impl IntoView {
    let span = Span { from: view.from, until: view.until };
    let tabs = Period::ALL.map(|period| {
        let label = match period {
            Period::Week => t!(insights.week),
            Period::Month => t!(insights.month),
            Period::Quarter => t!(insights.quarter),
        };
        Tab::new(label, InsightsQuery { period, ..query }.page_url(), period == query.period)
    });
    let export = view! { <LinkButton href=query.export_url() icon=Glyph::Download>{t!(insights.export)}</LinkButton> };
    let counting = view.counting.then(|| {
        view! {
            <Notice title=t!(insights.counting_title)>
                <p>{t!(insights.counting_text)}</p>
            </Notice>
        }
    });
    let top = key_metrics_card(&view, span);
    let waits = if view.waits.decided == 0 {
        view! {
            <Card>
                <EmptyState
                    icon=Glyph::ChartColumn
                    title=t!(insights.empty_title)
                    text=t!(insights.empty_text)
                />
            </Card>
        }
        .into_any()
    } else {
        wait_time_cards(&view, span)
    };
    view! {
        <Title text=t!(insights.title) />
        <div class="page">
            <PageHeader
                title=t!(insights.title)
                description=t!(insights.description)
                actions=export.into_any()
            />
            {period_menu(tabs.to_vec())}
            {counting}
            <Pagination
                newest=query.until.map(|_| query.latest().page_url())
                older=Some(query.before(span.from).page_url())
                to_newest=t!(insights.latest)
                to_older=t!(insights.earlier)
                calendar=true
                summary=format_span(span)
            />
            {top}
            {waits}
            <PendingByAgeCard ages=view.pending />
            <ApprovalPatternsCard quick=view.quick pairs=view.pairs span />
            <BreakGlassUsageCard figures=view.break_glass span />
            <UnusedPoliciesCard policies=view.unused_policies />
        </div>
    }
}

/// Renders the key metrics, each with a link to its requests.
fn key_metrics_card(view: &InsightsView, span: Span) -> AnyView {
    let decided = requests_url(span, None);
    let slow = |length: Option<LengthView>| {
        length.map(|length| t!(insights.p90_note, length = format_short_duration(length.p90_seconds)))
    };
    let median = |length: Option<LengthView>| {
        length.map_or_else(|| "–".to_owned(), |length| format_short_duration(length.median_seconds))
    };
    let pending: u64 = view.pending.iter().map(|age| age.count).sum();
    let old: u64 = view.pending.iter().filter(|age| age.from_seconds >= 24 * 3600).map(|age| age.count).sum();
    let expired = requests_url(span, Some(("expired", "true".to_owned())));
    let all = [
        (
            t!(insights.decided),
            view.waits.decided.to_string(),
            t!(insights.rejected_note, count = view.ended.rejected),
            decided.clone(),
        ),
        (
            t!(insights.time_to_first_review),
            median(view.waits.first_review),
            slow(view.waits.first_review).unwrap_or_default(),
            decided.clone(),
        ),
        (
            t!(insights.time_to_decision),
            median(view.waits.decision),
            slow(view.waits.decision).unwrap_or_default(),
            decided,
        ),
        (
            t!(insights.expired),
            view.ended.expired.to_string(),
            t!(insights.cancelled_note, count = view.ended.cancelled),
            expired,
        ),
        (
            t!(insights.pending_now),
            pending.to_string(),
            t!(insights.old_note, count = old),
            "/approvals?view=pending&order=oldest".to_owned(),
        ),
    ];
    let all = all.map(|(label, value, note, href)| view! { <Stat label value note href /> });
    view! { <Card><div class="figures">{all.into_iter().collect_view()}</div></Card> }.into_any()
}

/// Renders the waiting time charts and their table, and the breakdowns by policy, team and project.
fn wait_time_cards(view: &InsightsView, span: Span) -> AnyView {
    let chart = |which: fn(&WaitsView) -> Option<LengthView>| {
        view.steps.iter().map(|one| chart_column(one, which(&one.waits), span)).collect::<Vec<_>>()
    };
    let (reviews, decisions) = (chart(|waits| waits.first_review), chart(|waits| waits.decision));
    let table = view.steps.iter().map(|one| {
        let days = Span { from: one.from, until: one.until };
        (format_span(days), step_requests_url(days, span), one.waits)
    });
    let table: Vec<_> = table.collect();
    let groups = |field: &'static str, groups: &[GroupView]| {
        let group = |group: &GroupView| (requests_url(span, Some((field, group.of.id.to_string()))), group.clone());
        groups.iter().map(group).collect::<Vec<_>>()
    };
    let [policies, teams, projects] = [("policy", &view.policies), ("team", &view.teams), ("project", &view.projects)]
        .map(|(field, all)| groups(field, all));
    let teams = (!teams.is_empty()).then(|| {
        view! {
            <Card title=t!(insights.by_team) description=t!(insights.by_team_description) flush=true>
                <GroupTable name=t!(insights.team_column) groups=teams of_teams=true />
            </Card>
        }
    });
    let projects = (!projects.is_empty()).then(|| {
        view! { <Card title=t!(insights.by_project) flush=true><GroupTable name=t!(insights.project_column) groups=projects /></Card> }
    });
    view! {
        <Card title=t!(insights.charts_title) description=t!(insights.charts_description)>
            <div class="stack">
                <div class="charts">
                    <Chart title=t!(insights.review_chart) steps=reviews />
                    <Chart title=t!(insights.decision_chart) steps=decisions />
                </div>
                <Disclosure summary=t!(insights.show_table)><PeriodTable periods=table /></Disclosure>
            </div>
        </Card>
        <Card title=t!(insights.by_policy) flush=true><GroupTable name=t!(insights.policy_column) groups=policies /><div class="px-4 py-2"><Legend /></div></Card>
        {teams}
        {projects}
    }
    .into_any()
}

/// Builds the chart column for one day or week.
fn chart_column(bucket: &StepView, length: Option<LengthView>, whole: Span) -> ChartColumnData {
    let days = Span { from: bucket.from, until: bucket.until };
    let says = match length {
        Some(length) => t!(
            insights.chart_step,
            days = format_span(days),
            median = format_short_duration(length.median_seconds),
            p90 = format_short_duration(length.p90_seconds),
            count = bucket.waits.decided
        ),
        None => t!(insights.chart_step_empty, days = format_span(days)),
    };
    ChartColumnData {
        date: bucket.from.format("%-d %b").to_string(),
        description: says,
        href: step_requests_url(days, whole),
        percentiles: length,
    }
}

/// Renders a menu of periods, whose button names the current one.
fn period_menu(periods: Vec<Tab>) -> AnyView {
    let current = periods.iter().find(|period| period.current).map(|period| period.label.clone());
    let button = view! { <Icon glyph=Glyph::CalendarClock /> {current} <Icon glyph=Glyph::ChevronDown /> }.into_any();
    let item = |Tab { label, href, current, .. }| view! { <MenuItem href current>{label}</MenuItem> };
    view! {
        <div>
            <Menu id="periods" label=t!(filters.period_label) button class="btn btn-secondary">{periods.into_iter().map(item).collect_view()}</Menu>
        </div>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use governance::wire::insights::{BreakGlassFigures, EndedView};

    use super::*;

    #[test]
    fn metrics_link_to_their_requests_in_the_period() {
        let span = Period::Week.until("2026-12-07".parse().unwrap());
        let length = Some(LengthView { median_seconds: 60, p90_seconds: 90 });
        let insights = InsightsView {
            period: Period::Week,
            from: span.from,
            until: span.until,
            counting: false,
            ended: EndedView::default(),
            waits: WaitsView { decided: 2, first_review: length, decision: length },
            steps: Vec::new(),
            policies: Vec::new(),
            teams: Vec::new(),
            projects: Vec::new(),
            pending: Vec::new(),
            quick: Vec::new(),
            pairs: Vec::new(),
            break_glass: BreakGlassFigures::default(),
            unused_policies: Vec::new(),
        };
        let html = Owner::new().with(|| key_metrics_card(&insights, span).to_html()).replace("&amp;", "&");
        let days = "/insights/requests?from=2026-12-01&until=2026-12-07";
        assert!(html.contains(&format!("{days}&expired=true\"")), "{html}");
        assert_eq!(html.matches(&format!("{days}\"")).count(), 3, "{html}");
    }
}
