//! The audit log filter, as written in URLs and API calls, and its resolution to database criteria.

use super::targets::TargetLookup;
use crate::Error;
use crate::store::audit::log::{self, Cursor, EventCriteria, FurtherEvents};
use crate::store::organization::facts;
use crate::store::{Tx, requests};
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, OrganizationId, RequestId};
use governance::organization::people::Roster;
use governance::organization::resources::Resources;
use governance::reporting::target_history::TargetHistory;
use governance::wire::events::EventView;
use governance::{Place, Scope, Timestamp};
use std::sync::Arc;

/// Criteria for searching the audit log. Absent fields match everything, and an unknown name matches nothing. A
/// target's name selects every target that ever had it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditFilter {
    /// A member by id, email address or name, or a service account by id or name. Includes what their pipelines did.
    pub actor: Option<String>,
    /// Matches events of any of these kinds.
    pub kinds: Vec<EventKind>,
    /// A project by slug or id, including its environments, its break-glass sessions, and the changes of its policies
    /// and schedules.
    pub project: Option<String>,
    /// An environment by `project/name`, by name, or by id.
    pub environment: Option<String>,
    /// A cluster by slug or id, including the environments that it hosted at the time of the event.
    pub cluster: Option<String>,
    /// A request by number, with or without `#`, or by id.
    pub request: Option<String>,
    pub session: Option<BreakGlassSessionId>,
    /// Start of the time range, inclusive.
    pub from: Option<Timestamp>,
    /// End of the time range, exclusive.
    pub until: Option<Timestamp>,
    /// Matches only events that are flagged as important.
    pub prominent: bool,
    /// Words that an event must all have. A request's ID finds its events.
    pub text: Option<String>,
}

/// An organization's members and resources, for resolving names in filters and exports.
pub(super) struct AuditContext {
    pub organization: OrganizationId,
    pub roster: Roster,
    pub resources: Resources,
    pub history: Arc<TargetHistory>,
}

impl AuditContext {
    pub(super) async fn load(tx: &Tx, organization: OrganizationId) -> Result<Self, Error> {
        let roster = facts::roster(tx, organization).await?;
        let resources = facts::resources(tx, organization).await?;
        Ok(Self { organization, roster, resources, history: log::target_history(tx, organization).await? })
    }
}

/// Limit on the search text, roughly the length that fits in a URL.
const MAX_SEARCH_TEXT_CHARS: usize = 1_000;

impl AuditFilter {
    /// Returns the cursor with which this filter's list goes on after `event`.
    pub fn cursor_after(&self, event: &EventView) -> String {
        let period = EventCriteria { from: self.from, until: self.until, ..EventCriteria::default() };
        Cursor::for_event(&period, event.at, event.sequence).to_string()
    }

    /// Resolves the filter to database criteria. Returns `None` if it names something that doesn't exist.
    pub(super) async fn criteria(&self, tx: &Tx, context: &AuditContext) -> Result<Option<EventCriteria>, Error> {
        let request = match non_blank(self.request.as_deref()) {
            Some(text) => match resolve_request(tx, context.organization, text).await? {
                Some(id) => Some(id),
                None => return Ok(None),
            },
            None => None,
        };
        let Some(mut criteria) = self.resolve_names(context, request) else { return Ok(None) };
        // An event names its request in a column, which the search for text doesn't read.
        if let (None, Some(id)) = (request, criteria.text.as_deref().and_then(|text| text.parse().ok()))
            && requests::digest(tx, context.organization, id).await?.is_some()
        {
            criteria.request = Some(id);
            criteria.text = None;
        }
        criteria.further = FurtherEvents::load(tx, context.organization, &criteria.targets).await?;
        Ok(Some(criteria))
    }

