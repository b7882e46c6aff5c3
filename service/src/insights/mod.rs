//! Insights: how long requests wait for approvers, how many are pending, and notable approval patterns. Needs
//! `audit.read`.

mod csv_export;
mod gauges;
mod requests;
pub mod upkeep;

pub use csv_export::{InsightsCsv, export_csv};
pub use gauges::{Gauges, gauges};
pub use requests::{NamedSegment, RequestFilter, RequestSegment, requests, resolve_segment_names};

use crate::store::Tx;
use crate::store::database::cache::open_requests::with_open_requests;
use crate::store::organization::{facts, organizations};
use crate::store::requests::insights::{self as stored, counting};
use crate::{Caller, Error, System};
use chrono::{Days, NaiveDate, TimeDelta};
use governance::ids::{MemberId, OrganizationId};
use governance::reporting::insights::{
    Age, Counts, Histogram, MutualApprovers, Period, QuickApprover, Span, WaitOutcome, Waits,
};
use governance::support::names::sort_key;
use governance::timing::time::start_of_day;
use governance::wire::Ref;
use governance::wire::insights::{
    AgeView, BreakGlassFigures, EndedView, GroupView, InsightsView, LengthView, PairView, QuickView, SideView,
    StepView, WaitsView,
};
use governance::{Facts, Permission, Roster, Timestamp};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The maximum number of rows in each breakdown by policy, team or project.
const MAX_GROUPS: usize = 50;

/// The maximum number of quick approvers, and of mutually approving pairs, that are listed.
const MAX_PATTERNS: usize = 20;

/// Up to this many uncounted events don't mark the figures as incomplete, because the worker is about to count them.
const MAX_UNCOUNTED_EVENTS: i64 = 1_000;

/// Returns the figures for the period that ends on `until`, a day in the organization's time zone. `until` defaults to
/// today and can't be in the future. Needs `audit.read`.
#[operation]
pub async fn show(
    system: &System,
    caller: &Caller,
    period: Period,
    until: Option<NaiveDate>,
) -> Result<InsightsView, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    load_figures(&tx, caller.organization, period, until, system.now()).await
}

async fn load_figures(
    tx: &Tx,
    organization: OrganizationId,
    period: Period,
    until: Option<NaiveDate>,
    now: Timestamp,
) -> Result<InsightsView, Error> {
    let facts = facts::load(tx, organization).await?;
    let last = last_day(until, &facts, now)?;
    let span = period.until(last);
    let days = stored::load_daily_counts(tx, organization, span).await?;
    let newest = organizations::event_sequence(tx, organization).await?;
    let counting = newest - counting::counted_through(tx, organization).await? > MAX_UNCOUNTED_EVENTS;
    let (total, steps) = crate::blocking::blocking(move || aggregate_days(&days, period, last)).await??;
    let roster = &facts.roster;
    Ok(InsightsView {
        period,
        from: span.from,
        until: span.until,
        counting,
        ended: EndedView {
            approved: total.ended(WaitOutcome::Approved),
            rejected: total.ended(WaitOutcome::Rejected),
            cancelled: total.ended(WaitOutcome::Cancelled),
            expired: total.ended(WaitOutcome::Expired),
        },
        waits: waits_view(&total.all),
        steps,
        policies: policy_groups(tx, organization, &total).await?,
        teams: top_groups(&total.teams, |id| Ref::new(id.0, roster.team_name(*id))),
        projects: project_groups(tx, organization, &total).await?,
        pending: count_pending_by_age(tx, organization, now).await?,
        quick: total
            .quick_approvers()
            .into_iter()
            .take(MAX_PATTERNS)
            .map(|quick| quick_approver_view(quick, roster))
            .collect(),
        pairs: total
            .mutual_approvers()
            .into_iter()
            .take(MAX_PATTERNS)
            .map(|pair| approver_pair_view(pair, roster))
            .collect(),
        break_glass: break_glass_figures(tx, organization, span, &facts, now).await?,
        unused_policies: unused_policies(tx, organization, &facts).await?,
    })
}

/// Returns the period's last day. Days before 1970 are clamped, because the databases don't support them reliably.
fn last_day(until: Option<NaiveDate>, facts: &Facts, now: Timestamp) -> Result<NaiveDate, Error> {
    let today = now.with_timezone(&facts.settings.timezone).date_naive();
    match until {
        Some(day) if day > today => Err(Error::field("until", t!(insights.until_in_future))),
        Some(day) => Ok(day.max(NaiveDate::default())),
        None => Ok(today),
    }
}

/// Returns the total counts of all days, and the wait times for each step (day or week) of the period.
fn aggregate_days(
    days: &[(NaiveDate, String)],
    period: Period,
    last: NaiveDate,
) -> Result<(Counts, Vec<StepView>), Error> {
    let days = stored::parse_counts(days)?;
    let mut total = Counts::default();
    for (_, counts) in &days {
        total.merge(counts);
    }
    let step = |span: Span| {
        let mut all = Waits::default();
        for (_, counts) in days.iter().filter(|(day, _)| span.contains(*day)) {
            all.merge(&counts.all);
        }
        StepView { from: span.from, until: span.until, waits: waits_view(&all) }
    };
    Ok((total, period.steps_until(last).into_iter().map(step).collect()))
}

