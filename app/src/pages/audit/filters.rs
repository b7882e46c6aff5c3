//! Parses and builds the audit log's query string.

use governance::event::EventKind;
use governance::ids::BreakGlassSessionId;
use governance::timing::zone::Tz;
use service::audit::AuditFilter;
use service::audit::export::Format;

use super::kinds::EventArea;
use crate::page;
use crate::pages::filters::{
    DayRange, FROM, ResourceFilter, UNTIL, format_timestamp, parse_or_none, parse_query_param,
};
use crate::pages::link::link;

/// The audit log's filters and cursor. Invalid values are ignored and reported in `warnings`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditQuery {
    /// A member's ID.
    pub actor: Option<String>,
    /// An event matches if it has one of these kinds or belongs to one of `areas`.
    pub kinds: Vec<EventKind>,
    pub areas: Vec<&'static EventArea>,
    /// The project, environment or cluster that an event concerns.
    pub resource: Option<ResourceFilter>,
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
    pub warnings: Vec<String>,
}

/// The names of the filters' query parameters.
pub mod field {
    pub const ACTOR: &str = "actor";
    pub const KIND: &str = "kind";
    pub const RESOURCE: &str = "resource";
    pub const REQUEST: &str = "request";
    pub const SESSION: &str = "session";
    pub const PROMINENT: &str = "prominent";
    pub const TEXT: &str = crate::pages::filters::TEXT;
}

