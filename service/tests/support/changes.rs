//! Gets changes of policies approved, for the tests that are about something else.

use governance::ids::RequestId;
use governance::request::{StateName, Verdict};
use governance::wire::requests::ReviewBody;
use service::directory::members;
use service::page::PageRequest;
use service::requests::{RequestQuery, StatusFilter};
use service::{Caller, System, audit, requests};

pub trait Approved: Future + Sized {
    /// Lets the admin's colleagues approve the request that this call leaves waiting, as far as they can.
    async fn approved(self, system: &System, admin: &Caller) -> Self::Output {
        let earlier = Box::pin(newest_pending(system, admin)).await;
        let result = Box::pin(self).await;
        let newest = Box::pin(newest_pending(system, admin)).await;
        if let Some((_, request)) = newest.filter(|_| newest > earlier) {
            Box::pin(approve(system, admin, request)).await;
        }
        result
    }
}

impl<F: Future> Approved for F {}

async fn newest_pending(system: &System, admin: &Caller) -> Option<(u64, RequestId)> {
    let query = RequestQuery { status: Some(StatusFilter::Pending), ..RequestQuery::default() };
    let pending = requests::list(system, admin, &query, &PageRequest::first()).await.unwrap().items;
    pending.iter().map(|request| (request.number, request.id)).max()
}

async fn approve(system: &System, admin: &Caller, request: RequestId) {
    for member in members::list(system, admin, &Default::default(), &PageRequest::first()).await.unwrap().items {
        let colleague = Caller { member: member.id.into(), name: member.name, ..admin.clone() };
        let review = requests::review(system, &colleague, request, ReviewBody::new(Verdict::Approve, "")).await;
        if review.is_ok_and(|request| request.state != StateName::Pending) {
            return;
        }
    }
}

/// Asserts that a waiting change was cancelled, and that its event says why.
pub async fn assert_cancelled(system: &System, admin: &Caller, request: RequestId, why: &str) {
    assert_eq!(requests::show(system, admin, request).await.unwrap().state, StateName::Cancelled);
    let filter = audit::AuditFilter { request: Some(request.to_string()), ..Default::default() };
    let events = format!("{:?}", audit::list(system, admin, &filter, &PageRequest::first()).await.unwrap().items);
    assert!(events.contains(why), "{events}");
}

/// Returns the caller as a program, which is asked to confirm less than a person on a page.
pub fn over_rest(caller: &Caller) -> Caller {
    Caller { on_page: false, ..caller.clone() }
}
