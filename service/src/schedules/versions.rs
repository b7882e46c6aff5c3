//! Lists the versions of a schedule.

use super::{NOT_FOUND, load_facts};
use crate::page::PageRequest;
use crate::store::policies::schedules::{self, ScheduleVersionRecord};
use crate::{Caller, Error, System};
use governance::ids::ScheduleId;
use governance::wire::schedules::ScheduleVersionView;
use governance::wire::{Page, Ref};

/// Returns a page of a schedule's versions, the newest first. An archived schedule keeps them.
#[operation]
pub async fn versions(
    system: &System,
    caller: &Caller,
    id: ScheduleId,
    page: &PageRequest,
) -> Result<Page<ScheduleVersionView>, Error> {
    let tx = system.store.read().await?;
    let facts = load_facts(&tx, caller).await?;
    let (before, limit) = (page.parse_cursor::<i32>()?, page.limit());
    // One more, for the changes of the page's oldest version.
    let found = schedules::versions(&tx, caller.organization, id, before.unwrap_or(i32::MAX), limit + 1).await?;
    if found.is_empty() && before.is_none() {
        return Err(NOT_FOUND);
    }
    let resources = &facts.resources;
    let view = |(index, ScheduleVersionRecord { content, saved_by, saved_at, .. }): (usize, &ScheduleVersionRecord)| {
        let by = Ref::new(saved_by.0, facts.roster.member_name(*saved_by));
        ScheduleVersionView::new(content, found.get(index + 1).map(|older| &older.content), by, *saved_at, resources)
    };
    let items: Vec<_> = found.iter().enumerate().take(limit as usize).map(view).collect();
    let next = items.last().filter(|_| found.len() > items.len()).map(|oldest| oldest.version.to_string());
    Ok(Page { items, next })
}
