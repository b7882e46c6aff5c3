//! `/insights/requests`: lists the requests behind a metric.

use governance::insights::{Period, QUICK_SECONDS, Span};
use governance::wire::Page;
use governance::wire::insights::DecidedView;
use leptos::prelude::*;
use leptos_meta::Title;
use service::insights::{NamedPart, Part, RequestFilter};
use service::page::Seek;
use words::view;

use super::filters::{Wanted, in_words};
use crate::components::insights::short;
use crate::components::requests::visible::visible;
use crate::kit::{Card, Cell, Column, Crumb, EmptyState, Glyph, PageHeader, Pagination, Row, Table};
use crate::moment::Moment;
use crate::pages::link::link;
use crate::session::{caller, system};
use crate::{Refused, page};

/// The page's query parameters, in URL order.
const FIELDS: [&str; 12] = [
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
struct Labels {
    title: &'static str,
    empty_title: &'static str,
    empty_text: &'static str,
    /// The heading of the column with the date of the decision or expiry.
    day: &'static str,
    /// The heading of the column with the waiting time.
    wait: &'static str,
}

const DECIDED: Labels = Labels {
    title: t!(insights.decided_title),
    empty_title: t!(insights.no_decided_title),
    empty_text: t!(insights.no_decided_text),
    day: t!(insights.decided_column),
    wait: t!(insights.time_to_decision),
};

const EXPIRED: Labels = Labels {
    title: t!(insights.expired_title),
    empty_title: t!(insights.no_expired_title),
    empty_text: t!(insights.no_expired_text),
    day: t!(insights.expired_column),
    wait: t!(insights.waited_column),
};

struct Decided {
    /// The current values of [`QUERY_PARAMS`], in the same order.
    values: [Option<String>; FIELDS.len()],
    /// Whether this page comes after the first one.
    further: bool,
    filter: RequestFilter,
    /// The policy, team, project or members that the list is restricted to, with their names.
    subject: Option<NamedPart>,
    span: Span,
    /// The query of the Insights page that the breadcrumb links back to.
    overview: Wanted,
    found: Page<DecidedView>,
}

/// `/insights/requests`. Responds with 403 without the `audit.read` permission.
#[component]
pub fn DecidedPage() -> impl IntoView {
    page::inside(
        async {
            let moment = Moment::load().await?;
            let today = moment.local(moment.now).date_naive();
            let filter = read();
            // Future days have no requests, so end the range today at the latest.
            let until = filter.until.unwrap_or(today).min(today);
            let from = filter.from.filter(|from| *from <= until).unwrap_or(Period::Month.until(until).from);
            let filter = RequestFilter { from: Some(from), until: Some(until), ..filter };
            let seek = Seek { after: page::query("after"), limit: None };
            let (system, caller) = (system()?, caller().await?);
            let found = service::insights::requests(&system, &caller, &filter, &seek).await?;
            let subject = match filter.part {
                Some(part) => Some(service::insights::named_part(&system, &caller, part).await?),
                None => None,
            };
            let further = seek.after.is_some();
            let span = Span { from, until };
            let overview = Wanted::of_span(whole_period().unwrap_or(span), today);
            Ok::<_, Refused>(Decided {
                values: FIELDS.map(page::query),
                further,
                filter,
                subject,
                span,
                overview,
                found,
            })
        },
        show,
    )
}

fn value<T: std::str::FromStr>(name: &str) -> Option<T> {
    page::query(name)?.parse().ok()
}

/// Returns the Insights page's whole period, if this list only covers one of its days or weeks.
fn whole_period() -> Option<Span> {
    Some(Span { from: value("periodFrom")?, until: value("periodUntil")? })
}

/// Parses the filter from the query string, and ignores invalid values.
fn read() -> RequestFilter {
    let part = value("policy").map(Part::Policy).or_else(|| value("team").map(Part::Team));
    let part = part.or_else(|| value("project").map(Part::Project));
    let part = part.or_else(|| value("quickApprover").map(Part::QuickApprover));
    let part = part.or_else(|| Some(Part::Pair { requester: value("requester")?, approver: value("approver")? }));
    let part = part.or_else(|| (value::<bool>("expired") == Some(true)).then_some(Part::Expired));
    RequestFilter { from: value("from"), until: value("until"), part, at_least: value("atLeast") }
}

fn show(data: Decided) -> impl IntoView {
    let Decided { values, further, filter, subject, span, overview, found } = data;
    let at = |after: Option<&str>| {
        let mut query: Vec<_> = FIELDS.into_iter().zip(values.iter().map(Option::as_deref)).collect();
        query.push(("after", after));
        link("/insights/requests", &query)
    };
    let newest = further.then(|| at(None));
    let older = found.next.as_deref().map(|next| at(Some(next)));
    let review = if matches!(filter.part, Some(Part::QuickApprover(_))) {
        t!(insights.time_to_approval)
    } else {
        t!(insights.time_to_first_review)
    };
    let labels = if filter.part == Some(Part::Expired) { EXPIRED } else { DECIDED };
    let count = found.items.len();
    let list = if found.items.is_empty() {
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
        let rows: Vec<_> = found.items.into_iter().map(|request| row(request, review, labels)).collect();
        view! { <Table caption=labels.title columns>{rows}</Table> }.into_any()
    };
    view! {
        <Title text=labels.title />
        <div class="page">
            <PageHeader
                title=labels.title
                description=describe(subject.as_ref(), filter.at_least, span)
                breadcrumb=vec![Crumb::new(t!(insights.title), overview.page())]
            />
            <Card flush=true>{list}</Card>
            <Pagination newest older summary=t!(insights.requests, count) />
        </div>
    }
}

/// Describes the list's date range and filters, for the page header.
fn describe(subject: Option<&NamedPart>, at_least: Option<u64>, span: Span) -> String {
    let whose = match subject {
        None => String::new(),
        Some(NamedPart::Policy(name)) => t!(insights.only_policy, policy = visible(name).0),
        Some(NamedPart::Team(name)) => t!(insights.only_team, team = visible(name).0),
        Some(NamedPart::Project(name)) => t!(insights.only_project, project = visible(name).0),
        Some(NamedPart::QuickApprover(name)) => {
            t!(insights.only_quick, approver = visible(name).0, seconds = QUICK_SECONDS)
        }
        Some(NamedPart::Pair { requester, approver }) => {
            t!(insights.only_pair, requester = visible(requester).0, approver = visible(approver).0)
        }
        Some(NamedPart::Expired) => t!(insights.only_expired).to_owned(),
    };
    let slow = at_least.map(|seconds| t!(insights.after_waiting, length = short(seconds)));
    format!("{}{whose}{}", in_words(span), slow.unwrap_or_default())
}

fn row(request: DecidedView, review: &'static str, labels: Labels) -> impl IntoView {
    let headline = format!("#{} {} {}", request.number, request.verb, visible(&request.target).0);
    view! {
        <Row>
            <Cell><a class="cell-title" href=format!("/approvals/{}", request.id)>{headline}</a></Cell>
            <Cell label=t!(insights.requester_column)>{visible(&request.requester.name).0}</Cell>
            <Cell label=labels.day>{request.decided_on.format("%-d %b %Y").to_string()}</Cell>
            <Cell label=review number=true>{request.review_seconds.map_or_else(|| "–".to_owned(), short)}</Cell>
            <Cell label=labels.wait number=true>{short(request.decision_seconds)}</Cell>
        </Row>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_description_names_the_subject() {
        let span = Period::Week.until("2026-12-07".parse().unwrap());
        let pair = NamedPart::Pair { requester: "Ana".into(), approver: "Bo".into() };
        assert_eq!(describe(Some(&pair), None, span), "1 Dec 2026 to 7 Dec 2026, requested by Ana and approved by Bo");
        let team = NamedPart::Team("SRE".into());
        assert_eq!(describe(Some(&team), None, span), "1 Dec 2026 to 7 Dec 2026, reviewed by members of SRE");
    }
}
