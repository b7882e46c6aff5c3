//! `/insights/requests`: lists the requests behind a metric.

use governance::reporting::insights::{Period, QUICK_SECONDS, Span};
use governance::wire::Page;
use governance::wire::insights::DecidedView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::insights::{NamedSegment, RequestFilter, RequestSegment};
use service::page::PageRequest;
use words::view;

use super::filters::{InsightsQuery, format_span};
use crate::components::insights::format_short_duration;
use crate::components::requests::badges::headline_from_parts;
use crate::components::requests::hidden_chars::reveal_hidden;
use crate::kit::{Card, Cell, Column, Crumb, EmptyState, Glyph, PageHeader, Pagination, Row, Table};
use crate::moment::Moment;
use crate::pages::link::link;
use crate::session::{caller, system};
use crate::{AppError, page};

/// The page's query parameters, in URL order.
const QUERY_PARAMS: [&str; 12] = [
    "from",
    "until",
    "policy",
    "team",
    "project",
    "quickApprover",
    "requester",
    "approver",
    "expired",
    "atLeast",
    "periodFrom",
    "periodUntil",
];

/// The texts that differ between lists of decided and of expired requests.
#[derive(Clone, Copy)]
struct ListLabels {
    title: &'static str,
    empty_title: &'static str,
    empty_text: &'static str,
    /// The heading of the column with the date of the decision or expiry.
    day: &'static str,
    /// The heading of the column with the waiting time.
    wait: &'static str,
}

const DECIDED_LABELS: ListLabels = ListLabels {
    title: t!(insights.decided_title),
    empty_title: t!(insights.no_decided_title),
    empty_text: t!(insights.no_decided_text),
    day: t!(insights.decided_column),
    wait: t!(insights.time_to_decision),
};

const EXPIRED_LABELS: ListLabels = ListLabels {
    title: t!(insights.expired_title),
    empty_title: t!(insights.no_expired_title),
    empty_text: t!(insights.no_expired_text),
    day: t!(insights.expired_column),
    wait: t!(insights.waited_column),
};

struct DecidedPageData {
    /// The current values of [`QUERY_PARAMS`], in the same order.
    values: [Option<String>; QUERY_PARAMS.len()],
    /// Whether this page comes after the first one.
    is_later_page: bool,
    filter: RequestFilter,
    /// The policy, team, project or members that the list is restricted to, with their names.
    subject: Option<NamedSegment>,
    span: Span,
    /// The query of the Insights page that the breadcrumb links back to.
    overview: InsightsQuery,
    results: Page<DecidedView>,
}

/// `/insights/requests`. Responds with 403 without the `audit.read` permission.
#[component]
pub fn DecidedPage() -> impl IntoView {
    page::load_in_frame(
        async {
            let moment = Moment::load_in_organization().await?;
            let today = moment.today();
            let filter = filter_from_url();
            // Future days have no requests, so end the range today at the latest.
            let until = filter.until.unwrap_or(today).min(today);
            let from = filter.from.filter(|from| *from <= until).unwrap_or(Period::Month.until(until).from);
            let filter = RequestFilter { from: Some(from), until: Some(until), ..filter };
            let seek = PageRequest { after: page::query("after"), limit: None };
            let (system, caller) = (system()?, caller().await?);
            let results = service::insights::requests(&system, &caller, &filter, &seek).await?;
            let subject = match filter.part {
                Some(part) => Some(service::insights::resolve_segment_names(&system, &caller, part).await?),
                None => None,
            };
            let is_later_page = seek.after.is_some();
            let span = Span { from, until };
            let overview = InsightsQuery::for_span(whole_period().unwrap_or(span), today);
            Ok::<_, AppError>(DecidedPageData {
                values: QUERY_PARAMS.map(page::query),
                is_later_page,
                filter,
                subject,
                span,
                overview,
                results,
            })
        },
        render_page,
    )
}

fn parse_param<T: std::str::FromStr>(name: &str) -> Option<T> {
    page::query(name)?.parse().ok()
}

/// Returns the Insights page's whole period, if this list only covers one of its days or weeks.
fn whole_period() -> Option<Span> {
    Some(Span { from: parse_param("periodFrom")?, until: parse_param("periodUntil")? })
}

/// Parses the filter from the query string, and ignores invalid values.
fn filter_from_url() -> RequestFilter {
    let part =
        parse_param("policy").map(RequestSegment::Policy).or_else(|| parse_param("team").map(RequestSegment::Team));
    let part = part.or_else(|| parse_param("project").map(RequestSegment::Project));
    let part = part.or_else(|| parse_param("quickApprover").map(RequestSegment::QuickApprover));
    let part = part.or_else(|| {
        Some(RequestSegment::Pair { requester: parse_param("requester")?, approver: parse_param("approver")? })
    });
    let part = part.or_else(|| (parse_param::<bool>("expired") == Some(true)).then_some(RequestSegment::Expired));
    RequestFilter { from: parse_param("from"), until: parse_param("until"), part, at_least: parse_param("atLeast") }
}

