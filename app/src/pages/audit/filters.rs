//! Parses and builds the audit log's query string.

use governance::event::EventKind;
use governance::ids::BreakGlassSessionId;
use governance::zone::Tz;
use service::audit::Filter;
use service::audit::export::Format;

use super::kinds::Area;
use crate::page;
use crate::pages::filters::{DayRange, FROM, Resource, UNTIL, instant, parsed, read_value};
use crate::pages::link::link;

/// The audit log's filters and cursor. Invalid values are ignored and reported in `warnings`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Wanted {
    /// A member's ID.
    pub actor: Option<String>,
    /// An event matches if it has one of these kinds or belongs to one of `areas`.
    pub kinds: Vec<EventKind>,
    pub areas: Vec<&'static Area>,
    /// The project, environment or cluster that an event concerns.
    pub resource: Option<Resource>,
    /// A request's number or ID.
    pub request: Option<String>,
    pub session: Option<BreakGlassSessionId>,
    pub days: DayRange,
    /// Whether to list only important events.
    pub prominent: bool,
    pub text: Option<String>,
    /// The pagination cursor.
    pub after: Option<String>,
    /// One sentence for each invalid value.
    pub strange: Vec<String>,
}

/// The names of the filters' query parameters.
pub mod field {
    pub const ACTOR: &str = "actor";
    pub const KIND: &str = "kind";
    pub const RESOURCE: &str = "resource";
    pub const REQUEST: &str = "request";
    pub const SESSION: &str = "session";
    pub const PROMINENT: &str = "prominent";
    pub const TEXT: &str = "q";
}

impl Wanted {
    /// Parses the current page's query string.
    pub fn read() -> Self {
        let mut strange = Vec::new();
        let (mut kinds, mut areas) = (Vec::new(), Vec::new());
        for text in page::query_all(field::KIND).iter().filter(|text| !text.is_empty()) {
            match (text.parse::<EventKind>(), Area::named(text)) {
                (Ok(kind), _) if !kinds.contains(&kind) => kinds.push(kind),
                (_, Some(area)) if !areas.contains(&area) => areas.push(area),
                (Err(()), None) => strange.push(t!(audit.not_a_kind, text)),
                _ => {}
            }
        }
        // Drop kinds that a selected area already covers.
        kinds.retain(|kind| !areas.iter().any(|area| area.holds(*kind)));
        let resource = read_value(field::RESOURCE, &mut strange, Resource::read, t!(filters.not_a_resource));
        let session = read_value(field::SESSION, &mut strange, parsed, t!(filters.not_a_session_id));
        let days = DayRange::read(&mut strange);
        Self {
            actor: page::query(field::ACTOR),
            kinds,
            areas,
            resource,
            request: page::query(field::REQUEST),
            session,
            days,
            prominent: page::query(field::PROMINENT).is_some(),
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
            actor: self.actor.clone(),
            kinds: self.areas.iter().flat_map(|area| area.kinds()).chain(self.kinds.iter().copied()).collect(),
            project,
            environment,
            cluster,
            request: self.request.clone(),
            session: self.session,
            from,
            until,
            prominent: self.prominent,
            text: self.text.clone(),
        }
    }

    /// Returns the active filters as parameter names and values, in form order.
    pub fn given(&self) -> Vec<(&'static str, String)> {
        let mut given = vec![(field::TEXT, self.text.clone()), (field::ACTOR, self.actor.clone())];
        let kinds = self.areas.iter().map(|area| area.word).chain(self.kinds.iter().map(|kind| kind.key()));
        given.extend(kinds.map(|word| (field::KIND, Some(word.to_owned()))));
        given.extend([
            (field::RESOURCE, self.resource.as_ref().map(ToString::to_string)),
            (field::REQUEST, self.request.clone()),
            (field::SESSION, self.session.map(|id| id.to_string())),
        ]);
        given.extend(self.days.given());
        given.push((field::PROMINENT, self.prominent.then(|| "true".to_owned())));
        given.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
    }

    /// Returns a filter's value, or an empty string if it isn't set.
    pub fn value(&self, name: &str) -> String {
        self.given().into_iter().find(|(field, _)| *field == name).map(|(_, value)| value).unwrap_or_default()
    }

