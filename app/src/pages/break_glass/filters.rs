//! Parses and builds the query string of the break-glass session list.
//!
//! Dates and resources have the same format as in the audit log. All other parameters match the REST API.

use governance::timing::zone::Tz;
use service::break_glass::{BreakGlassFilter, SessionFilter};

use crate::page;
use crate::pages::filters::{
    DayRange, FROM, ResourceFilter, UNTIL, format_timestamp, parse_or_none, parse_query_param,
};
use crate::pages::link::link;

/// The session list's filters and cursor. Invalid values are ignored and reported in `warnings`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SessionListQuery {
    pub sessions: SessionFilter,
    /// A member's ID.
    pub holder: Option<String>,
    /// A resource that the session covered.
    pub resource: Option<ResourceFilter>,
    pub days: DayRange,
    pub text: Option<String>,
    /// The pagination cursor.
    pub after: Option<String>,
    /// One sentence for each invalid value.
    pub warnings: Vec<String>,
}

/// The names of the filters' query parameters.
pub mod field {
    pub const SESSIONS: &str = "status";
    pub const HOLDER: &str = "holder";
    pub const RESOURCE: &str = "resource";
    pub const TEXT: &str = crate::pages::filters::TEXT;
}

impl SessionListQuery {
    pub fn from_url() -> Self {
        let mut warnings = Vec::new();
        let sessions =
            parse_query_param(field::SESSIONS, &mut warnings, parse_or_none, t!(filters.not_a_session_state));
        let resource =
            parse_query_param(field::RESOURCE, &mut warnings, ResourceFilter::parse, t!(filters.not_a_resource));
        let days = DayRange::from_url(&mut warnings);
        Self {
            sessions: sessions.unwrap_or_default(),
            holder: page::query(field::HOLDER),
            resource,
            days,
            text: page::query(field::TEXT),
            after: page::query("after"),
            warnings,
        }
    }

    /// Converts the query to the service's filter.
    pub fn filter(&self, zone: Tz) -> BreakGlassFilter {
        let [project, environment, cluster] = ResourceFilter::split_by_level(self.resource.as_ref());
        let [from, until] = self.days.instants(zone);
        BreakGlassFilter {
            sessions: self.sessions,
            holder: self.holder.clone(),
            project,
            environment,
            cluster,
            from,
            until,
            text: self.text.clone(),
        }
    }

    /// Returns the active filters as parameter names and values, in form order.
    pub fn active_params(&self) -> Vec<(&'static str, String)> {
        let params = [
            (field::TEXT, self.text.clone()),
            (field::HOLDER, self.holder.clone()),
            (field::RESOURCE, self.resource.as_ref().map(ToString::to_string)),
            (field::SESSIONS, Some(self.sessions.key().to_owned()).filter(|word| !word.is_empty())),
        ];
        params.into_iter().chain(self.days.query_params()).filter_map(|(name, value)| Some((name, value?))).collect()
    }

    /// Returns a filter's value, or an empty string if it isn't set.
    pub fn value(&self, name: &str) -> String {
        self.active_params().into_iter().find(|(field, _)| *field == name).map(|(_, value)| value).unwrap_or_default()
    }

    /// Returns this list's URL with the given cursor.
    pub fn page_url(&self, after: Option<&str>) -> String {
        self.build_url(|_| true, after)
    }

    /// Returns the first page's URL with one filter removed.
    pub fn url_without(&self, name: &str) -> String {
        self.build_url(|field| field != name, None)
    }

    /// Returns the first page's URL with another date range.
    pub fn url_for_days(&self, days: DayRange) -> String {
        Self { days, ..self.clone() }.page_url(None)
    }

    fn build_url(&self, keep: impl Fn(&str) -> bool, after: Option<&str>) -> String {
        let params = self.active_params();
        let kept = params.iter().filter(|(name, _)| keep(name)).map(|(name, value)| (*name, Some(value.as_str())));
        link("/break-glass", &kept.chain([("after", after)]).collect::<Vec<_>>())
    }

    /// Returns the REST URL that exports the matching sessions as CSV.
    pub fn export_url(&self, zone: Tz) -> String {
        let filter = self.filter(zone);
        link(
            "/api/v1/break-glass-sessions/export",
            &[
                // Without a byte order mark, Excel doesn't detect UTF-8.
                ("bom", Some("true")),
                (field::SESSIONS, Some(filter.sessions.key())),
                (field::HOLDER, filter.holder.as_deref()),
                ("project", filter.project.as_deref()),
                ("environment", filter.environment.as_deref()),
                ("cluster", filter.cluster.as_deref()),
                (FROM, format_timestamp(filter.from).as_deref()),
                (UNTIL, format_timestamp(filter.until).as_deref()),
                (field::TEXT, filter.text.as_deref()),
            ],
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_query() -> SessionListQuery {
        SessionListQuery {
            sessions: SessionFilter::Owing,
            resource: ResourceFilter::parse("environment:api/production"),
            days: DayRange { from: "2026-03-01".parse().ok(), until: "2026-03-29".parse().ok() },
            text: Some("a & b".into()),
            ..SessionListQuery::default()
        }
    }

    #[test]
    fn url_includes_all_filters() {
        assert_eq!(
            sample_query().page_url(Some("7")),
            "/break-glass?q=a+%26+b&resource=environment%3Aapi%2Fproduction&status=owing&from=2026-03-01\
             &until=2026-03-29&after=7"
        );
        assert_eq!(SessionListQuery::default().page_url(None), "/break-glass");
        let days = DayRange { from: "2026-02-01".parse().ok(), until: "2026-02-28".parse().ok() };
        assert_eq!(SessionListQuery::default().url_for_days(days), "/break-glass?from=2026-02-01&until=2026-02-28");
        assert_eq!(
            SessionListQuery { days, ..SessionListQuery::default() }.url_without(UNTIL),
            "/break-glass?from=2026-02-01"
        );
    }

    #[test]
    fn export_url_uses_the_rest_parameter_names() {
        assert_eq!(
            sample_query().export_url(Tz::Europe__Berlin),
            "/api/v1/break-glass-sessions/export?bom=true&status=owing&environment=api%2Fproduction\
             &from=2026-02-28T23%3A00%3A00Z&until=2026-03-29T22%3A00%3A00Z&q=a+%26+b"
        );
    }
}
