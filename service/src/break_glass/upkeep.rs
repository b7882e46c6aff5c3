//! Periodic break-glass maintenance, run as part of [`crate::requests::upkeep`]. Records expired sessions, sends review
//! reminders and reports overdue follow-ups. The gate doesn't depend on it, because the gate compares times itself.

use crate::store::break_glass;
use crate::store::organization::facts;
use crate::{Error, System};
use chrono::TimeDelta;
use governance::break_glass::{OwedReview, ReviewUrgency};
use governance::event::EventDetail;
use governance::ids::{BreakGlassSessionId, FollowUpId, OrganizationId};

/// Limit per round on expired sessions, on review reminders per organization, and on overdue follow-ups.
const UPKEEP_BATCH_SIZE: u64 = 100;

/// The UTC offset of the time zone in which each day begins first.
pub(crate) const MAX_UTC_OFFSET: TimeDelta = TimeDelta::hours(14);

/// Runs one maintenance round. A failure for one session is logged and doesn't affect the others.
#[operation]
pub async fn run(system: &System) -> Result<(), Error> {
    let tx = system.store.read().await?;
    let now = system.now();
    let due = break_glass::due_to_end(&tx, now, UPKEEP_BATCH_SIZE).await?;
    let mut unreviewed = Vec::new();
    for organization in break_glass::organizations_with_pending_reviews(&tx).await? {
        let ids = break_glass::due_for_review_notice(&tx, organization, now, UPKEEP_BATCH_SIZE).await?;
        unreviewed.extend(ids.into_iter().map(|id| (organization, id)));
    }
    // Use yesterday's date in the time zone that is furthest ahead. Each organization's own zone is checked later.
    let latest_past_day = (now + MAX_UTC_OFFSET).date_naive().pred_opt().unwrap_or_default();
    let late = break_glass::follow_ups_due_by(&tx, latest_past_day, UPKEEP_BATCH_SIZE).await?;
    drop(tx);
    for (organization, id) in due {
        log_failure("break-glass session", &id, record_expiry(system, organization, id).await);
    }
    for (organization, id) in unreviewed {
        log_failure("break-glass session", &id, send_review_reminder(system, organization, id).await);
    }
    for (organization, id) in late {
        log_failure("follow-up", &id, report_overdue_follow_up(system, organization, id).await);
    }
    Ok(())
}

async fn record_expiry(system: &System, organization: OrganizationId, id: BreakGlassSessionId) -> Result<(), Error> {
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let session = break_glass::read(&tx, organization, id).await?.session;
    let at = facts.sessions.effective_now(system.now());
    break_glass::end_if_due(&tx, organization, &session, &facts, at).await?;
    tx.commit().await
}

async fn send_review_reminder(
    system: &System,
    organization: OrganizationId,
    id: BreakGlassSessionId,
) -> Result<(), Error> {
    let now = system.now();
    let (stored, limits) = {
        let tx = system.store.read().await?;
        (break_glass::read(&tx, organization, id).await?, facts::settings(&tx, organization).await?.break_glass)
    };
    let Some(owed) = OwedReview::for_session(&stored.session, &limits, now) else { return Ok(()) };
    let due = owed.due;
    let (detail, overdue) = match owed.urgency(now) {
        ReviewUrgency::Overdue => (EventDetail::BreakGlassReviewOverdue { due }, true),
        ReviewUrgency::DueSoon if stored.reminded_at.is_none() => (EventDetail::BreakGlassReviewDue { due }, false),
        ReviewUrgency::DueSoon | ReviewUrgency::Owed => return Ok(()),
    };
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let current = break_glass::read(&tx, organization, id).await?;
    // Another process or the reviewer might have changed the session in the meantime.
    if current != stored {
        return Ok(());
    }
    let step = current.session.remind(detail, &facts.roster, facts.sessions.effective_now(now));
    break_glass::record_review_notice(&tx, organization, &step, overdue, now).await?;
    tx.commit().await
}

async fn report_overdue_follow_up(system: &System, organization: OrganizationId, id: FollowUpId) -> Result<(), Error> {
    let now = system.now();
    let tx = system.store.write().await?;
    let facts = facts::load_for_change(&tx, organization).await?;
    let Some((stored, follow_up)) = break_glass::find_follow_up(&tx, organization, id).await? else { return Ok(()) };
    let at = facts.sessions.effective_now(now);
    let today = now.with_timezone(&facts.settings.timezone).date_naive();
    let Some(step) = stored.session.follow_up_overdue(&follow_up, &facts.roster, today, at) else { return Ok(()) };
    if break_glass::mark_follow_up_overdue(&tx, organization, &step, id, now).await? {
        tx.commit().await?;
    }
    Ok(())
}

fn log_failure(item_kind: &str, id: &(dyn std::fmt::Display + Sync), result: Result<(), Error>) {
    if let Err(error) = result {
        let error = &error as &dyn std::error::Error;
        tracing::error!(%id, error, "failed to run maintenance for a {item_kind}");
    }
}
