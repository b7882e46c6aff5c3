//! Requests in one line each: the list beside a request that is read.

use super::filter::Filter;
use super::list::find;
use crate::page::Seek;
use crate::store::facts;
use crate::{Caller, Error, System};
use governance::ids::RequestId;
use governance::wire::Page;
use governance::wire::directory::TokenScope;
use governance::{Action, Request};

/// What a line says. Where the policies of a request stand takes longer to work out, and isn't part of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    pub id: RequestId,
    pub number: u64,
    pub action: Action,
    /// What the action does, to precede the name of the target.
    pub verb: String,
    /// The target in words, as it was when the request was opened.
    pub target: String,
    /// The requester's name.
    pub requester: String,
    pub reason: String,
    /// Whether a break-glass session let it through.
    pub bypassed: bool,
}

/// The same requests as [`list`](super::list()), in one line each.
///
/// # Errors
/// [`Error::Invalid`] for a cursor that is none, or of another order.
#[tracing::instrument(skip_all)]
pub async fn lines(system: &System, caller: &Caller, filter: &Filter, seek: &Seek) -> Result<Page<Line>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let (facts, now) = (facts::load(&tx, caller.organization).await?, system.now());
    let Page { items, next } = find(&tx, caller, filter, seek, &facts, now).await?;
    let line = |request: Request| Line {
        id: request.id,
        number: request.number,
        action: request.action,
        verb: request.definition.verb.to_string(),
        requester: facts.roster.member_name(request.requester).to_owned(),
        bypassed: request.session.is_some(),
        target: request.target_name,
        reason: request.reason,
    };
    Ok(Page { items: items.into_iter().map(line).collect(), next })
}
