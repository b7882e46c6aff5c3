//! Filters for lists of requests, as given in URLs and API calls.

use crate::Caller;
use crate::store::requests::search::{Order, RequestCriteria, RequestStateFilter, TextQuery};
use chrono::TimeDelta;
use governance::ids::{EnvironmentId, TemplateId};
use governance::organization::action::ActionType;
use governance::organization::resources::{Environment, Resources};
use governance::reporting::evidence::{ApprovalBasis, environment_name_id};
use governance::reporting::insights::{Age, OpenedBetween};
use governance::reporting::target_history::TargetHistory;
use governance::request::{STALE_AFTER, StateName};
use governance::support::names;
use governance::support::search_terms::SearchTerms;
use governance::{Facts, Place, Roster, Scope, Target, Timestamp};
use std::str::FromStr;
use uuid::Uuid;

/// A filter on the state of requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatusFilter {
    /// Requests that aren't decided yet.
    Pending,
    /// Requests in any state but pending.
    Decided,
    /// Requests in exactly this state.
    Only(StateName),
}

impl FromStr for StatusFilter {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        match text.to_ascii_lowercase().as_str() {
            "pending" => Ok(Self::Pending),
            "decided" => Ok(Self::Decided),
            _ => text.parse().map(Self::Only).map_err(|_| ()),
        }
    }
}

impl StatusFilter {
    fn states(self) -> RequestStateFilter {
        match self {
            Self::Pending | Self::Only(StateName::Pending) => RequestStateFilter::Pending,
            Self::Decided => RequestStateFilter::Decided,
            Self::Only(state) => RequestStateFilter::Only(state),
        }
    }
}

/// A period in which requests were opened. An absent bound doesn't restrict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OpenedIn {
    pub from: Option<Timestamp>,
    /// The first instant after the period.
    pub until: Option<Timestamp>,
}

impl OpenedIn {
    /// Returns the times that are both in this period and in `other`.
    pub(in crate::requests) fn intersect(self, other: OpenedBetween) -> OpenedBetween {
        // Times are stored in microseconds, so the previous one turns an inclusive bound into an exclusive one.
        let before = |at: Timestamp| at.checked_sub_signed(TimeDelta::microseconds(1)).unwrap_or(at);
        OpenedBetween {
            after: self.from.map(before).max(other.after),
            through: self.until.map(before).into_iter().chain(other.through).min(),
        }
    }
}

/// Selects the requests of a list or an export. Unset fields match every request, and an unknown name matches none. A resource
/// matches the requests that target or affect it: a policy change, for example, can affect several environments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RequestQuery {
    pub status: Option<StatusFilter>,
    pub kind: Option<ActionType>,
    /// Whether the caller can currently approve the request.
    pub can_approve: Option<bool>,
    /// Whether the request currently needs the caller's approval. `false` selects requests that others can approve.
    pub needs_me: Option<bool>,
    /// A member by id, email address or name, a service account by id or name, or `me`.
    pub requester: Option<String>,
    /// A project's slug or ID.
    pub project: Option<String>,
    /// A cluster's slug or ID.
    pub cluster: Option<String>,
    /// An environment's name, alias, `project/name` or ID. Names are looked up in `project` if it's set, and otherwise in all projects.
    /// As in a policy's condition, a name also matches the clusters that count as it.
    pub environment: Option<String>,
    /// A policy's ID or name.
    pub policy: Option<String>,
    /// Only stale requests, which have been pending for more than a day.
    pub stale: bool,
    /// Only requests of this age. Use it with [`StatusFilter::Pending`].
    pub age: Option<Age>,
    /// A request number.
    pub number: Option<u64>,
    /// Search text: a request number, or words. See [`TextQuery`].
    pub text: Option<String>,
    pub order: Order,
    /// Whether to list pending break-glass requests at the top of the first page, regardless of `order`. Later pages
    /// omit them.
    pub emergencies_first: bool,
    pub period: OpenedIn,
    pub date: RequestDate,
    pub basis: Option<ApprovalBasis>,
    /// Whether a list has the number of eligible approvers instead of their names.
    pub counts_approvers: bool,
    /// Whether `status` counts an overtaken request as decided, as the inbox does.
    pub overtaken_is_decided: bool,
    /// Whether the type `rollback` also finds a Cluster Rollback, whose type is `cluster`.
    pub finds_cluster_rollbacks: bool,
    /// Whether to leave out the starts of break-glass that needed no approval.
    pub hides_free_session_starts: bool,
}

/// The time of a request that a period selects by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::EnumString)]
#[strum(serialize_all = "lowercase", ascii_case_insensitive)]
pub enum RequestDate {
    #[default]
    Opened,
    /// The time of the claim. Requests that didn't run never match.
    Ran,
}

impl RequestQuery {
    /// Returns the project and the environment. A `project/name` that no environment has today is split into both.
    fn project_and_environment(&self, resources: &Resources) -> (Option<&str>, Option<&str>) {
        let project = self.project.as_deref();
        let environment = self.environment.as_deref();
        let unknown =
            environment.filter(|text| project.is_none() && matching_environments(text, resources).next().is_none());
        match unknown.and_then(|path| path.rsplit_once('/')) {
            Some((project, name)) => (Some(project.trim()), Some(name.trim())),
            None => (project, environment),
        }
    }

