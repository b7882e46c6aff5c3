//! One-line summaries of requests, which are faster to load than their views.

use super::filter::RequestListFilter;
use super::list::find;
use crate::page::PageRequest;
use crate::store::organization::facts;
use crate::{Caller, Error, System};
use governance::danger::Dangers;
use governance::ids::RequestId;
use governance::wire::Page;
use governance::wire::directory::TokenScope;
use governance::{Action, Request};

/// A one-line summary of a request. Omits the policies' approval progress, which is slower to compute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestLine {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// The action's verb phrase, which precedes the target's name.
    pub verb: String,
    /// The target's name when the request was opened.
    pub target: String,
    /// The requester's name.
    pub requester: String,
    pub reason: String,
    /// Whether a break-glass session bypassed its approvals.
    pub bypassed: bool,
    pub dangers: Dangers,
}

/// Returns the same requests as [`list`](crate::requests::list()), as one-line summaries.
#[operation]
pub async fn lines(
    system: &System,
    caller: &Caller,
    filter: &RequestListFilter,
    seek: &PageRequest,
) -> Result<Page<RequestLine>, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let (facts, now) = (facts::load(&tx, caller.organization).await?, system.now());
    let Page { items, next } = find(&tx, caller, &filter.into(), seek, &facts, now).await?;
    let line = |request: Request| RequestLine {
        id: request.id,
        number: request.number,
        action: request.action,
        verb: request.definition.verb.to_string(),
        requester: facts.roster.member_name(request.requester).to_owned(),
        dangers: request.assessment.dangers,
        bypassed: request.session.is_some(),
        target: request.target_name,
        reason: request.reason,
    };
    Ok(Page { items: items.into_iter().map(line).collect(), next })
}
