//! Finds the open requests for changes that an approver must confirm.

use crate::requests::lists::discussions::load_discussions;
use crate::store::Tx;
use crate::store::requests::read_many;
use crate::store::requests::request_with_facts::RequestWithFacts;
use crate::{Caller, Error};
use governance::support::markdown::strip_markdown;
use governance::support::visible::one_line;
use governance::wire::directory::TokenScope;
use governance::{Request, StateName, Timestamp};
use std::collections::BTreeSet;

const MAX_EARLIER_REQUESTS: usize = 10;
const MAX_QUOTE_CHARS: usize = 200;

/// Each is a sentence.
#[derive(Default)]
pub(super) struct ChangeRequests {
    pub own: Vec<String>,
    /// Those of the requests that this one resubmits.
    pub earlier: Vec<String>,
}

pub(super) async fn load(
    tx: &Tx,
    caller: &Caller,
    current: &RequestWithFacts,
    now: Timestamp,
) -> Result<ChangeRequests, Error> {
    let (request, roster) = (&current.loaded.request, &current.facts.roster);
    let mut found = ChangeRequests::default();
    let earlier = load_resubmitted(tx, caller, request, now).await?;
    if current.loaded.hints.absent.comments && earlier.is_empty() {
        return Ok(found);
    }

    let newest_first = Vec::from_iter([request].into_iter().chain(&earlier));
    let ids = Vec::from_iter(newest_first.iter().map(|one| one.id));
    let mut discussions = load_discussions(tx, caller.organization, &ids).await?;
    // A member's word on a later request replaces their earlier one.
    let mut heard = BTreeSet::new();
    for one in newest_first {
        for (member, text) in discussions.remove(&one.id).unwrap_or_default().open_change_requests {
            let name = roster.member_name(member);
            let text = match caller.require_scope(TokenScope::RequestsRead) {
                Ok(()) => one_line(&strip_markdown(&text), MAX_QUOTE_CHARS).clone(),
                Err(_) => t!(requests.comment_not_shown).to_owned(),
            };
            if !heard.insert(member) {
                continue;
            }
            match one.id == request.id {
                true => found.own.push(t!(requests.changes_requested, name, text)),
                false => found.earlier.push(t!(requests.changes_requested_earlier, name, number = one.number, text)),
            }
        }
        heard.extend(one.reviews.iter().map(|review| review.by));
    }
    Ok(found)
}

/// Follows the resubmissions back, up to one that was approved or that the caller can't read.
async fn load_resubmitted(tx: &Tx, caller: &Caller, request: &Request, now: Timestamp) -> Result<Vec<Request>, Error> {
    let is_unapproved = |one: &Request| {
        matches!(one.state.name(), StateName::Pending | StateName::Rejected | StateName::Cancelled | StateName::Expired)
    };
    let mut earlier = Vec::new();
    let mut next = request.resubmission_of;
    while let Some((id, _)) = next.filter(|_| earlier.len() < MAX_EARLIER_REQUESTS) {
        let Some(one) = read_many(tx, caller.reader(), vec![id.0], now).await?.pop().filter(is_unapproved) else {
            break;
        };
        next = one.resubmission_of;
        earlier.push(one);
    }
    Ok(earlier)
}
