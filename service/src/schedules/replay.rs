//! Shows how a schedule would have affected past requests.

use crate::store::organization::facts;
use crate::store::policies::replay;
use crate::{Caller, Error, System};
use chrono::TimeDelta;
use governance::Permission;
use governance::wire::schedules::SaveScheduleBody;
use governance::wire::schedules::ScheduleReplay;

const DAYS: u32 = 30;

/// Counts the requests of the last 30 days that the schedule would have refused, if all its bindings had enforced it.
/// Writes nothing. Needs `policies.manage`.
#[operation]
pub async fn replay(system: &System, caller: &Caller, body: &SaveScheduleBody) -> Result<ScheduleReplay, Error> {
    let (tx, now) = (system.store.read().await?, system.now());
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    let (bound, since) = (body.check(system.new_id(), &facts)?, now - TimeDelta::days(DAYS.into()));
    let closed = bound.schedule.closed_periods(since..now + TimeDelta::seconds(1));
    let period = replay::ReplayPeriod::find(&tx, caller.organization, since).await?;
    let mut reader = replay::ReplayReader::new(period, None);
    let mut result = ScheduleReplay { days: DAYS, covered: 0, refused: 0 };
    loop {
        let batch = reader.next_batch(&tx).await?;
        if batch.is_empty() {
            return Ok(result);
        }
        for row in batch.iter().filter(|row| bound.covers(row.request.action, row.request.target, &facts.resources)) {
            let was_closed = closed.iter().any(|period| period.contains(&row.request.opened_at));
            result.covered += 1;
            result.refused += u64::from(was_closed && !row.is_bypassed);
        }
    }
}
