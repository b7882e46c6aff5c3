//! The filter for break-glass sessions, as written in URLs and API calls, and its resolution to search criteria.

use crate::Caller;
use crate::audit::filter::{resolve_optional, searchable_text};
use crate::audit::targets::TargetLookup;
use crate::store::break_glass::{SessionCriteria, SessionStateFilter};
use governance::break_glass::Session;
use governance::reporting::target_history::TargetHistory;
use governance::support::search_terms::SearchTerms;
use governance::wire::break_glass::SkippedView;
use governance::{Facts, Place, Timestamp};
use std::collections::BTreeSet;
use std::str::FromStr;
use std::sync::Arc;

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
        Self::NAMED.into_iter().find(|sessions| sessions.key().eq_ignore_ascii_case(text)).ok_or(())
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
    /// An environment by `project/name`, by name, or by id.
    pub environment: Option<String>,
    /// A cluster by slug or id, including the environments that it hosted during the session.
    pub cluster: Option<String>,
    /// Earliest start time, inclusive.
    pub from: Option<Timestamp>,
    /// Latest start time, exclusive.
    pub until: Option<Timestamp>,
    /// Words to find in the reason, the holder's name, the scope, or the skipped policies and freezes.
    pub text: Option<String>,
}

impl BreakGlassFilter {
    /// Returns `None` if the filter names something that never existed.
    pub(super) fn resolve(
        &self,
        caller: &Caller,
        facts: &Facts,
        history: Arc<TargetHistory>,
        now: Timestamp,
    ) -> Option<SessionSearch> {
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
        let lookup = TargetLookup { history: &history, resources: &facts.resources };
        Some(SessionSearch {
            criteria,
            scopes: lookup.resolve([&self.project, &self.environment, &self.cluster])?,
            text: resolve_optional(self.text.as_deref(), searchable_text)?.as_deref().map(SearchTerms::parse),
            history,
        })
    }
}

/// A session filter whose names are resolved to ids.
#[derive(Clone, Debug, Default)]
pub(super) struct SessionSearch {
    /// The criteria that the database can evaluate.
    pub criteria: SessionCriteria,
    /// One set of resources per filter. A session matches if it covered a resource from every set.
    scopes: Vec<BTreeSet<Place>>,
    history: Arc<TargetHistory>,
    pub text: Option<SearchTerms>,
}

impl SessionSearch {
    /// Returns whether sessions must be checked one by one, because the database can't filter by scope or text.
    pub fn needs_scan(&self) -> bool {
        !self.scopes.is_empty() || self.text.is_some()
    }

    /// Returns whether a session from the database also matches the scope and text criteria.
    pub fn matches(&self, session: &Session, skipped: Option<&SkippedView>, facts: &Facts) -> bool {
        let covers = self.scopes.iter().all(|places| self.history.covers(session.id, places));
        covers && self.text.as_ref().is_none_or(|text| contains_text(text, session, skipped, facts))
    }
}

fn contains_text(terms: &SearchTerms, session: &Session, skipped: Option<&SkippedView>, facts: &Facts) -> bool {
    let scope = session.grant.describe_scope(&facts.resources);
    let mut texts = vec![facts.roster.member_name(session.holder), &session.reason, &scope];
    if let Some(skipped) = skipped {
        texts.extend(skipped.policies.iter().map(|policy| &policy.name).chain(&skipped.freezes).map(String::as_str));
    }
    terms.matches_across(&texts)
}