fn waits_view(waits: &Waits) -> WaitsView {
    WaitsView {
        decided: waits.decision.count(),
        first_review: percentiles(&waits.review),
        decision: percentiles(&waits.decision),
    }
}

fn percentiles(histogram: &Histogram) -> Option<LengthView> {
    let (median_seconds, p90_seconds) = histogram.percentile(50).zip(histogram.percentile(90))?;
    Some(LengthView { median_seconds, p90_seconds })
}

/// Returns the groups with the most decided requests.
fn top_groups<K>(parts: &BTreeMap<K, Waits>, name: impl Fn(&K) -> Ref) -> Vec<GroupView> {
    let mut parts: Vec<(&K, &Waits)> = parts.iter().collect();
    parts.sort_by_key(|(_, waits)| std::cmp::Reverse(waits.decision.count()));
    parts.into_iter().take(MAX_GROUPS).map(|(key, all)| GroupView { of: name(key), waits: waits_view(all) }).collect()
}

async fn policy_groups(tx: &Tx, organization: OrganizationId, total: &Counts) -> Result<Vec<GroupView>, Error> {
    let names = stored::policy_names(tx, organization, total.policies.keys().copied()).await?;
    Ok(top_groups(&total.policies, |id| {
        Ref::new(id.0, names.get(id).map_or(t!(insights.former_policy), String::as_str))
    }))
}

async fn project_groups(tx: &Tx, organization: OrganizationId, total: &Counts) -> Result<Vec<GroupView>, Error> {
    let names = stored::project_names(tx, organization, total.projects.keys().copied()).await?;
    Ok(top_groups(&total.projects, |id| {
        Ref::new(id.0, names.get(id).map_or(t!(insights.former_project), String::as_str))
    }))
}

/// Counts the pending requests in each age range.
async fn count_pending_by_age(tx: &Tx, organization: OrganizationId, now: Timestamp) -> Result<Vec<AgeView>, Error> {
    let ranges = Age::ALL.map(|age| age.opened(now));
    let mut counts = [0; Age::ALL.len()];
    with_open_requests(tx, organization, |all| {
        for request in all.iter().filter(|request| request.awaits_decision(now)) {
            let age = ranges.iter().position(|range| range.contains(request.opened_at)).unwrap_or_default();
            counts[age] += 1;
        }
    })
    .await?;
    let view =
        |(age, count): (Age, u64)| AgeView { from_seconds: age.min_seconds(), until_seconds: age.max_seconds(), count };
    Ok(Age::ALL.into_iter().zip(counts).map(view).collect())
}

fn quick_approver_view(quick: QuickApprover, roster: &Roster) -> QuickView {
    QuickView { member: member_ref(quick.member, roster), quick: quick.quick, approvals: quick.approvals }
}

fn approver_pair_view(pair: MutualApprovers, roster: &Roster) -> PairView {
    let side = |(id, requests, by_the_other)| SideView { member: member_ref(id, roster), requests, by_the_other };
    PairView { sides: pair.sides.into_iter().map(side).collect() }
}

fn member_ref(id: MemberId, roster: &Roster) -> Ref {
    Ref::new(id.0, roster.member_name(id))
}

async fn break_glass_figures(
    tx: &Tx,
    organization: OrganizationId,
    span: Span,
    facts: &Facts,
    now: Timestamp,
) -> Result<BreakGlassFigures, Error> {
    let zone = facts.settings.timezone;
    let end = span.until.checked_add_days(Days::new(1)).unwrap_or(span.until);
    let sessions =
        stored::session_periods(tx, organization, start_of_day(span.from, zone), start_of_day(end, zone)).await?;
    let active = |(started, ended): &(Timestamp, Timestamp)| ((*ended).min(now) - *started).max(TimeDelta::zero());
    let seconds = sessions.iter().map(active).map(|length| u64::try_from(length.num_seconds()).unwrap_or_default());
    Ok(BreakGlassFigures {
        sessions: sessions.len() as u64,
        active_seconds: seconds.clone().sum(),
        longest_seconds: seconds.max().unwrap_or_default(),
        overdue_reviews: stored::count_overdue_reviews(tx, organization, now).await?,
    })
}

/// Returns the bound policies that have never applied to a request.
async fn unused_policies(tx: &Tx, organization: OrganizationId, facts: &Facts) -> Result<Vec<Ref>, Error> {
    let never = stored::never_applied_policies(tx, organization).await?;
    let bound = never.into_iter().filter(|id| facts.policies.bindings_of(*id).next().is_some());
    let named =
        |id: governance::ids::TemplateId| Some(Ref::new(id.0, facts.policies.policy(id)?.template.name.clone()));
    let mut unused: Vec<Ref> = bound.filter_map(named).collect();
    unused.sort_by_cached_key(|policy| sort_key(&policy.name));
    Ok(unused)
}

/// Returns the ID under which a segment's requests are stored. `None` means the whole organization.
fn segment_id(segment: Option<RequestSegment>, organization: OrganizationId) -> Uuid {
    match segment {
        None => organization.0,
        Some(RequestSegment::Policy(id)) => id.0,
        Some(RequestSegment::Team(id)) => id.0,
        Some(RequestSegment::Project(id)) => id.0,
        Some(RequestSegment::QuickApprover(id)) => id.0,
        Some(RequestSegment::Pair { requester, approver }) => stored::pair_metric_id(requester, approver),
        Some(RequestSegment::Expired) => stored::expired_metric_id(),
    }
}
