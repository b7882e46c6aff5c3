//! Shows what a schedule would do before it's saved.

use crate::blocking::blocking;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::Permission;
use governance::authoring::policy_file::Planned;
use governance::ids::ScheduleId;
use governance::policy::{Change, ChangeSet};
use governance::wire::schedules::SaveScheduleBody;
use governance::wire::schedules::ScheduleView;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SchedulePreview {
    pub schedule: ScheduleView,
    /// The differences from the current version, and whether they make it weaker or stronger.
    pub change: Option<Planned>,
}

/// Validates a new schedule, or the next version of the one with `id`. Writes nothing. Needs `policies.manage`.
#[operation]
pub async fn preview(
    system: &System,
    caller: &Caller,
    id: Option<ScheduleId>,
    body: SaveScheduleBody,
) -> Result<SchedulePreview, Error> {
    let tx = system.store.read().await?;
    tx.authorize(caller, Permission::PoliciesManage).await?;
    let facts = facts::load(&tx, caller.organization).await?;
    drop(tx);
    let (new_id, now) = (system.new_id(), system.now());
    let work = move || {
        let next = body.check(id.unwrap_or(new_id), &facts)?;
        let schedule = ScheduleView::new(&next, &facts, now);
        let current = id.and_then(|id| facts.resources.schedule(id));
        let edited = current.filter(|current| {
            current.schedule != next.schedule
                || current.bindings != next.bindings
                || current.environments != next.environments
        });
        let change = edited.and_then(|_| ChangeSet::from(Change::SaveSchedule { next }).planned(&facts, now).pop());
        Ok(SchedulePreview { schedule, change })
    };
    blocking(work).await?
}
