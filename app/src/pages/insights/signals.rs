//! Insights cards for pending requests, approval patterns, break-glass use and unused policies.

use governance::reporting::insights::{Age, QUICK_SECONDS, Span};
use governance::wire::Ref;
use governance::wire::insights::{AgeView, BreakGlassFigures, LengthView, PairView, QuickView};
use leptos::prelude::*;
use words::view;

use super::filters::{pair_requests_url, requests_url};
use crate::components::insights::{PercentileBar, format_age_range, format_short_duration};
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Card, Cell, Column, LinkButton, Row, Size, Stat, Table};
use crate::pages::link::link;

/// Counts pending requests by age, in the order of [`Age::ALL`]. The counts are current, so the links have no period.
#[component]
pub(super) fn PendingByAgeCard(ages: Vec<AgeView>) -> impl IntoView {
    let all: u64 = ages.iter().map(|age| age.count).sum();
    let rows = Age::ALL.into_iter().zip(ages).map(|(range, age)| {
        let name = format_age_range(range);
        let href =
            link("/approvals", &[("view", Some("pending")), ("age", Some(range.word)), ("order", Some("oldest"))]);
        let length = LengthView { median_seconds: age.count, p90_seconds: age.count };
        view! {
            <Row>
                <Cell><a class="cell-title" href=href>{name}</a></Cell>
                <Cell label=t!(insights.requests_column) number=true>{age.count}</Cell>
                <Cell><PercentileBar percentiles=length max_seconds=all /></Cell>
            </Row>
        }
    });
    let rows: Vec<_> = rows.collect();
    let columns = vec![
        Column::text(t!(insights.age_column)),
        Column::number(t!(insights.requests_column)),
        Column::text(t!(insights.share_column)),
    ];
    view! {
        <Card title=t!(insights.pending_now) flush=true>
            <div class="waits waits-ages"><Table caption=t!(insights.ages_caption) columns>{rows}</Table></div>
        </Card>
    }
}

/// Lists members who approve within seconds, and pairs of members who approve each other's requests.
#[component]
pub(super) fn ApprovalPatternsCard(quick: Vec<QuickView>, pairs: Vec<PairView>, span: Span) -> impl IntoView {
    let empty_text =
        (quick.is_empty() && pairs.is_empty()).then(|| view! { <p class="text-muted">{t!(insights.no_patterns)}</p> });
    let quick = quick.into_iter().map(|one| {
        let href = requests_url(span, Some(("quickApprover", one.member.id.to_string())));
        let text = t!(insights.quick_approvals, quick = one.quick, approvals = one.approvals, seconds = QUICK_SECONDS);
        let name = reveal_hidden(&one.member.name).0;
        view! { <li><span dir="auto">{name}</span> ": " <a class="link" href=href>{text}</a></li> }.into_any()
    });
    let quick = section(t!(insights.quick_title), Some(t!(insights.quick_note)), quick.collect());
    let pairs = section(t!(insights.pairs_title), None, pairs.into_iter().map(|one| pair_lines(one, span)).collect());
    view! {
        <Card
            title=t!(insights.patterns_title)
            description=t!(insights.patterns_description)
        >
            <div class="stack">{empty_text} {quick} {pairs}</div>
        </Card>
    }
}

/// Renders a line for each member of a pair, with a link to their requests that the other one approved.
fn pair_lines(pair: PairView, span: Span) -> AnyView {
    let sides = pair.sides.iter().zip(pair.sides.iter().rev()).map(|(side, approver)| {
        let (name, other) = (reveal_hidden(&side.member.name).0, reveal_hidden(&approver.member.name).0);
        let href = pair_requests_url(span, side.member.id, approver.member.id);
        let text = t!(
            insights.pair_approvals,
            approver = other,
            approved = side.by_the_other,
            requests = side.requests,
            requester = name
        );
        view! { <li><a class="link" href=href dir="auto">{text}</a></li> }
    });
    sides.collect_view().into_any()
}

