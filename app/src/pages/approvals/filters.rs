//! Parses and builds the inbox's query string.

use governance::StateName;
use governance::ids::RequestId;
use governance::organization::action::ActionType;
use governance::reporting::evidence::ApprovalBasis;
use governance::reporting::insights::Age;
use governance::timing::zone::Tz;
use service::requests::{OpenedIn, Order, RequestDate, RequestQuery, StatusFilter};

use crate::page;
use crate::pages::filters::{DayRange, FROM, UNTIL, format_timestamp, parse_or_none, parse_query_param};
use crate::pages::link::link;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum InboxTab {
    /// Pending requests that need the user's approval.
    #[default]
    Waiting,
    Pending,
    /// The user's own requests.
    Mine,
    /// Requests that are no longer pending, and overtaken ones.
    Decided,
}

impl InboxTab {
    /// All tabs, in display order.
    pub const ALL: [Self; 4] = [Self::Waiting, Self::Pending, Self::Mine, Self::Decided];

    fn from_key(key: Option<&str>) -> Self {
        Self::ALL.into_iter().find(|tab| tab.key() == key).unwrap_or_default()
    }

    /// Returns the value of the `view` query parameter, or `None` for the default tab.
    pub fn key(self) -> Option<&'static str> {
        match self {
            Self::Waiting => None,
            Self::Pending => Some("pending"),
            Self::Mine => Some("mine"),
            Self::Decided => Some("decided"),
        }
    }

    pub fn title(self) -> &'static str {
        match self {
            Self::Waiting => t!(inbox.tab_waiting),
            Self::Pending => t!(inbox.tab_pending),
            Self::Mine => t!(inbox.tab_mine),
            Self::Decided => t!(inbox.tab_decided),
        }
    }

    pub fn has_requester_filter(self) -> bool {
        self != Self::Mine
    }

    pub fn has_stale_filter(self) -> bool {
        self != Self::Decided
    }

    /// Returns whether the tab only has pending requests.
    pub fn is_pending(self) -> bool {
        matches!(self, Self::Waiting | Self::Pending)
    }

    /// Returns the options of the tab's status filter.
    pub fn states(self) -> Vec<StateName> {
        let all = StateName::ALL.into_iter();
        match self {
            Self::Waiting | Self::Pending => Vec::new(),
            Self::Mine => all.collect(),
            Self::Decided => all.filter(|state| *state != StateName::Pending).collect(),
        }
    }
}

/// The inbox's tab, filters, sort order and cursor. Invalid values, and filters that the tab doesn't have, are ignored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct InboxQuery {
    pub view: InboxTab,
    pub kind: Option<ActionType>,
    pub project: Option<String>,
    pub environment: Option<String>,
    pub cluster: Option<String>,
    pub policy: Option<String>,
    pub requester: Option<String>,
    pub status: Option<StateName>,
    pub stale: bool,
    pub age: Option<Age>,
    pub basis: Option<ApprovalBasis>,
    /// The days on which the requests were opened or ran, as `date` says.
    pub days: DayRange,
    pub date: RequestDate,
    pub text: Option<String>,
    pub order: Order,
    /// The pagination cursor.
    pub after: Option<String>,
    /// Says which dates were ignored, because an export would otherwise cover more than was asked for.
    pub warnings: Vec<String>,
}

/// The names of the filters' query parameters.
pub mod field {
    pub const KIND: &str = "type";
    pub const PROJECT: &str = "project";
    pub const ENVIRONMENT: &str = "environment";
    pub const CLUSTER: &str = "cluster";
    pub const POLICY: &str = "policy";
    pub const REQUESTER: &str = "requester";
    pub const STATUS: &str = "status";
    pub const STALE: &str = "stale";
    pub const AGE: &str = "age";
    pub const BASIS: &str = "basis";
    pub const DATE: &str = "date";
    pub const TEXT: &str = crate::pages::filters::TEXT;
}

impl InboxQuery {
    pub fn from_url() -> Self {
        let view = page::query("view");
        let mut warnings = Vec::new();
        let query = Self {
            view: InboxTab::from_key(view.as_deref()),
            kind: page::query(field::KIND).and_then(|text| text.parse().ok()),
            project: page::query(field::PROJECT),
            environment: page::query(field::ENVIRONMENT),
            cluster: page::query(field::CLUSTER),
            policy: page::query(field::POLICY),
            requester: page::query(field::REQUESTER),
            status: page::query(field::STATUS).and_then(|text| text.parse().ok()),
            stale: page::query(field::STALE).is_some(),
            age: page::query(field::AGE).and_then(|text| text.parse().ok()),
            basis: parse_query_param(field::BASIS, &mut warnings, parse_or_none, t!(inbox.not_a_basis)),
            date: parse_query_param(field::DATE, &mut warnings, parse_or_none, t!(inbox.not_a_date))
                .unwrap_or_default(),
            days: DayRange::from_url(&mut warnings),
            text: page::query(field::TEXT),
            order: page::query("order").and_then(|text| text.parse().ok()).unwrap_or_default(),
            after: page::query("after"),
            warnings,
        };
        query.restrict_to_tab()
    }