    /// Whether the filter names a project or a cluster that doesn't exist today.
    pub(in crate::requests) fn names_unknown_target(&self, resources: &Resources) -> bool {
        self.project_and_environment(resources).0.is_some_and(|text| resources.find_project(text).is_none())
            || self.cluster.as_ref().is_some_and(|text| resources.find_cluster(text).is_none())
    }

    /// Converts the filter to search criteria, except for `can_approve` and `needs_me`. Returns `None` if the filter
    /// names something that never existed.
    ///
    /// Pipelines list requests by name, so a name of today selects only its target. Others are looked up in `former`.
    pub(in crate::requests) fn criteria(
        &self,
        caller: &Caller,
        facts: &Facts,
        former: &TargetHistory,
        now: Timestamp,
    ) -> Option<RequestCriteria> {
        let Facts { roster, resources, .. } = facts;
        let find = |scope: Scope, text: &str, today: Option<Uuid>| {
            let ids = match today {
                Some(id) => vec![id],
                None => former.find(scope, text).into_iter().filter_map(|place| place.id()).collect(),
            };
            (!ids.is_empty()).then_some(ids)
        };
        let mut criteria = RequestCriteria {
            states: self.status.map(StatusFilter::states).unwrap_or_default(),
            kind: self.kind,
            number: self.number,
            stale_before: self.stale.then(|| now - STALE_AFTER),
            opened: self.age.map(|age| age.opened(now)).unwrap_or_default(),
            ..RequestCriteria::default()
        };
        criteria.requester = match self.requester.as_deref() {
            Some("me") => Some(caller.member),
            Some(text) => Some(roster.find_actor(text)?),
            None => None,
        };
        let (project, environment) = self.project_and_environment(resources);
        let projects = match project {
            Some(text) => Some(find(Scope::Project, text, resources.find_project(text).map(|one| one.id.0))?),
            None => None,
        };
        if let Some(text) = environment {
            let named = matching_environments(text, resources)
                .filter(|environment| projects.as_ref().is_none_or(|ids| ids.contains(&environment.project.0)));
            let mut ids: Vec<_> = named.map(|environment| environment.id.0).collect();
            let further = match text.parse::<EnvironmentId>() {
                Ok(id) => ids.is_empty().then_some(id.0),
                // The name also finds clusters that counted as it, and environments that had it.
                Err(_) => Some(environment_name_id(caller.organization, text)),
            };
            if let Some(id) = further {
                ids.push(id);
                criteria.resource_groups.extend(projects);
            }
            criteria.resource_groups.push(ids);
        } else {
            criteria.resource_groups.extend(projects);
        }
        if let Some(text) = &self.cluster {
            criteria.resource_groups.push(find(
                Scope::Cluster,
                text,
                resources.find_cluster(text).map(|one| one.id.0),
            )?);
        }
        if let Some(text) = &self.policy {
            criteria.policy = Some(match text.parse::<TemplateId>() {
                Ok(id) => id,
                Err(_) => facts.policies.find(text)?.id,
            });
        }
        if let Some(text) = self.text.as_ref().filter(|text| !text.trim().is_empty()) {
            criteria.text = Some(text_criteria(text, roster, resources)?);
        }
        Some(criteria)
    }
}

pub(crate) fn matching_environments<'a>(
    text: &'a str,
    resources: &'a Resources,
) -> impl Iterator<Item = &'a Environment> {
    let id = resources.find_environment_path(text).map(|environment| environment.id);
    resources.environments().filter(move |environment| {
        Some(environment.id) == id
            || resources.is_named(Place::Environment(environment.id), text)
            || resources.has_environment_name(&Target::for_environment(environment), text)
    })
}

/// The maximum length of search text, which is roughly what fits in a URL.
const MAX_SEARCH_CHARS: usize = 1_000;

/// Builds the criteria for a text search, including the matching actions and requesters. Returns `None` if the text
/// can't match anything.
fn text_criteria(text: &str, roster: &Roster, resources: &Resources) -> Option<TextQuery> {
    // Stored text never contains NUL, and PostgreSQL rejects it as a parameter.
    let part = text.trim();
    if part.contains('\0') || part.chars().count() > MAX_SEARCH_CHARS {
        return None;
    }
    let terms = SearchTerms::parse(part);
    let words = terms.words();
    let matching =
        |names: &str| Some(names::search_key(names)).filter(|key| words.iter().any(|word| key.contains(word)));
    let people = roster.members().map(|member| (member.id, member.name.as_str()));
    let accounts = roster.service_accounts().map(|account| (account.id, account.name.as_str()));
    let actions = resources.actions().with_archived().filter_map(|definition| {
        Some((definition.action, matching(&format!("{} {} {}", definition.action, definition.name, definition.verb))?))
    });
    let requesters = people.chain(accounts).filter_map(|(id, name)| Some((id, matching(name)?)));
    let projects = resources.projects().filter(|project| !project.aliases.is_empty()).filter_map(|project| {
        Some((
            project.id,
            matching(&Vec::from_iter(resources.names(governance::Place::Project(project.id))).join(" "))?,
        ))
    });
    let marked = words.iter().find_map(|word| word.strip_prefix('#')?.parse().ok());
    let number = marked.or(part.trim_start_matches('#').parse().ok());
    Some(TextQuery {
        actions: actions.collect(),
        requesters: requesters.collect(),
        projects: projects.collect(),
        number,
        terms,
    })
}
