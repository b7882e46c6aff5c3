//! The titles of the requests on a page of the audit log.

use std::collections::BTreeMap;
use std::sync::Arc;

use governance::event::EventKind;
use governance::ids::RequestId;
use governance::wire::events::EventView;
use leptos::prelude::*;

use crate::components::requests::title::row_title;

#[derive(Clone)]
struct RequestTitles(Arc<BTreeMap<RequestId, String>>);

/// Puts the titles of the requests that these events open into the context. A title comes from the log's own text, so it
/// shows nothing that its reader couldn't read there.
pub fn provide_titles<'a>(events: impl Iterator<Item = &'a EventView>) {
    let title = |event: &EventView| Some((event.request.as_ref()?.id, row_title(event.text.as_ref()?)));
    let openings = events.filter(|event| event.kind == Some(EventKind::RequestOpened));
    provide_context(RequestTitles(Arc::new(openings.filter_map(title).collect())));
}

/// Returns `None` for a request without a reason.
pub fn request_title(id: RequestId) -> Option<String> {
    let RequestTitles(titles) = use_context()?;
    titles.get(&id).filter(|title| !title.is_empty()).cloned()
}
