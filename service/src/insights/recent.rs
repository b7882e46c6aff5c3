//! The home page's figures: the last 7 days, compared with the 7 before. The cost doesn't grow with the length of the
//! history.

use crate::store::break_glass;
use crate::store::database::cache::open_requests::with_open_requests;
use crate::store::organization::facts;
use crate::store::requests::insights as stored;
use crate::{Caller, Error, System};
use chrono::Days;
use governance::insights::{Histogram, Period, Span};
use governance::time::start_of_day;
use governance::{Permission, Timestamp};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeriodComparison<T> {
    pub now: T,
    pub before: T,
}

/// The headline figures of the last 7 days.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecentFigures {
    /// The last 7 days, in the organization's time zone.
    pub days: Span,
    /// The number of requests that were approved or rejected.
    pub decided: PeriodComparison<u64>,
    /// The median time to a decision, or `None` if no request was decided.
    pub median_seconds: PeriodComparison<Option<u64>>,
    /// The number of requests that skipped approval, counted in the period in which their break-glass session started.
    pub skipped: PeriodComparison<u64>,
    /// The time at which the oldest pending request was opened.
    pub oldest_pending: Option<Timestamp>,
}

/// Returns the figures of the last 7 days. Needs `audit.read`.
#[operation]
pub async fn recent_figures(system: &System, caller: &Caller) -> Result<RecentFigures, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::AuditRead).await?;
    let (organization, now) = (caller.organization, system.now());
    let zone = facts::settings(&tx, organization).await?.timezone;
    let days = Period::Week.until(now.with_timezone(&zone).date_naive());
    let before = Period::Week.until(days.from.checked_sub_days(Days::new(1)).unwrap_or(days.from));

    let waits =
        stored::parse_waits(&stored::load_daily_counts(&tx, organization, Span { from: before.from, ..days }).await?)?;
    let decisions = |span: Span| {
        let mut all = Histogram::default();
        for (_, waits) in waits.iter().filter(|(day, _)| span.contains(*day)) {
            all.merge(&waits.decision);
        }
        all
    };
    let decisions = PeriodComparison { now: decisions(days), before: decisions(before) };

    let sessions = stored::sessions_since(&tx, organization, start_of_day(before.from, zone)).await?;
    let skips = if sessions.is_empty() {
        Default::default()
    } else {
        break_glass::count_bypassed_requests(&tx, sessions.keys().copied()).await?
    };
    let start = start_of_day(days.from, zone);
    let skipped = |is_current_period: bool| -> u64 {
        let sessions = sessions.iter().filter(|(_, started)| (**started >= start) == is_current_period);
        sessions.filter_map(|(id, _)| skips.get(id)).sum()
    };

    let oldest_pending = with_open_requests(&tx, organization, |all| {
        all.iter().filter(|request| request.awaits_decision(now)).map(|request| request.opened_at).min()
    })
    .await?;
    Ok(RecentFigures {
        days,
        decided: PeriodComparison { now: decisions.now.count(), before: decisions.before.count() },
        median_seconds: PeriodComparison { now: decisions.now.percentile(50), before: decisions.before.percentile(50) },
        skipped: PeriodComparison { now: skipped(true), before: skipped(false) },
        oldest_pending,
    })
}
