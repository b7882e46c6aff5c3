//! Schedules, their calendar, and the import of calendar files. A change of a schedule is a change of policy.

mod archive;
mod calendar;
mod ics;
mod import;
mod preview;
mod replay;
mod save;
mod versions;

pub use archive::archive;
pub use calendar::calendar;
pub use import::import;
pub use preview::{SchedulePreview, preview};
pub use replay::replay;
pub use save::save;
pub use versions::versions;

use crate::blocking::blocking;
use crate::store::Tx;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Facts;
use governance::ids::ScheduleId;
use governance::wire::directory::TokenScope;
use governance::wire::schedules::ScheduleView;

/// Returns the schedules that aren't archived, sorted by name. Every member can see them.
#[operation]
pub async fn list(system: &System, caller: &Caller) -> Result<Vec<ScheduleView>, Error> {
    let (facts, now) = (load_facts(&system.store.read().await?, caller).await?, system.now());
    blocking(move || facts.resources.schedules().iter().map(|bound| ScheduleView::new(bound, &facts, now)).collect())
        .await
}

#[operation]
pub async fn show(system: &System, caller: &Caller, id: ScheduleId) -> Result<ScheduleView, Error> {
    let facts = load_facts(&system.store.read().await?, caller).await?;
    Ok(ScheduleView::new(facts.resources.schedule(id).ok_or(NOT_FOUND)?, &facts, system.now()))
}

const NOT_FOUND: Error = Error::NotFound(t!(schedules.noun));

/// Loads the facts for a caller who can read schedules.
async fn load_facts(tx: &Tx, caller: &Caller) -> Result<Facts, Error> {
    // A token that can change schedules can also read them.
    caller.require_scope(TokenScope::RequestsRead).or_else(|_| caller.require_scope(TokenScope::PoliciesManage))?;
    tx.permissions(caller).await?;
    facts::load(tx, caller.organization).await
}
