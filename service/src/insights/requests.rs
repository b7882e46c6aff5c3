//! Lists the requests that make up a figure in the insights.

use super::{last_day, segment_id};
use crate::page::PageRequest;
use crate::store::organization::facts;
use crate::store::policies::replay;
use crate::store::requests::insights::{self as stored, MetricCursor, MetricRequestFilter};
use crate::{Caller, Error, System};
use chrono::NaiveDate;
use governance::Permission;
use governance::ids::{MemberId, ProjectId, TeamId, TemplateId};
use governance::reporting::insights::{Period, Span};
use governance::wire::insights::DecidedView;
use governance::wire::{Page, Ref};

/// The subset of requests that a figure covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestSegment {
    Policy(TemplateId),
    /// Requests for which the team was asked.
    Team(TeamId),
    Project(ProjectId),
    /// Requests that this member approved within seconds.
    QuickApprover(MemberId),
    /// Approved requests of `requester` that `approver` approved.
    Pair {
        requester: MemberId,
        approver: MemberId,
    },
    /// Requests that expired before a decision. No other segment includes them.
    Expired,
}

/// A [`RequestSegment`] with names instead of IDs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NamedSegment {
    Policy(String),
    Team(String),
    Project(String),
    QuickApprover(String),
    Pair { requester: String, approver: String },
    Expired,
}

/// A filter for the requests behind a figure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RequestFilter {
    /// The first day. Defaults to the start of the month-long period that ends on `until`.
    pub from: Option<NaiveDate>,
    /// The last day. Defaults to today.
    pub until: Option<NaiveDate>,
    /// The segment to list. Defaults to all decided requests.
    pub part: Option<RequestSegment>,
    /// The minimum wait for a decision, in seconds.
    pub at_least: Option<u64>,
}

/// Returns decided or expired requests, most recent day first. Needs `audit.read`.
#[operation]
pub async fn requests(
    system: &System,
    caller: &Caller,
    filter: &RequestFilter,
    seek: &PageRequest,
) -> Result<Page<DecidedView>, Error> {
    let after = seek.parse_cursor::<MetricCursor>()?;
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let until = last_day(filter.until, &facts, system.now())?;
    let from = filter.from.map_or_else(|| Period::Month.until(until).from, |day| day.max(NaiveDate::default()));
    let span = Span { from, until };
    if span.from > span.until {
        return Err(Error::field("from", t!(insights.from_after_until)));
    }
    let query = MetricRequestFilter {
        metric_id: segment_id(filter.part, caller.organization),
        span,
        min_decision_seconds: filter.at_least.map(|seconds| i64::try_from(seconds).unwrap_or(i64::MAX)),
    };
    let mut found = stored::list_requests(&tx, caller.organization, &query, after, seek.limit() + 1).await?;
    let next = seek.truncate_to_page(&mut found, |decided| decided.cursor.to_string());
    let mut summaries = replay::load_summaries(&tx, found.iter().map(|decided| decided.cursor.request)).await?;
    let seconds = |seconds: i64| u64::try_from(seconds).unwrap_or_default();
    let view = |decided: stored::DecidedRequestRow| {
        let request = summaries.remove(&decided.cursor.request)?;
        Some(DecidedView {
            id: decided.cursor.request,
            number: request.number,
            action: request.action,
            verb: request.verb,
            target: request.target_name,
            requester: Ref::new(request.requester.0, facts.roster.member_name(request.requester)),
            created_at: request.opened_at,
            decided_on: decided.cursor.day,
            review_seconds: decided.review_seconds.map(seconds),
            decision_seconds: seconds(decided.decision_seconds),
        })
    };
    Ok(Page { items: found.into_iter().filter_map(view).collect(), next })
}

/// Resolves a segment's IDs to the names that the figures show, including those of deleted items. Needs `audit.read`.
#[operation]
pub async fn resolve_segment_names(
    system: &System,
    caller: &Caller,
    segment: RequestSegment,
) -> Result<NamedSegment, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let roster = &facts.roster;
    Ok(match segment {
        RequestSegment::Policy(id) => {
            let names = stored::policy_names(&tx, caller.organization, [id]).await?;
            NamedSegment::Policy(names.get(&id).map_or(t!(insights.former_policy), String::as_str).to_owned())
        }
        RequestSegment::Team(id) => NamedSegment::Team(roster.team_name(id).to_owned()),
        RequestSegment::Project(id) => {
            let names = stored::project_names(&tx, caller.organization, [id]).await?;
            NamedSegment::Project(names.get(&id).map_or(t!(insights.former_project), String::as_str).to_owned())
        }
        RequestSegment::QuickApprover(id) => NamedSegment::QuickApprover(roster.member_name(id).to_owned()),
        RequestSegment::Pair { requester, approver } => NamedSegment::Pair {
            requester: roster.member_name(requester).to_owned(),
            approver: roster.member_name(approver).to_owned(),
        },
        RequestSegment::Expired => NamedSegment::Expired,
    })
}
