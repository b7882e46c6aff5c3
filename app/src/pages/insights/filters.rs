//! Parses and builds the URLs of the Insights pages.

use chrono::{Days, NaiveDate};
use governance::reporting::insights::{Period, Span};
use governance::timing::written::parse_day;
use uuid::Uuid;

use crate::page;
use crate::pages::link::link;

/// The period that the Insights page shows. Invalid values in the URL are ignored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InsightsQuery {
    pub period: Period,
    /// The period's last day. `None` means today.
    pub until: Option<NaiveDate>,
}

impl InsightsQuery {
    pub fn from_url(today: NaiveDate) -> Self {
        let period = page::query("period").and_then(|text| text.parse().ok()).unwrap_or_default();
        let until = page::query("until").and_then(|text| parse_day(&text)).filter(|day| *day < today);
        Self { period, until }
    }

    /// Returns the query for the period that covers exactly `span`, or else for the default period with the same last
    /// day.
    pub fn for_span(span: Span, today: NaiveDate) -> Self {
        let period = Period::ALL.into_iter().find(|period| period.until(span.until) == span).unwrap_or_default();
        Self { period, until: (span.until < today).then_some(span.until) }
    }

    /// Appends this query to `path`.
    fn build_url(self, path: &str) -> String {
        let until = self.until.map(|day| day.to_string());
        let period = (self.period != Period::default()).then_some(self.period.into_str());
        link(path, &[("period", period), ("until", until.as_deref())])
    }

    pub fn page_url(self) -> String {
        self.build_url("/insights")
    }

    /// Returns the REST URL that exports these metrics as CSV.
    pub fn export_url(self) -> String {
        let address = self.build_url("/api/v1/insights/export");
        format!("{address}{}bom=true", if address.contains('?') { '&' } else { '?' })
    }

    /// Returns the query for a period of the same length that ends the day before `from`.
    pub fn before(self, from: NaiveDate) -> Self {
        Self { until: from.checked_sub_days(Days::new(1)), ..self }
    }

    /// Returns the query for a period of the same length that ends today.
    pub fn latest(self) -> Self {
        Self { until: None, ..self }
    }
}

/// Returns the URL that lists the requests that ended in `span`. `part` is an optional filter, as a query parameter's
/// name and value.
pub fn requests_url(span: Span, part: Option<(&str, String)>) -> String {
    let (from, until) = (span.from.to_string(), span.until.to_string());
    let mut query = vec![("from", Some(from.as_str())), ("until", Some(until.as_str()))];
    query.extend(part.as_ref().map(|(field, id)| (*field, Some(id.as_str()))));
    link("/insights/requests", &query)
}

/// Returns the URL that lists the requests of `step`, which is one day or week of a chart. The URL includes the chart's
/// `whole` period for the breadcrumb.
pub fn step_requests_url(step: Span, whole: Span) -> String {
    format!("{}&periodFrom={}&periodUntil={}", requests_url(step, None), whole.from, whole.until)
}

/// Returns the URL that lists the requests of `requester` that `approver` approved in `span`.
pub fn pair_requests_url(span: Span, requester: Uuid, approver: Uuid) -> String {
    format!("{}&requester={requester}&approver={approver}", requests_url(span, None))
}

/// Formats a date range, such as "25 Nov 2026 to 22 Dec 2026".
pub fn format_span(span: Span) -> String {
    let day = |day: NaiveDate| day.format("%-d %b %Y").to_string();
    if span.from == span.until {
        day(span.from)
    } else {
        t!(insights.day_range, from = day(span.from), until = day(span.until))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(text: &str) -> NaiveDate {
        text.parse().unwrap()
    }

    #[test]
    fn url_omits_default_values() {
        assert_eq!(InsightsQuery::default().page_url(), "/insights");
        let earlier = InsightsQuery { period: Period::Week, until: None }.before(day("2026-12-16"));
        assert_eq!(earlier.page_url(), "/insights?period=week&until=2026-12-15");
        assert_eq!(earlier.export_url(), "/api/v1/insights/export?period=week&until=2026-12-15&bom=true");
        assert_eq!(earlier.latest().page_url(), "/insights?period=week");
        assert_eq!(InsightsQuery::default().export_url(), "/api/v1/insights/export?bom=true");
    }

    #[test]
    fn link_back_from_a_request_list_keeps_the_period() {
        let today = day("2026-12-22");
        let back = |span: Span| InsightsQuery::for_span(span, today).page_url();
        assert_eq!(back(Period::Month.until(today)), "/insights");
        assert_eq!(back(Period::Quarter.until(today)), "/insights?period=quarter");
        assert_eq!(back(Period::Week.until(day("2026-12-15"))), "/insights?period=week&until=2026-12-15");
        assert_eq!(
            step_requests_url(Period::Week.until(day("2026-12-15")), Period::Month.until(today)),
            "/insights/requests?from=2026-12-09&until=2026-12-15&periodFrom=2026-11-25&periodUntil=2026-12-22"
        );
    }

    #[test]
    fn requests_url_includes_the_date_range() {
        let span = Span { from: day("2026-12-01"), until: day("2026-12-07") };
        assert_eq!(
            requests_url(span, Some(("team", "7".to_owned()))),
            "/insights/requests?from=2026-12-01&until=2026-12-07&team=7"
        );
        assert_eq!(format_span(span), "1 Dec 2026 to 7 Dec 2026");
    }
}
