//! The filter for break-glass sessions, as written in URLs and API calls, and its resolution to search criteria.

use crate::Caller;
use crate::audit::filter::{resolve_optional, resolve_target, searchable_text};
use crate::store::break_glass::{SessionCriteria, SessionStateFilter};
use governance::break_glass::Session;
use governance::organization::resources::{Resources, Target};
use governance::support::names;
use governance::wire::break_glass::SkippedView;
use governance::{Facts, Place, Timestamp};
use std::collections::BTreeSet;
use std::str::FromStr;

/// Selects sessions by their state and review status.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SessionFilter {
    Active,
    /// Ended or revoked.
    Over,
    /// Ended and awaiting review. Listed oldest first.
    Owing,
    /// Not reviewed by the due date. Listed oldest first.
    Overdue,
    /// Ended and reviewed.
    Reviewed,
    /// Reviewed, and found to be justified.
    Justified,
    /// Reviewed, and found not to be justified.
    Unjustified,
    #[default]
    All,
}

impl SessionFilter {
    /// All variants except [`Self::All`], which has no key.
    pub const NAMED: [Self; 7] =
        [Self::Active, Self::Over, Self::Owing, Self::Overdue, Self::Reviewed, Self::Justified, Self::Unjustified];

    /// Returns the identifier used in URLs, or an empty string for [`Self::All`].
    pub const fn key(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::Over => "over",
            Self::Owing => "owing",
            Self::Overdue => "overdue",
            Self::Reviewed => "reviewed",
            Self::Justified => "justified",
            Self::Unjustified => "unjustified",
            Self::All => "",
        }
    }

    pub(super) fn to_store_filter(self, facts: &Facts, now: Timestamp) -> SessionStateFilter {
        let at = facts.sessions.effective_now(now);
        match self {
            Self::Active => SessionStateFilter::Active(at),
            Self::Over => SessionStateFilter::Ended(at),
            Self::Owing => SessionStateFilter::AwaitingReview(at),
            Self::Overdue => SessionStateFilter::Overdue { at, review_period: facts.settings.break_glass.review_due },
            Self::Reviewed => SessionStateFilter::Reviewed,
            Self::Justified => SessionStateFilter::WithVerdict { justified: true },
            Self::Unjustified => SessionStateFilter::WithVerdict { justified: false },
            Self::All => SessionStateFilter::All,
        }
    }
}

impl FromStr for SessionFilter {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        Self::NAMED.into_iter().find(|sessions| sessions.key() == text).ok_or(())
    }
}

/// Criteria for searching sessions. Absent fields match everything, and an unknown name matches nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BreakGlassFilter {
    pub sessions: SessionFilter,
    /// A member by id, email address or name, or `me`.
    pub holder: Option<String>,
    /// A project by slug or id. Matches sessions that covered anything in it.
    pub project: Option<String>,
    /// An environment by `project/name`, by name within `project`, or by id.
    pub environment: Option<String>,
    /// A cluster by slug or id, including the environments that it currently hosts.
    pub cluster: Option<String>,
    /// Earliest start time, inclusive.
    pub from: Option<Timestamp>,
    /// Latest start time, exclusive.
    pub until: Option<Timestamp>,
    /// Text to find in the reason, the holder's name, the scope, or the skipped policies and freezes.
    pub text: Option<String>,
}

impl BreakGlassFilter {
    /// Resolves the filter using current names. Returns `None` if it names something that doesn't exist.
    pub(super) fn resolve(&self, caller: &Caller, facts: &Facts, now: Timestamp) -> Option<SessionSearch> {
        let member = |text: &str| match text {
            "me" => Some(caller.member),
            text => facts.roster.find_member(text).map(|member| member.id),
        };
        let criteria = SessionCriteria {
            state: self.sessions.to_store_filter(facts, now),
            holder: resolve_optional(self.holder.as_deref(), member)?,
            from: self.from,
            until: self.until,
        };
        let target = resolve_target([&self.project, &self.environment, &self.cluster], &facts.resources)?;
        // An environment already implies its project.
        let project = target.project.filter(|_| target.environment.is_none()).map(Place::Project);
        let places = [project, target.environment.map(Place::Environment), target.cluster.map(Place::Cluster)];
        Some(SessionSearch {
            criteria,
            scopes: places.into_iter().flatten().map(|place| overlapping_places(place, &facts.resources)).collect(),
            text: resolve_optional(self.text.as_deref(), searchable_text)?.map(|text| names::search_key(&text)),
        })
    }
}

/// A session filter whose names are resolved to ids.
#[derive(Clone, Debug, Default)]
pub(super) struct SessionSearch {
    /// The criteria that the database can evaluate.
    pub criteria: SessionCriteria,
    /// One set of resources per filter. A session matches if its scope contains a resource from every set.
    scopes: Vec<BTreeSet<Place>>,
    /// The search text, normalized the same way as names.
    pub text: Option<String>,
}

impl SessionSearch {
    /// Returns whether sessions must be checked one by one, because the database can't filter by scope or text.
    pub fn needs_scan(&self) -> bool {
        !self.scopes.is_empty() || self.text.is_some()
    }

    /// Returns whether a session from the database also matches the scope and text criteria.
    pub fn matches(&self, session: &Session, skipped: Option<&SkippedView>, facts: &Facts) -> bool {
        let scope = &session.grant.scope;
        let covers = self.scopes.iter().all(|places| !places.is_disjoint(scope));
        covers && self.text.as_deref().is_none_or(|text| contains_text(text, session, skipped, facts))
    }
}

/// Returns the resources that overlap `place`. A session covers part of `place` if its scope contains one of them.
fn overlapping_places(place: Place, resources: &Resources) -> BTreeSet<Place> {
    let within =
        resources.environments().map(Target::for_environment).filter(|target| place.contains_target(target, resources));
    let targets = std::iter::once(place.target(resources)).chain(within);
    targets.flat_map(|target| Place::for_target(&target, resources)).collect()
}

fn contains_text(text: &str, session: &Session, skipped: Option<&SkippedView>, facts: &Facts) -> bool {
    let holds = |whole: &str| names::search_key(whole).contains(text);
    holds(facts.roster.member_name(session.holder))
        || holds(&session.reason)
        || holds(&session.grant.describe_scope(&facts.resources))
        || skipped.is_some_and(|skipped| {
            skipped.policies.iter().any(|policy| holds(&policy.name))
                || skipped.freezes.iter().any(|freeze| holds(freeze))
        })
}