    /// Drops the filters that the tab doesn't have.
    fn restrict_to_tab(self) -> Self {
        Self {
            requester: self.requester.filter(|_| self.view.has_requester_filter()),
            status: self.status.filter(|state| self.view.states().contains(state)),
            stale: self.stale && self.view.has_stale_filter(),
            age: self.age.filter(|_| self.view.is_pending()),
            basis: self.basis.filter(|_| self.view == InboxTab::Decided),
            date: if self.view == InboxTab::Decided { self.date } else { RequestDate::default() },
            days: if self.view == InboxTab::Decided { self.days } else { DayRange::default() },
            ..self
        }
    }

    pub fn to_service_query(&self, zone: Tz) -> RequestQuery {
        let [from, until] = self.days.instants(zone);
        let status = match self.view {
            InboxTab::Waiting | InboxTab::Pending => Some(StatusFilter::Pending),
            InboxTab::Mine => self.status.map(StatusFilter::Only),
            InboxTab::Decided => Some(self.status.map_or(StatusFilter::Decided, StatusFilter::Only)),
        };
        RequestQuery {
            status,
            kind: self.kind,
            needs_me: (self.view == InboxTab::Waiting).then_some(true),
            requester: if self.view == InboxTab::Mine { Some("me".to_owned()) } else { self.requester.clone() },
            project: self.project.clone(),
            environment: self.environment.clone(),
            cluster: self.cluster.clone(),
            policy: self.policy.clone(),
            stale: self.stale,
            age: self.age,
            text: self.text.clone(),
            order: self.order,
            emergencies_first: true,
            period: OpenedIn { from, until },
            date: self.date,
            basis: self.basis,
            overtaken_is_decided: self.view != InboxTab::Mine,
            finds_cluster_rollbacks: true,
            hides_free_session_starts: self.view == InboxTab::Decided,
            ..RequestQuery::default()
        }
    }

    /// Returns the first page's URL for other days.
    pub fn url_for_days(&self, days: DayRange) -> String {
        Self { days, ..self.clone() }.page_url(None)
    }

    /// Returns the REST URL that exports the matching decided requests as CSV.
    pub fn export_url(&self, zone: Tz) -> String {
        let [from, until] = self.days.instants(zone).map(format_timestamp);
        let filters = self.active_params();
        // Without a byte order mark, Excel doesn't detect UTF-8.
        let mut query = vec![("bom", Some("true"))];
        query.extend(
            filters
                .iter()
                .filter(|(name, _)| ![FROM, UNTIL].contains(name))
                .map(|(name, value)| (*name, Some(value.as_str()))),
        );
        query.extend([(FROM, from.as_deref()), (UNTIL, until.as_deref())]);
        if self.kind == Some(ActionType::Rollback) {
            query.push(("clusterRollbacks", Some("true")));
        }
        link("/api/v1/requests/export", &query)
    }

    /// Returns the active filters as parameter names and values, in form order.
    pub fn active_params(&self) -> Vec<(&'static str, String)> {
        let fields = [
            (field::TEXT, self.text.as_deref()),
            (field::KIND, self.kind.map(<&str>::from)),
            (field::PROJECT, self.project.as_deref()),
            (field::ENVIRONMENT, self.environment.as_deref()),
            (field::CLUSTER, self.cluster.as_deref()),
            (field::POLICY, self.policy.as_deref()),
            (field::REQUESTER, self.requester.as_deref()),
            (field::STATUS, self.status.map(<&str>::from)),
            (field::STALE, self.stale.then_some("true")),
            (field::AGE, self.age.map(|age| age.word)),
            (field::BASIS, self.basis.map(<&str>::from)),
            (field::DATE, (self.date == RequestDate::Ran).then_some("ran")),
        ];
        let fields = fields.into_iter().map(|(name, value)| (name, value.map(str::to_owned)));
        fields.chain(self.days.query_params()).filter_map(|(name, value)| Some((name, value?))).collect()
    }

    /// Returns a filter's value, or an empty string if it isn't set.
    pub fn value(&self, name: &str) -> String {
        self.active_params().into_iter().find(|(field, _)| *field == name).map(|(_, value)| value).unwrap_or_default()
    }

    pub fn has_filters(&self) -> bool {
        !self.active_params().is_empty()
    }

    /// Returns this list's URL with the given cursor.
    pub fn page_url(&self, after: Option<&str>) -> String {
        self.build_url(|_| true, after)
    }

    /// Returns the first page's URL with one filter removed.
    pub fn url_without(&self, name: &str) -> String {
        self.build_url(|field| field != name, None)
    }

    /// Returns the URL with the same tab and sort order, but no filters.
    pub fn unfiltered_url(&self) -> String {
        self.build_url(|_| false, None)
    }

    /// Returns another tab's URL, keeping the filters that it supports.
    pub fn tab_url(&self, view: InboxTab) -> String {
        self.for_tab(view).page_url(None)
    }

    pub(super) fn for_tab(&self, view: InboxTab) -> Self {
        Self { view, ..self.clone() }.restrict_to_tab()
    }

