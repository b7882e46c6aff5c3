//! The audit log filter, as written in URLs and API calls, and its resolution to database criteria.

use crate::Error;
use crate::requests::lists::filter::matching_environments;
use crate::store::audit::log::{self, Cursor, EventCriteria};
use crate::store::organization::facts;
use crate::store::{Tx, requests};
use governance::Timestamp;
use governance::event::EventKind;
use governance::ids::{BreakGlassSessionId, ClusterId, EnvironmentId, OrganizationId, ProjectId, RequestId};
use governance::organization::people::Roster;
use governance::organization::resources::{Resources, Target};
use governance::wire::events::EventView;

/// Criteria for searching the audit log. Absent fields match everything, and an unknown name matches nothing. Deleted
/// resources can still be found by id.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditFilter {
    /// A member by id, email address or name, or a service account by id or name.
    pub actor: Option<String>,
    /// Matches events of any of these kinds.
    pub kinds: Vec<EventKind>,
    /// A project by slug or id, including its environments, and the changes of its policies and schedules.
    pub project: Option<String>,
    /// An environment by `project/name`, by name within `project`, or by id.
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
    /// Text to find in an event's subject or detail, ignoring case. A request's ID finds its events.
    pub text: Option<String>,
}

/// An organization's members and resources, for resolving names in filters and exports.
pub(super) struct AuditContext {
    pub organization: OrganizationId,
    pub roster: Roster,
    pub resources: Resources,
}

impl AuditContext {
    pub(super) async fn load(tx: &Tx, organization: OrganizationId) -> Result<Self, Error> {
        let roster = facts::roster(tx, organization).await?;
        Ok(Self { organization, roster, resources: facts::resources(tx, organization).await? })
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
        if criteria.target != Target::ORGANIZATION {
            let facts = facts::load(tx, context.organization).await?;
            criteria.target_events = log::protection_changes(tx, context.organization, criteria.target, &facts).await?;
        }
        Ok(Some(criteria))
    }

    fn resolve_names(&self, context: &AuditContext, request: Option<RequestId>) -> Option<EventCriteria> {
        let mut kinds = self.kinds.clone();
        kinds.sort_unstable();
        kinds.dedup();
        let actor = resolve_optional(self.actor.as_deref(), |text| context.roster.find_actor(text))?;
        Some(EventCriteria {
            actor,
            kinds,
            target: resolve_target([&self.project, &self.environment, &self.cluster], &context.resources)?,
            target_events: Vec::new(),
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
        let resources = &context.resources;
        let project_id = non_blank(self.project.as_deref()).and_then(|text| resolve_project(text, resources));
        let at = |text: &str| {
            let environment = resources.environment(resolve_environment(text, project_id, resources)?)?;
            Some(resources.name(&Target::for_environment(environment)))
        };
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
            (
                t!(audit.in_project),
                display_value(&self.project, |text| resources.find_project(text).map(|found| found.slug.clone())),
            ),
            (t!(audit.in_environment), display_value(&self.environment, at)),
            (
                t!(audit.at_cluster),
                display_value(&self.cluster, |text| resources.find_cluster(text).map(|found| found.slug.clone())),
            ),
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

fn non_blank(text: Option<&str>) -> Option<&str> {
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

/// Resolves project, environment and cluster names to a target. Returns `None` if any of them is unknown.
pub(crate) fn resolve_target(
    [in_project, in_environment, at_cluster]: [&Option<String>; 3],
    resources: &Resources,
) -> Option<Target> {
    let project = resolve_optional(in_project.as_deref(), |text| resolve_project(text, resources))?;
    let environment =
        resolve_optional(in_environment.as_deref(), |text| resolve_environment(text, project, resources))?;
    let cluster = resolve_optional(at_cluster.as_deref(), |text| resolve_cluster(text, resources))?;
    Some(Target { project, environment, cluster })
}

fn resolve_project(text: &str, resources: &Resources) -> Option<ProjectId> {
    resources.find_project(text).map(|project| project.id).or_else(|| text.parse().ok())
}

fn resolve_environment(text: &str, within: Option<ProjectId>, resources: &Resources) -> Option<EnvironmentId> {
    let found = resources.find_environment(within, text).or_else(|| resources.find_environment_path(text));
    let found = found.or_else(|| {
        let counting = matching_environments(text, resources).filter(|one| Some(one.project) == within);
        governance::support::names::only(&Vec::from_iter(counting))
    });
    // A deleted environment can only be found by its id.
    let id = || text.rsplit('/').next()?.trim().parse().ok();
    found.map(|environment| environment.id).or_else(id)
}

fn resolve_cluster(text: &str, resources: &Resources) -> Option<ClusterId> {
    resources.find_cluster(text).map(|cluster| cluster.id).or_else(|| text.parse().ok())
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
