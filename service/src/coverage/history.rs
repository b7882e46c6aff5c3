//! Lists the changes to the protection of a resource.

use super::begin_read;
use crate::page::PageRequest;
use crate::store::audit::log;
use crate::{Caller, Error, System};
use governance::Place;
use governance::wire::Page;
use governance::wire::events::EventView;

/// Returns the events, newest first.
#[operation]
pub async fn history(
    system: &System,
    caller: &Caller,
    place: Place,
    seek: &PageRequest,
) -> Result<Page<EventView>, Error> {
    let before = seek.parse_cursor()?;
    let (tx, facts) = begin_read(system, caller).await?;
    if !place.exists(&facts.resources) {
        return Err(Error::NotFound(place.scope().word()));
    }
    let mut items = log::for_place(&tx, caller.organization, place, &facts, before, seek.limit() + 1).await?;
    let next = seek.truncate_to_page(&mut items, |event| event.sequence.to_string());
    caller.reader().unlink(&tx, &mut items, system.now()).await?;
    Ok(Page { items, next })
}