    /// Returns a request's URL, with this list as its sidebar.
    pub fn request_url(&self, id: RequestId) -> String {
        to_url(&format!("/approvals/{id}"), &self.sidebar_params())
    }

    /// Returns the query parameters that a request's URL needs to keep this list as its sidebar. They always name the
    /// tab, which tells the request's page that it was opened from the inbox.
    pub fn sidebar_params(&self) -> Vec<(&'static str, String)> {
        let mut params = self.query_params(|_| true, self.after.as_deref());
        if self.view.key().is_none() {
            params.insert(0, ("view", "waiting".to_owned()));
        }
        params
    }

    fn build_url(&self, keep: impl Fn(&str) -> bool, after: Option<&str>) -> String {
        to_url("/approvals", &self.query_params(keep, after))
    }

    fn query_params(&self, keep: impl Fn(&str) -> bool, after: Option<&str>) -> Vec<(&'static str, String)> {
        let order = (self.order != Order::default()).then_some(self.order.into_str());
        let optional = |name, value: Option<&str>| value.map(|value| (name, value.to_owned()));
        let filters = self.active_params().into_iter().filter(|(name, _)| keep(name));
        let view = optional("view", self.view.key()).into_iter();
        view.chain(filters).chain(optional("order", order)).chain(optional("after", after)).collect()
    }
}

fn to_url(path: &str, params: &[(&'static str, String)]) -> String {
    link(path, &params.iter().map(|(name, value)| (*name, Some(value.as_str()))).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_query() -> InboxQuery {
        InboxQuery {
            view: InboxTab::Pending,
            kind: Some(ActionType::Release),
            project: Some("api".into()),
            requester: Some("me".into()),
            stale: true,
            text: Some("a & b".into()),
            order: Order::Oldest,
            ..InboxQuery::default()
        }
    }

    #[test]
    fn url_includes_all_filters_and_the_sort_order() {
        assert_eq!(
            sample_query().page_url(Some("7")),
            "/approvals?view=pending&q=a+%26+b&type=release&project=api&requester=me&stale=true&order=oldest&after=7"
        );
        assert_eq!(InboxQuery::default().page_url(None), "/approvals");
    }

    #[test]
    fn request_url_preserves_the_list_query() {
        let id = RequestId(uuid::Uuid::nil());
        assert_eq!(InboxQuery::default().request_url(id), format!("/approvals/{id}?view=waiting"));
        let narrowed = InboxQuery { project: Some("api".into()), after: Some("7".into()), ..InboxQuery::default() };
        assert_eq!(narrowed.request_url(id), format!("/approvals/{id}?view=waiting&project=api&after=7"));
    }

    #[test]
    fn one_filter_or_all_filters_can_be_removed() {
        assert_eq!(
            sample_query().url_without(field::PROJECT),
            "/approvals?view=pending&q=a+%26+b&type=release&requester=me&stale=true&order=oldest"
        );
        assert_eq!(sample_query().unfiltered_url(), "/approvals?view=pending&order=oldest");
    }

    #[test]
    fn switching_tabs_keeps_the_supported_filters() {
        let paged = InboxQuery { after: Some("7".into()), ..sample_query() };
        assert_eq!(
            paged.tab_url(InboxTab::Mine),
            "/approvals?view=mine&q=a+%26+b&type=release&project=api&stale=true&order=oldest"
        );
        assert_eq!(
            paged.tab_url(InboxTab::Decided),
            "/approvals?view=decided&q=a+%26+b&type=release&project=api&requester=me&order=oldest"
        );
        let rejected =
            InboxQuery { view: InboxTab::Decided, status: Some(StateName::Rejected), ..InboxQuery::default() };
        assert_eq!(rejected.tab_url(InboxTab::Pending), "/approvals?view=pending");
        assert_eq!(rejected.tab_url(InboxTab::Mine), "/approvals?view=mine&status=rejected");
    }

    #[test]
    fn days_filter_only_decided_requests_and_are_exported_as_instants() {
        let days = DayRange { from: "2026-07-01".parse().ok(), until: "2026-09-30".parse().ok() };
        let quarter =
            InboxQuery { view: InboxTab::Decided, project: Some("api".into()), days, ..InboxQuery::default() };
        assert_eq!(quarter.page_url(None), "/approvals?view=decided&project=api&from=2026-07-01&until=2026-09-30");
        assert_eq!(quarter.tab_url(InboxTab::Mine), "/approvals?view=mine&project=api");
        assert_eq!(
            quarter.export_url(Tz::Europe__Berlin),
            "/api/v1/requests/export?bom=true&project=api&from=2026-06-30T22%3A00%3A00Z&until=2026-09-30T22%3A00%3A00Z"
        );
    }

    #[test]
    fn age_filter_only_applies_to_pending_requests() {
        let aged = InboxQuery { view: InboxTab::Pending, age: "1-4h".parse().ok(), ..InboxQuery::default() };
        assert_eq!(aged.to_service_query(Tz::UTC).age, Some(Age::ALL[1]));
        assert_eq!(aged.page_url(Some("7")), "/approvals?view=pending&age=1-4h&after=7");
        assert_eq!(aged.tab_url(InboxTab::Decided), "/approvals?view=decided");
    }
}