    /// Returns the label of each active filter once, in form order.
    pub fn narrowing(&self) -> Vec<&'static str> {
        let mut names: Vec<&str> = self.given().into_iter().map(|(name, _)| name).collect();
        names.dedup();
        let words = |name| match name {
            field::TEXT => t!(audit.filter_text),
            field::ACTOR => t!(audit.filter_actor),
            field::KIND => t!(audit.filter_kind),
            field::RESOURCE => t!(audit.filter_resource),
            field::REQUEST => t!(audit.filter_request),
            field::SESSION => t!(audit.filter_session),
            FROM => t!(audit.filter_from),
            UNTIL => t!(audit.filter_until),
            field::PROMINENT => t!(audit.filter_important),
            other => other,
        };
        names.into_iter().map(words).collect()
    }

    /// Returns this list's URL with the given cursor.
    pub fn at(&self, after: Option<&str>) -> String {
        self.address(|_, _| true, after)
    }

    /// Returns the first page's URL with one value of a filter removed.
    pub fn without(&self, name: &str, value: &str) -> String {
        self.address(|field, other| field != name || other != value, None)
    }

    /// Returns the first page's URL with another date range.
    pub fn within(&self, days: DayRange) -> String {
        Self { days, ..self.clone() }.at(None)
    }

    fn address(&self, keep: impl Fn(&str, &str) -> bool, after: Option<&str>) -> String {
        let given = self.given();
        let kept = given.iter().filter(|(name, value)| keep(name, value));
        let query: Vec<_> = kept.map(|(name, value)| (*name, Some(value.as_str()))).chain([("after", after)]).collect();
        link("/audit", &query)
    }

    /// Returns the REST URL that exports the events matching this query.
    pub fn export(&self, format: Format, zone: Tz) -> String {
        let filter = self.filter(zone);
        let kinds = filter.kinds.iter().map(|kind| kind.key()).collect::<Vec<_>>().join(",");
        link(
            "/api/v1/audit-events/export",
            &[
                ("format", Some(format.word())),
                // Without a byte order mark, Excel doesn't detect UTF-8.
                ("bom", (format == Format::Csv).then_some("true")),
                (field::ACTOR, filter.actor.as_deref()),
                (field::KIND, Some(kinds.as_str())),
                ("project", filter.project.as_deref()),
                ("environment", filter.environment.as_deref()),
                ("cluster", filter.cluster.as_deref()),
                (field::REQUEST, filter.request.as_deref()),
                (field::SESSION, filter.session.map(|id| id.to_string()).as_deref()),
                (FROM, instant(filter.from).as_deref()),
                (UNTIL, instant(filter.until).as_deref()),
                (field::PROMINENT, filter.prominent.then_some("true")),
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
            kinds: vec![EventKind::RequestOpened, EventKind::PolicyChanged],
            resource: Resource::read("environment:api/production"),
            request: Some("42".into()),
            days: DayRange { from: None, until: "2026-03-29".parse().ok() },
            text: Some("a & b".into()),
            ..Wanted::default()
        }
    }

    #[test]
    fn an_address_says_everything_that_narrows() {
        assert_eq!(
            wanted().at(Some("7")),
            "/audit?q=a+%26+b&kind=request.opened&kind=policy.changed&resource=environment%3Aapi%2Fproduction\
             &request=42&until=2026-03-29&after=7"
        );
        assert_eq!(Wanted::default().at(None), "/audit");
    }

    #[test]
    fn an_area_stands_for_all_of_its_kinds() {
        let wanted = Wanted { areas: Area::named("people").into_iter().collect(), ..wanted() };
        assert!(
            wanted.at(None).contains("&kind=people&kind=request.opened&kind=policy.changed&"),
            "{}",
            wanted.at(None)
        );
        let kinds = wanted.filter(Tz::UTC).kinds;
        assert!(kinds.contains(&EventKind::TeamCreated) && kinds.contains(&EventKind::RequestOpened), "{kinds:?}");
        assert_eq!(wanted.without(field::KIND, "people"), self::wanted().at(None));
    }

    #[test]
    fn a_span_of_time_keeps_the_other_filters() {
        let days = DayRange { from: "2026-02-01".parse().ok(), until: "2026-02-28".parse().ok() };
        let request = Wanted { request: Some("42".into()), after: Some("7".into()), ..Wanted::default() };
        assert_eq!(request.within(days), "/audit?request=42&from=2026-02-01&until=2026-02-28");
        assert_eq!(wanted().within(DayRange::default()), wanted().without(UNTIL, "2026-03-29"));
    }

    #[test]
    fn what_narrows_is_told_once_each() {
        assert_eq!(wanted().narrowing(), ["text", "kind", "resource", "request", "until"]);
    }

    #[test]
    fn one_filter_can_be_taken_away_and_of_several_kinds_one() {
        assert_eq!(
            wanted().without(field::KIND, "request.opened"),
            "/audit?q=a+%26+b&kind=policy.changed&resource=environment%3Aapi%2Fproduction&request=42&until=2026-03-29"
        );
        let alone = Wanted { request: Some("42".into()), ..Wanted::default() };
        assert_eq!(alone.without(field::REQUEST, "42"), "/audit");
    }

    #[test]
    fn an_export_has_the_same_filters_as_the_interface_names_them() {
        assert_eq!(
            wanted().export(Format::Csv, Tz::Europe__Berlin),
            "/api/v1/audit-events/export?format=csv&bom=true&kind=request.opened%2Cpolicy.changed&environment=api%2Fproduction\
             &request=42&until=2026-03-29T22%3A00%3A00Z&q=a+%26+b"
        );
    }
}