fn render_page(data: DecidedPageData) -> impl IntoView {
    let DecidedPageData { values, is_later_page, filter, subject, span, overview, results } = data;
    let page_url = |after: Option<&str>| {
        let mut query: Vec<_> = QUERY_PARAMS.into_iter().zip(values.iter().map(Option::as_deref)).collect();
        query.push(("after", after));
        link("/insights/requests", &query)
    };
    let newest = is_later_page.then(|| page_url(None));
    let older = results.next.as_deref().map(|next| page_url(Some(next)));
    let review = if matches!(filter.part, Some(RequestSegment::QuickApprover(_))) {
        t!(insights.time_to_approval)
    } else {
        t!(insights.time_to_first_review)
    };
    let labels = if filter.part == Some(RequestSegment::Expired) { EXPIRED_LABELS } else { DECIDED_LABELS };
    let count = results.items.len();
    let list = if results.items.is_empty() {
        view! {
            <EmptyState
                icon=Glyph::Search
                title=labels.empty_title
                text=labels.empty_text
            />
        }
        .into_any()
    } else {
        let columns = vec![
            Column::text(t!(insights.request_column)),
            Column::text(t!(insights.requester_column)),
            Column::text(labels.day),
            Column::number(review),
            Column::number(labels.wait),
        ];
        let rows: Vec<_> = results.items.into_iter().map(|request| row(request, review, labels)).collect();
        view! { <Table caption=labels.title columns>{rows}</Table> }.into_any()
    };
    view! {
        <Title text=labels.title />
        <div class="page">
            <PageHeader
                title=labels.title
                description=describe(subject.as_ref(), filter.at_least, span)
                breadcrumb=vec![Crumb::new(t!(insights.title), overview.page_url())]
            />
            <Card flush=true>{list}</Card>
            <Pagination newest older summary=t!(insights.requests, count) />
        </div>
    }
}

/// Describes the list's date range and filters, for the page header.
fn describe(subject: Option<&NamedSegment>, at_least: Option<u64>, span: Span) -> String {
    let restriction = match subject {
        None => String::new(),
        Some(NamedSegment::Policy(name)) => t!(insights.only_policy, policy = reveal_hidden(name).0),
        Some(NamedSegment::Team(name)) => t!(insights.only_team, team = reveal_hidden(name).0),
        Some(NamedSegment::Project(name)) => t!(insights.only_project, project = reveal_hidden(name).0),
        Some(NamedSegment::QuickApprover(name)) => {
            t!(insights.only_quick, approver = reveal_hidden(name).0, seconds = QUICK_SECONDS)
        }
        Some(NamedSegment::Pair { requester, approver }) => {
            t!(insights.only_pair, requester = reveal_hidden(requester).0, approver = reveal_hidden(approver).0)
        }
        Some(NamedSegment::Expired) => t!(insights.only_expired).to_owned(),
    };
    let slow = at_least.map(|seconds| t!(insights.after_waiting, length = format_short_duration(seconds)));
    format!("{}{restriction}{}", format_span(span), slow.unwrap_or_default())
}

fn row(request: DecidedView, review_heading: &'static str, labels: ListLabels) -> impl IntoView {
    let headline =
        format!("#{} {}", request.number, headline_from_parts(request.action, &request.verb, &request.target));
    view! {
        <Row>
            <Cell><a class="cell-title" href=format!("/approvals/{}", request.id)>{headline}</a></Cell>
            <Cell label=t!(insights.requester_column)>{reveal_hidden(&request.requester.name).0}</Cell>
            <Cell label=labels.day>{request.decided_on.format("%-d %b %Y").to_string()}</Cell>
            <Cell label=review_heading number=true>{request.review_seconds.map_or_else(|| "–".to_owned(), format_short_duration)}</Cell>
            <Cell label=labels.wait number=true>{format_short_duration(request.decision_seconds)}</Cell>
        </Row>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn description_names_the_dates_and_the_filter() {
        let span = Period::Week.until("2026-12-07".parse().unwrap());
        let pair = NamedSegment::Pair { requester: "Ana".into(), approver: "Bo".into() };
        assert_eq!(describe(Some(&pair), None, span), "1 Dec 2026 to 7 Dec 2026, requested by Ana and approved by Bo");
        let team = NamedSegment::Team("SRE".into());
        assert_eq!(describe(Some(&team), None, span), "1 Dec 2026 to 7 Dec 2026, for which SRE was asked");
    }
}