/// Renders a titled list, or nothing if it has no items.
fn section(title: &'static str, note: Option<&'static str>, items: Vec<AnyView>) -> Option<AnyView> {
    (!items.is_empty()).then(|| {
        view! {
            <div class="section">
                <h3 class="chart-title">{title}</h3>
                {note.map(|note| view! { <p class="text-sm text-muted">{note}</p> })}
                <ul class="grid gap-1">{items}</ul>
            </div>
        }
        .into_any()
    })
}

/// Shows break-glass use in the period, and the number of overdue reviews.
#[component]
pub(super) fn BreakGlassUsageCard(figures: BreakGlassFigures, span: Span) -> impl IntoView {
    let BreakGlassFigures { sessions, active_seconds, longest_seconds, overdue_reviews } = figures;
    let (from, until) = (span.from.to_string(), span.until.to_string());
    let href = link("/break-glass", &[("from", Some(from.as_str())), ("until", Some(until.as_str()))]);
    let all = view! { <LinkButton href size=Size::Small>{t!(insights.view_sessions)}</LinkButton> };
    view! {
        <Card title=t!(insights.break_glass_title) actions=all.into_any()>
            <div class="figures">
                <Stat label=t!(insights.sessions) value=sessions.to_string() />
                <Stat label=t!(insights.active_total) value=format_short_duration(active_seconds) />
                <Stat label=t!(insights.longest) value=format_short_duration(longest_seconds) />
                <Stat label=t!(insights.overdue_reviews) value=overdue_reviews.to_string() note=t!(insights.overdue_note) />
            </div>
        </Card>
    }
}

/// Lists the policies that never applied to a request.
#[component]
pub(super) fn UnusedPoliciesCard(policies: Vec<Ref>) -> impl IntoView {
    (!policies.is_empty()).then(|| {
        let policies = policies.into_iter().map(|policy| {
            let href = format!("/approval-policies/{}", policy.id);
            view! { <li><a class="link" href=href dir="auto">{reveal_hidden(&policy.name).0}</a></li> }
        });
        let policies: Vec<_> = policies.collect();
        view! {
            <Card
                title=t!(insights.unused_title)
                description=t!(insights.unused_description)
            >
                <ul class="grid gap-1">{policies}</ul>
            </Card>
        }
    })
}

#[cfg(test)]
mod tests {
    use governance::reporting::insights::Period;
    use governance::wire::insights::SideView;
    use uuid::Uuid;

    use super::*;

    fn render_patterns(quick: Vec<QuickView>, pairs: Vec<PairView>) -> String {
        let span = Period::Week.until("2026-12-07".parse().unwrap());
        Owner::new().with(|| view! { <ApprovalPatternsCard quick pairs span /> }.to_html()).replace("&amp;", "&")
    }

    #[test]
    fn quick_approvals_explain_how_time_is_measured() {
        let quick = QuickView { member: Ref::new(Uuid::nil(), "Bo"), quick: 3, approvals: 4 };
        let html = render_patterns(vec![quick], Vec::new());
        assert!(html.contains("Counted from when the request was created."), "{html}");
    }

    #[test]
    fn pair_links_to_the_approved_requests_in_both_directions() {
        let (ana, bo) = (Uuid::from_u128(1), Uuid::from_u128(2));
        let side = |id: Uuid, name: &str| SideView { member: Ref::new(id, name), requests: 3, by_the_other: 3 };
        let html = render_patterns(Vec::new(), vec![PairView { sides: vec![side(ana, "Ana"), side(bo, "Bo")] }]);
        for (requester, approver) in [(ana, bo), (bo, ana)] {
            let href = format!(
                "/insights/requests?from=2026-12-01&until=2026-12-07&requester={requester}&approver={approver}"
            );
            assert!(html.contains(&href), "{href} in {html}");
        }
    }

    #[test]
    fn each_age_links_to_its_own_requests() {
        let age_view =
            |age: Age| AgeView { from_seconds: age.min_seconds(), until_seconds: age.max_seconds(), count: 1 };
        let ages = Age::ALL.map(age_view).to_vec();
        let html = Owner::new().with(|| view! { <PendingByAgeCard ages /> }.to_html()).replace("&amp;", "&");
        for age in Age::ALL {
            assert!(html.contains(&format!("/approvals?view=pending&age={}&order=oldest", age.word)), "{html}");
        }
    }
}
