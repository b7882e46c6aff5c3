//! Lists the requests that make up a figure in the insights.

use super::{last_day, part_id};
use crate::page::Seek;
use crate::store::insights::{self as stored, Place, Which};
use crate::store::{facts, replay};
use crate::{Caller, Error, System};
use chrono::NaiveDate;
use governance::Permission;
use governance::ids::{MemberId, ProjectId, TeamId, TemplateId};
use governance::insights::{Period, Span};
use governance::wire::insights::DecidedView;
use governance::wire::{Page, Ref};

/// The subset of requests that a figure covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Policy(TemplateId),
    /// Requests that members of the team reviewed.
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
pub enum NamedPart {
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
    pub part: Option<Part>,
    /// The minimum wait for a decision, in seconds.
    pub at_least: Option<u64>,
}

/// Returns decided or expired requests, most recent day first. Needs `audit.read`.
#[tracing::instrument(skip_all)]
pub async fn requests(
    system: &System,
    caller: &Caller,
    filter: &RequestFilter,
    seek: &Seek,
) -> Result<Page<DecidedView>, Error> {
    let after = seek.place::<Place>()?;
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let until = last_day(filter.until, &facts, system.now())?;
    let from = filter.from.map_or_else(|| Period::Month.until(until).from, |day| day.max(NaiveDate::default()));
    let span = Span { from, until };
    if span.from > span.until {
        return Err(Error::field("from", t!(insights.from_after_until)));
    }
    let which = Which {
        part: part_id(filter.part, caller.organization),
        span,
        at_least: filter.at_least.map(|seconds| i64::try_from(seconds).unwrap_or(i64::MAX)),
    };
    let mut found = stored::requests(&tx, caller.organization, &which, after, seek.limit() + 1).await?;
    let next = seek.cut(&mut found, |decided| decided.place.to_string());
    let mut told = replay::told(&tx, found.iter().map(|decided| decided.place.request)).await?;
    let seconds = |seconds: i64| u64::try_from(seconds).unwrap_or_default();
    let view = |decided: stored::Decided| {
        let request = told.remove(&decided.place.request)?;
        Some(DecidedView {
            id: decided.place.request,
            number: request.number,
            action: request.action,
            verb: request.verb,
            target: request.target_name,
            requester: Ref::new(request.requester.0, facts.roster.member_name(request.requester)),
            created_at: request.opened_at,
            decided_on: decided.place.day,
            review_seconds: decided.review_seconds.map(seconds),
            decision_seconds: seconds(decided.decision_seconds),
        })
    };
    Ok(Page { items: found.into_iter().filter_map(view).collect(), next })
}

/// Resolves a segment's IDs to the names that the figures show, including those of deleted items. Needs `audit.read`.
#[tracing::instrument(skip_all)]
pub async fn named_part(system: &System, caller: &Caller, part: Part) -> Result<NamedPart, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let roster = &facts.roster;
    Ok(match part {
        Part::Policy(id) => {
            let names = stored::policy_names(&tx, caller.organization, [id]).await?;
            NamedPart::Policy(names.get(&id).map_or(t!(insights.former_policy), String::as_str).to_owned())
        }
        Part::Team(id) => NamedPart::Team(roster.team_name(id).to_owned()),
        Part::Project(id) => {
            let names = stored::project_names(&tx, caller.organization, [id]).await?;
            NamedPart::Project(names.get(&id).map_or(t!(insights.former_project), String::as_str).to_owned())
        }
        Part::QuickApprover(id) => NamedPart::QuickApprover(roster.member_name(id).to_owned()),
        Part::Pair { requester, approver } => NamedPart::Pair {
            requester: roster.member_name(requester).to_owned(),
            approver: roster.member_name(approver).to_owned(),
        },
        Part::Expired => NamedPart::Expired,
    })
}