impl AuditQuery {
    pub fn from_url() -> Self {
        let mut warnings = Vec::new();
        let (mut kinds, mut areas) = (Vec::new(), Vec::new());
        for text in page::query_all(field::KIND).iter().filter(|text| !text.is_empty()) {
            match (text.parse::<EventKind>(), EventArea::from_key(text)) {
                (Ok(kind), _) if !kinds.contains(&kind) => kinds.push(kind),
                (_, Some(area)) if !areas.contains(&area) => areas.push(area),
                (Err(()), None) => warnings.push(t!(audit.not_a_kind, text)),
                _ => {}
            }
        }
        // Drop kinds that a selected area already covers.
        kinds.retain(|kind| !areas.iter().any(|area| area.contains(*kind)));
        let resource =
            parse_query_param(field::RESOURCE, &mut warnings, ResourceFilter::parse, t!(filters.not_a_resource));
        let session = parse_query_param(field::SESSION, &mut warnings, parse_or_none, t!(filters.not_a_session_id));
        let days = DayRange::from_url(&mut warnings);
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
            warnings,
        }
    }

    /// Converts the query to the service's filter.
    pub fn filter(&self, zone: Tz) -> AuditFilter {
        let [project, environment, cluster] = ResourceFilter::split_by_level(self.resource.as_ref());
        let [from, until] = self.days.instants(zone);
        AuditFilter {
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
    pub fn active_params(&self) -> Vec<(&'static str, String)> {
        let mut params = vec![(field::TEXT, self.text.clone()), (field::ACTOR, self.actor.clone())];
        let kinds = self.areas.iter().map(|area| area.key).chain(self.kinds.iter().map(|kind| kind.key()));
        params.extend(kinds.map(|word| (field::KIND, Some(word.to_owned()))));
        params.extend([
            (field::RESOURCE, self.resource.as_ref().map(ToString::to_string)),
            (field::REQUEST, self.request.clone()),
            (field::SESSION, self.session.map(|id| id.to_string())),
        ]);
        params.extend(self.days.query_params());
        params.push((field::PROMINENT, self.prominent.then(|| "true".to_owned())));
        params.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
    }

    /// Returns a filter's value, or an empty string if it isn't set.
    pub fn value(&self, name: &str) -> String {
        self.active_params().into_iter().find(|(field, _)| *field == name).map(|(_, value)| value).unwrap_or_default()
    }

    /// Returns the label of each active filter once, in form order.
    pub fn active_filter_labels(&self) -> Vec<&'static str> {
        let mut names: Vec<&str> = self.active_params().into_iter().map(|(name, _)| name).collect();
        names.dedup();
        let label = |name| match name {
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
        names.into_iter().map(label).collect()
    }

    /// Returns this list's URL with the given cursor.
    pub fn page_url(&self, after: Option<&str>) -> String {
        self.build_url(|_, _| true, after)
    }

    /// Returns the first page's URL with one value of a filter removed.
    pub fn url_without(&self, name: &str, value: &str) -> String {
        self.build_url(|field, other| field != name || other != value, None)
    }

    /// Returns the first page's URL with another date range.
    pub fn url_for_days(&self, days: DayRange) -> String {
        Self { days, ..self.clone() }.page_url(None)
    }

    fn build_url(&self, keep: impl Fn(&str, &str) -> bool, after: Option<&str>) -> String {
        let params = self.active_params();
        let kept = params.iter().filter(|(name, value)| keep(name, value));
        let query: Vec<_> = kept.map(|(name, value)| (*name, Some(value.as_str()))).chain([("after", after)]).collect();
        link("/audit", &query)
    }

    /// Returns the REST URL that exports the events matching this query.
    pub fn export_url(&self, format: Format, zone: Tz) -> String {
        let filter = self.filter(zone);
        let kinds = filter.kinds.iter().map(|kind| kind.key()).collect::<Vec<_>>().join(",");
        link(
            "/api/v1/audit-events/export",
            &[
                ("format", Some(format.into_str())),
                // Without a byte order mark, Excel doesn't detect UTF-8.
                ("bom", (format == Format::Csv).then_some("true")),
                (field::ACTOR, filter.actor.as_deref()),
                (field::KIND, Some(kinds.as_str())),
                ("project", filter.project.as_deref()),
                ("environment", filter.environment.as_deref()),
                ("cluster", filter.cluster.as_deref()),
                (field::REQUEST, filter.request.as_deref()),
                (field::SESSION, filter.session.map(|id| id.to_string()).as_deref()),
                (FROM, format_timestamp(filter.from).as_deref()),
                (UNTIL, format_timestamp(filter.until).as_deref()),
                (field::PROMINENT, filter.prominent.then_some("true")),
                (field::TEXT, filter.text.as_deref()),
            ],
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_query() -> AuditQuery {
        AuditQuery {
            kinds: vec![EventKind::RequestOpened, EventKind::PolicyChanged],
            resource: ResourceFilter::parse("environment:api/production"),
            request: Some("42".into()),
            days: DayRange { from: None, until: "2026-03-29".parse().ok() },
            text: Some("a & b".into()),
            ..AuditQuery::default()
        }
    }

    #[test]
    fn url_includes_all_filters() {
        assert_eq!(
            sample_query().page_url(Some("7")),
            "/audit?q=a+%26+b&kind=request.opened&kind=policy.changed&resource=environment%3Aapi%2Fproduction\
             &request=42&until=2026-03-29&after=7"
        );
        assert_eq!(AuditQuery::default().page_url(None), "/audit");
    }

    #[test]
    fn area_filter_expands_to_all_of_its_kinds() {
        let wanted = AuditQuery { areas: EventArea::from_key("people").into_iter().collect(), ..sample_query() };
        assert!(
            wanted.page_url(None).contains("&kind=people&kind=request.opened&kind=policy.changed&"),
            "{}",
            wanted.page_url(None)
        );
        let kinds = wanted.filter(Tz::UTC).kinds;
        assert!(kinds.contains(&EventKind::TeamCreated) && kinds.contains(&EventKind::RequestOpened), "{kinds:?}");
        assert_eq!(wanted.url_without(field::KIND, "people"), self::sample_query().page_url(None));
    }

    #[test]
    fn changing_the_date_range_keeps_the_other_filters() {
        let days = DayRange { from: "2026-02-01".parse().ok(), until: "2026-02-28".parse().ok() };
        let request = AuditQuery { request: Some("42".into()), after: Some("7".into()), ..AuditQuery::default() };
        assert_eq!(request.url_for_days(days), "/audit?request=42&from=2026-02-01&until=2026-02-28");
        assert_eq!(sample_query().url_for_days(DayRange::default()), sample_query().url_without(UNTIL, "2026-03-29"));
    }

    #[test]
    fn each_active_filter_is_labelled_once() {
        assert_eq!(sample_query().active_filter_labels(), ["text", "kind", "target", "request", "until"]);
    }

    #[test]
    fn single_filter_value_can_be_removed() {
        assert_eq!(
            sample_query().url_without(field::KIND, "request.opened"),
            "/audit?q=a+%26+b&kind=policy.changed&resource=environment%3Aapi%2Fproduction&request=42&until=2026-03-29"
        );
        let alone = AuditQuery { request: Some("42".into()), ..AuditQuery::default() };
        assert_eq!(alone.url_without(field::REQUEST, "42"), "/audit");
    }

    #[test]
    fn export_url_uses_the_rest_parameter_names() {
        assert_eq!(
            sample_query().export_url(Format::Csv, Tz::Europe__Berlin),
            "/api/v1/audit-events/export?format=csv&bom=true&kind=request.opened%2Cpolicy.changed&environment=api%2Fproduction\
             &request=42&until=2026-03-29T22%3A00%3A00Z&q=a+%26+b"
        );
    }
}
