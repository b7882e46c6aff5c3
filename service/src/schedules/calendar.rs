//! The coming freezes and planned requests of an environment.

use super::load_facts;
use crate::blocking::blocking;
use crate::store::requests::waits;
use crate::{Caller, Error, System};
use chrono::{Datelike, Days, NaiveDate};
use governance::timing::time::start_of_day;
use governance::wire::directory::TokenScope;
use governance::wire::requests::TargetBody;
use governance::wire::schedules::CalendarView;

const MAX_WEEKS: u32 = 53;

/// Returns the calendar of the environment that `target` names, for `weeks` from the start of the day `from`. Days are
/// local to the organization, and the default is today. Every member can see it.
#[operation]
pub async fn calendar(
    system: &System,
    caller: &Caller,
    target: &TargetBody,
    from: Option<NaiveDate>,
    weeks: u32,
) -> Result<CalendarView, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let (tx, now) = (system.store.read().await?, system.now());
    let facts = load_facts(&tx, caller).await?;
    let zone = facts.settings.timezone;
    let from = from.unwrap_or_else(|| now.with_timezone(&zone).date_naive());
    if !(1970..=2999).contains(&from.year()) {
        return Err(Error::field("from", t!(schedules.from_out_of_range)));
    }
    if !(1..=MAX_WEEKS).contains(&weeks) {
        return Err(Error::field("weeks", t!(schedules.weeks_out_of_range, most = MAX_WEEKS)));
    }
    let environment = target.resolve(&facts.resources)?.environment.and_then(|id| facts.resources.environment(id));
    let environment =
        environment.ok_or_else(|| Error::field("environment", t!(schedules.environment_required)))?.clone();
    let open = waits::planned_in(&tx, caller.reader(), environment.id, now).await?;
    drop(tx);
    let range = start_of_day(from, zone)..start_of_day(from + Days::new(7 * u64::from(weeks)), zone);
    blocking(move || CalendarView::new(&environment, range, &open, &facts)).await
}
