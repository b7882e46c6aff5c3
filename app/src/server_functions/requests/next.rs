//! Picks the request to show after a review.

use governance::ids::RequestId;
use service::page::Seek;
use service::requests::{self, Filter};
use service::{Caller, System};

use super::page_of;
use crate::page;

/// Returns request `number` if it needs the viewer's review, or else the first request that does. Errors give `None`,
/// because the review is already recorded.
pub(super) async fn needing(system: &System, caller: &Caller, number: Option<u64>) -> Option<RequestId> {
    let next = if number.is_some() { first(system, caller, number).await } else { None };
    match next {
        Some(next) => Some(next),
        None => first(system, caller, None).await,
    }
}

async fn first(system: &System, caller: &Caller, number: Option<u64>) -> Option<RequestId> {
    let filter = Filter { needs_me: Some(true), number, emergencies_first: true, ..Filter::default() };
    let found = requests::lines(system, caller, &filter, &Seek { after: None, limit: Some(1) }).await;
    found.ok()?.items.first().map(|line| line.id)
}

/// Returns a request's URL with `list`, the query string of the list shown next to it. Drops a query that isn't safe in
/// a redirect.
pub(super) fn beside(id: RequestId, list: &str) -> String {
    let (alone, address) = (page_of(id), format!("{}?{list}", page_of(id)));
    if list.is_empty() || page::local(&address) != address { alone } else { address }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_stays_beside_the_next_request_unless_it_can_stand_in_no_address() {
        let id = RequestId(uuid::Uuid::nil());
        assert_eq!(beside(id, ""), page_of(id));
        assert_eq!(beside(id, "type=release&q=a+b"), format!("{}?type=release&q=a+b", page_of(id)));
        assert_eq!(beside(id, "q=\r\nLocation: x"), page_of(id));
    }
}
