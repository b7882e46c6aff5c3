//! Lists requests for the inbox.

use super::filter::Filter;
use crate::blocking::blocking_if_many;
use crate::page::Seek;
use crate::store::cache::open_requests::{Approvable, look};
use crate::store::search::{self, Criteria, Cursor, Order, Part, States};
use crate::store::{Tx, facts, requests};
use crate::{Caller, Error, System};
use governance::wire::Page;
use governance::wire::directory::TokenScope;
use governance::wire::requests::{RequestView, Viewer};
use governance::{Facts, Request, Timestamp};
use std::collections::BTreeMap;

/// Returns the requests that match the filter, in the filter's order. A cursor is only valid for the order that
/// produced it.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller, filter: &Filter, seek: &Seek) -> Result<Page<RequestView>, Error> {
    list_as(system, caller, filter, seek, view_for(caller)).await
}

/// Like [`list`], but with the number of eligible approvers instead of their names.
#[tracing::instrument(skip_all)]
pub async fn list_with_counts(
    system: &System,
    caller: &Caller,
    filter: &Filter,
    seek: &Seek,
) -> Result<Page<RequestView>, Error> {
    list_as(system, caller, filter, seek, RequestView::with_counts).await
}

/// A function that builds a request's view, such as [`RequestView::of`].
pub(super) type ViewOf = fn(&Request, Option<String>, &Facts, Viewer, &str, Timestamp) -> RequestView;

/// Returns the view builder for the caller's lists. Web pages don't list every eligible approver.
pub(super) fn view_for(caller: &Caller) -> ViewOf {
    if caller.on_page { RequestView::in_list } else { RequestView::of }
}

async fn list_as(
    system: &System,
    caller: &Caller,
    filter: &Filter,
    seek: &Seek,
    view_of: ViewOf,
) -> Result<Page<RequestView>, Error> {
    caller.scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let (facts, now) = (facts::load(&tx, caller.organization).await?, system.now());
    let Page { items: found, next } = find(&tx, caller, filter, seek, &facts, now).await?;
    // Lists on web pages don't show media types.
    let ids = found.iter().map(|request| request.id);
    let mut kinds = if caller.on_page { BTreeMap::new() } else { requests::media_types(&tx, ids).await? };
    drop(tx);
    let (viewer, base_url) = (caller.viewer(), system.base_url().to_owned());
    let roster = facts.roster.clone();
    let view = move || {
        let view = |request| view_of(request, kinds.remove(&request.id), &facts, viewer, &base_url, now);
        found.iter().map(view).collect()
    };
    Ok(Page { items: blocking_if_many(&roster, view).await?, next })
}

/// Loads one page of the stored requests that match the filter.
pub(crate) async fn find(
    tx: &Tx,
    caller: &Caller,
    filter: &Filter,
    seek: &Seek,
    facts: &Facts,
    now: Timestamp,
) -> Result<Page<Request>, Error> {
    let page = Part { order: filter.order, after: place(seek, filter.order)?, limit: seek.limit() + 1 };
    let criteria = match filter.criteria(caller, facts, now) {
        Some(criteria) => approvable(tx, caller, filter, criteria, facts).await?,
        None => None,
    };
    let criteria = match criteria {
        Some(criteria) => needing(tx, caller, filter, criteria, facts, now).await?,
        None => None,
    };
    let Some(mut criteria) = criteria else { return Ok(Page { items: Vec::new(), next: None }) };
    let emergencies = if filter.emergencies_first && matches!(criteria.states, States::All | States::Pending) {
        look(tx, caller.organization, |all| all.emergencies(now)).await?
    } else {
        Vec::new()
    };
    let mut items = if emergencies.is_empty() || page.after.is_some() {
        Vec::new()
    } else {
        search::find_few(tx, caller.organization, &criteria, &emergencies, filter.order, now).await?
    };
    criteria.except = emergencies;
    let mut others = search::find(tx, caller.organization, &criteria, &page, now).await?;
    let next =
        seek.cut(&mut others, |request| filter.order.cursor(request.number, request.definition.risk).to_string());
    items.extend(others);
    Ok(Page { items, next })
}

/// Parses the cursor, and checks that it belongs to `order`.
fn place(seek: &Seek, order: Order) -> Result<Option<Cursor>, Error> {
    let place = seek.place::<Cursor>()?;
    if place.is_some_and(|place| place.order() != order) {
        return Err(Error::field("after", t!(errors.page_of_other_order)));
    }
    Ok(place)
}

/// Adds the `can_approve` filter to the criteria, if it's set. Returns `None` if no request can match.
async fn approvable(
    tx: &Tx,
    caller: &Caller,
    filter: &Filter,
    mut criteria: Criteria,
    facts: &Facts,
) -> Result<Option<Criteria>, Error> {
    let Some(wanted) = filter.can_approve else { return Ok(Some(criteria)) };
    // Tokens never review.
    if caller.token.is_some() {
        return Ok((!wanted).then_some(criteria));
    }
    if wanted {
        // Only pending requests can be approved, so the search can skip all others.
        if !matches!(criteria.states, States::All | States::Pending) {
            return Ok(None);
        }
        criteria.states = States::Pending;
    }
    let approvable = Approvable::by(tx, caller.organization, caller.member, &facts.roster).await?;
    criteria.can_approve = Some((wanted, approvable));
    Ok(Some(criteria))
}

/// Adds the `needs_me` filter to the criteria, if it's set. Returns `None` if no request can match.
async fn needing(
    tx: &Tx,
    caller: &Caller,
    filter: &Filter,
    mut criteria: Criteria,
    facts: &Facts,
    now: Timestamp,
) -> Result<Option<Criteria>, Error> {
    let Some(wanted) = filter.needs_me else { return Ok(Some(criteria)) };
    // Only pending requests need an approver, and tokens never review.
    let possible = caller.token.is_none() && matches!(criteria.states, States::All | States::Pending);
    if !possible {
        return Ok((!wanted).then_some(criteria));
    }
    if wanted {
        criteria.states = States::Pending;
        if criteria.can_approve.is_none() {
            // A request that needs the caller is one that they can approve, which the database can filter on.
            let approvable = Approvable::by(tx, caller.organization, caller.member, &facts.roster).await?;
            criteria.can_approve = Some((true, approvable));
        }
    }
    let mut needing = look(tx, caller.organization, |all| all.needing(caller.member, &facts.roster, now)).await?;
    needing.sort_unstable_by_key(|id| id.as_u128());
    criteria.needs = Some((wanted, needing));
    Ok(Some(criteria))
}
