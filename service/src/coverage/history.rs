//! Lists the changes to the protection of a resource, and the break-glass sessions that covered it.

use super::begin_read;
use crate::page::PageRequest;
use crate::store::audit::log;
use crate::{Caller, Error, System};
use governance::Place;
use governance::event::EventKind;
use governance::ids::RequestId;
use governance::wire::Page;
use governance::wire::events::EventView;

/// Returns the events, newest first. Leaves out the uses of break-glass for requests that the caller can't read.
#[operation]
pub async fn history(
    system: &System,
    caller: &Caller,
    place: Place,
    seek: &PageRequest,
) -> Result<Page<EventView>, Error> {
    let mut before = seek.parse_cursor()?;
    let (tx, facts) = begin_read(system, caller).await?;
    if !place.exists(&facts.resources) {
        return Err(Error::NotFound(place.scope().into_str()));
    }

    let mut items = Vec::new();
    let mut has_older = true;
    while has_older && items.len() as u64 <= seek.limit() {
        let mut events = log::for_place(&tx, caller.organization, place, &facts, before, seek.limit() + 1).await?;
        has_older = events.len() as u64 > seek.limit();
        before = events.last().map(|event| event.sequence);
        caller.reader().retain(&tx, &mut events, bypassed_request, system.now()).await?;
        items.extend(events);
    }

    let next = seek.truncate_to_page(&mut items, |event| event.sequence.to_string());
    caller.reader().unlink(&tx, &mut items, system.now()).await?;
    Ok(Page { items, next })
}

fn bypassed_request(event: &EventView) -> Option<RequestId> {
    let request = event.request.as_ref()?;
    (event.kind == Some(EventKind::BreakGlassBypassed)).then_some(request.id)
}
