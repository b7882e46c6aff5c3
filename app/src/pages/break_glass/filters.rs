//! Parses and builds the query string of the break-glass session list.
//!
//! Dates and resources have the same format as in the audit log. All other parameters match the REST API.

use governance::zone::Tz;
use service::break_glass::{Filter, SessionFilter};

use crate::page;
use crate::pages::filters::{DayRange, FROM, Resource, UNTIL, instant, parsed, read_value};
use crate::pages::link::link;

/// The session list's filters and cursor. Invalid values are ignored and reported in `warnings`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Wanted {
    pub sessions: SessionFilter,
    /// A member's ID.
    pub holder: Option<String>,
    /// A resource that the session covered.
    pub resource: Option<Resource>,
    pub days: DayRange,
    pub text: Option<String>,
    /// The pagination cursor.
    pub after: Option<String>,
    /// One sentence for each invalid value.
    pub strange: Vec<String>,
}

/// The names of the filters' query parameters.
pub mod field {
    pub const SESSIONS: &str = "status";
    pub const HOLDER: &str = "holder";
    pub const RESOURCE: &str = "resource";
    pub const TEXT: &str = "q";
}

impl Wanted {
    /// Parses the current page's query string.
    pub fn read() -> Self {
        let mut strange = Vec::new();
        let sessions = read_value(field::SESSIONS, &mut strange, parsed, t!(filters.not_a_session_state));
        let resource = read_value(field::RESOURCE, &mut strange, Resource::read, t!(filters.not_a_resource));
        let days = DayRange::read(&mut strange);
        Self {
            sessions: sessions.unwrap_or_default(),
            holder: page::query(field::HOLDER),
            resource,
            days,
            text: page::query(field::TEXT),
            after: page::query("after"),
            strange,
        }
    }

    /// Converts the query to the service's filter.
    pub fn filter(&self, zone: Tz) -> Filter {
        let [project, environment, cluster] = Resource::places(self.resource.as_ref());
        let [from, until] = self.days.instants(zone);
        Filter {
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
    pub fn given(&self) -> Vec<(&'static str, String)> {
        let given = [
            (field::TEXT, self.text.clone()),
            (field::HOLDER, self.holder.clone()),
            (field::RESOURCE, self.resource.as_ref().map(ToString::to_string)),
            (field::SESSIONS, Some(self.sessions.word().to_owned()).filter(|word| !word.is_empty())),
        ];
        given.into_iter().chain(self.days.given()).filter_map(|(name, value)| Some((name, value?))).collect()
    }

    /// Returns a filter's value, or an empty string if it isn't set.
    pub fn value(&self, name: &str) -> String {
        self.given().into_iter().find(|(field, _)| *field == name).map(|(_, value)| value).unwrap_or_default()
    }

    /// Returns this list's URL with the given cursor.
    pub fn at(&self, after: Option<&str>) -> String {
        self.address(|_| true, after)
    }

    /// Returns the first page's URL with one filter removed.
    pub fn without(&self, name: &str) -> String {
        self.address(|field| field != name, None)
    }

    /// Returns the first page's URL with another date range.
    pub fn within(&self, days: DayRange) -> String {
        Self { days, ..self.clone() }.at(None)
    }

    fn address(&self, keep: impl Fn(&str) -> bool, after: Option<&str>) -> String {
        let given = self.given();
        let kept = given.iter().filter(|(name, _)| keep(name)).map(|(name, value)| (*name, Some(value.as_str())));
        link("/break-glass", &kept.chain([("after", after)]).collect::<Vec<_>>())
    }

    /// Returns the REST URL that exports the matching sessions as CSV.
    pub fn export(&self, zone: Tz) -> String {
        let filter = self.filter(zone);
        link(
            "/api/v1/break-glass-sessions/export",
            &[
                // Without a byte order mark, Excel doesn't detect UTF-8.
                ("bom", Some("true")),
                (field::SESSIONS, Some(filter.sessions.word())),
                (field::HOLDER, filter.holder.as_deref()),
                ("project", filter.project.as_deref()),
                ("environment", filter.environment.as_deref()),
                ("cluster", filter.cluster.as_deref()),
                (FROM, instant(filter.from).as_deref()),
                (UNTIL, instant(filter.until).as_deref()),
                (field::TEXT, filter.text.as_deref()),
            ],
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wanted() -> Wanted {
        Wanted {
            sessions: SessionFilter::Owing,
            resource: Resource::read("environment:api/production"),
            days: DayRange { from: "2026-03-01".parse().ok(), until: "2026-03-29".parse().ok() },
            text: Some("a & b".into()),
            ..Wanted::default()
        }
    }

    #[test]
    fn an_address_says_everything_that_narrows() {
        assert_eq!(
            wanted().at(Some("7")),
            "/break-glass?q=a+%26+b&resource=environment%3Aapi%2Fproduction&status=owing&from=2026-03-01\
             &until=2026-03-29&after=7"
        );
        assert_eq!(Wanted::default().at(None), "/break-glass");
        let days = DayRange { from: "2026-02-01".parse().ok(), until: "2026-02-28".parse().ok() };
        assert_eq!(Wanted::default().within(days), "/break-glass?from=2026-02-01&until=2026-02-28");
        assert_eq!(Wanted { days, ..Wanted::default() }.without(UNTIL), "/break-glass?from=2026-02-01");
    }

    #[test]
    fn a_table_has_the_same_filters_as_the_interface_names_them() {
        assert_eq!(
            wanted().export(Tz::Europe__Berlin),
            "/api/v1/break-glass-sessions/export?bom=true&status=owing&environment=api%2Fproduction\
             &from=2026-02-28T23%3A00%3A00Z&until=2026-03-29T22%3A00%3A00Z&q=a+%26+b"
        );
    }
}
