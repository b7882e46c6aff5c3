//! Picks the request to show after a review.

use governance::ids::RequestId;
use service::page::PageRequest;
use service::requests::{self, RequestQuery};
use service::{Caller, System};

use super::request_url;
use crate::page;

/// The number of requests among which one is searched that no newer request replaces.
const MAX_SEARCHED: u64 = 20;

/// Returns request `number` if it needs the viewer's review. Or else returns the first request that does, unless the
/// `list` has filters. Errors give `None`, because the review is already recorded.
pub(super) async fn next_to_review(
    system: &System,
    caller: &Caller,
    number: Option<u64>,
    list: &str,
) -> Option<RequestId> {
    let next = if number.is_some() { first_needing_review(system, caller, number).await } else { None };
    if next.is_some() || has_filters(list) { next } else { first_needing_review(system, caller, None).await }
}

fn has_filters(list: &str) -> bool {
    form_urlencoded::parse(list.as_bytes()).any(|(name, _)| !["view", "order", "after"].contains(&&*name))
}

async fn first_needing_review(system: &System, caller: &Caller, number: Option<u64>) -> Option<RequestId> {
    let filter = RequestQuery { needs_me: Some(true), number, emergencies_first: true, ..RequestQuery::default() };
    let found = requests::list(system, caller, &filter, &PageRequest { after: None, limit: Some(MAX_SEARCHED) }).await;
    found.ok()?.items.iter().find(|request| request.superseded_by.is_none()).map(|request| request.id)
}

/// Returns a request's URL with `list`, the query string of the list shown next to it. Drops a query that isn't safe in
/// a redirect.
pub(super) fn request_url_with_list(id: RequestId, list: &str) -> String {
    let (plain_url, full_url) = (request_url(id), format!("{}?{list}", request_url(id)));
    if list.is_empty() || page::safe_redirect_path(&full_url) != full_url { plain_url } else { full_url }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn list_query_is_kept_unless_it_is_unsafe_in_a_url() {
        let id = RequestId(uuid::Uuid::nil());
        assert_eq!(request_url_with_list(id, ""), request_url(id));
        assert_eq!(request_url_with_list(id, "type=release&q=a+b"), format!("{}?type=release&q=a+b", request_url(id)));
        assert_eq!(request_url_with_list(id, "q=\r\nLocation: x"), request_url(id));
    }
}