    fn resolve_names(&self, context: &AuditContext, request: Option<RequestId>) -> Option<EventCriteria> {
        let mut kinds = self.kinds.clone();
        kinds.sort_unstable();
        kinds.dedup();
        let actor = resolve_optional(self.actor.as_deref(), |text| context.roster.find_actor(text))?;
        let lookup = TargetLookup { history: &context.history, resources: &context.resources };
        Some(EventCriteria {
            actor,
            kinds,
            targets: lookup.resolve([&self.project, &self.environment, &self.cluster])?,
            further: FurtherEvents::default(),
            request,
            session: self.session,
            from: self.from,
            until: self.until,
            prominent: self.prominent,
            text: resolve_optional(self.text.as_deref(), searchable_text)?,
        })
    }

    /// Describes the filter in words, using current names. Returns an empty string if the filter matches everything.
    pub(super) fn describe(&self, context: &AuditContext) -> String {
        let target = |scope, text| display_value(text, |id| context.history.name(Place::new(scope, id.parse().ok()?)));
        let kinds = self.kinds.iter().map(|kind| format!("“{}”", kind.title())).collect::<Vec<_>>().join(t!(audit.or));
        let instant = |at: Timestamp| at.format("%-d %B %Y, %H:%M UTC").to_string();
        let parts = [
            (
                t!(audit.by),
                display_value(&self.actor, |text| {
                    Some(context.roster.member_name(context.roster.find_actor(text)?).to_owned())
                }),
            ),
            (t!(audit.of_kind), non_blank(Some(&kinds)).map(str::to_owned)),
            (t!(audit.in_project), target(Scope::Project, &self.project)),
            (t!(audit.in_environment), target(Scope::Environment, &self.environment)),
            (t!(audit.at_cluster), target(Scope::Cluster, &self.cluster)),
            (
                t!(audit.of_request),
                display_value(&self.request, |text| Some(format!("#{}", text.parse::<u64>().ok()?))),
            ),
            (t!(audit.of_session), self.session.map(|id| id.to_string())),
            (t!(audit.not_before), self.from.map(instant)),
            (t!(audit.before), self.until.map(instant)),
            (t!(audit.containing), display_value(&self.text, |text| Some(format!("“{text}”")))),
        ];
        let parts = parts.into_iter().filter_map(|(words, value)| Some(format!("{words} {}", value?)));
        let parts = parts.collect::<Vec<_>>().join(", ");
        match (self.prominent, parts.as_str()) {
            (false, "") => String::new(),
            (true, "") => t!(audit.important_events).to_owned(),
            (false, parts) => t!(audit.events_filtered, filters = parts),
            (true, parts) => t!(audit.important_events_filtered, filters = parts),
        }
    }
}

/// Returns the current name of the item that a filter value refers to, or the value itself if it can't be resolved.
fn display_value(text: &Option<String>, name: impl FnOnce(&str) -> Option<String>) -> Option<String> {
    let text = non_blank(text.as_deref())?;
    Some(name(text).unwrap_or_else(|| text.to_owned()))
}

pub(super) fn non_blank(text: Option<&str>) -> Option<&str> {
    text.map(str::trim).filter(|text| !text.is_empty())
}

/// Resolves an optional filter value. Returns `Some(None)` if the value is absent, and `None` if `find` doesn't know
/// it.
pub(crate) fn resolve_optional<T>(text: Option<&str>, find: impl FnOnce(&str) -> Option<T>) -> Option<Option<T>> {
    match non_blank(text) {
        Some(text) => find(text).map(Some),
        None => Some(None),
    }
}

async fn resolve_request(tx: &Tx, organization: OrganizationId, text: &str) -> Result<Option<RequestId>, Error> {
    match (text.parse(), text.trim_start_matches('#').parse()) {
        (Ok(id), _) => Ok(Some(id)),
        (_, Ok(number)) => requests::find_by_number(tx, organization, number).await,
        _ => Ok(None),
    }
}

/// Returns the search text, or `None` if it can't match because it's too long or contains NUL.
pub(crate) fn searchable_text(text: &str) -> Option<String> {
    // Stored text never contains NUL, and PostgreSQL rejects it as a parameter.
    (!text.contains('\0') && text.chars().count() <= MAX_SEARCH_TEXT_CHARS).then(|| text.to_owned())
}
