//! Lists of requests: the inbox.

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

/// Requests that fit, in the order of the filter. The cursor belongs to that order.
///
/// # Errors
/// [`Error::Invalid`] for a cursor that is none, or of another order.
#[tracing::instrument(skip_all)]
pub async fn list(system: &System, caller: &Caller, filter: &Filter, seek: &Seek) -> Result<Page<RequestView>, Error> {
    list_as(system, caller, filter, seek, view_for(caller)).await
}

/// The same with the number of members who can approve, in place of their names.
///
/// # Errors
/// As [`list`].
#[tracing::instrument(skip_all)]
pub async fn list_with_counts(
    system: &System,
    caller: &Caller,
    filter: &Filter,
    seek: &Seek,
) -> Result<Page<RequestView>, Error> {
    list_as(system, caller, filter, seek, RequestView::with_counts).await
}

/// One of the ways to show a request, such as [`RequestView::of`].
pub(super) type ViewOf = fn(&Request, Option<String>, &Facts, Viewer, &str, Timestamp) -> RequestView;

/// How the caller sees a request in a list. Pages don't name everyone who can approve.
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
    // No list on a page shows them.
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

/// One page of the requests that fit, as they are stored.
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

fn place(seek: &Seek, order: Order) -> Result<Option<Cursor>, Error> {
    let place = seek.place::<Cursor>()?;
    if place.is_some_and(|place| place.order() != order) {
        return Err(Error::field("after", t!(errors.page_of_other_order)));
    }
    Ok(place)
}

/// The criteria with what the caller can approve, where that is asked for; `None` where it can be
/// nothing.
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
        // Only what is pending can be approved, so the rest need not be walked over.
        if !matches!(criteria.states, States::All | States::Pending) {
            return Ok(None);
        }
        criteria.states = States::Pending;
    }
    let approvable = Approvable::by(tx, caller.organization, caller.member, &facts.roster).await?;
    criteria.can_approve = Some((wanted, approvable));
    Ok(Some(criteria))
}

/// The criteria with what needs the caller, where that is asked for; `None` where it can be nothing.
async fn needing(
    tx: &Tx,
    caller: &Caller,
    filter: &Filter,
    mut criteria: Criteria,
    facts: &Facts,
    now: Timestamp,
) -> Result<Option<Criteria>, Error> {
    let Some(wanted) = filter.needs_me else { return Ok(Some(criteria)) };
    // Only what is pending needs anybody, and tokens never review.
    let possible = caller.token.is_none() && matches!(criteria.states, States::All | States::Pending);
    if !possible {
        return Ok((!wanted).then_some(criteria));
    }
    if wanted {
        criteria.states = States::Pending;
        if criteria.can_approve.is_none() {
            // Whatever needs the caller is among it, and the database can look for that.
            let approvable = Approvable::by(tx, caller.organization, caller.member, &facts.roster).await?;
            criteria.can_approve = Some((true, approvable));
        }
    }
    let mut needing = look(tx, caller.organization, |all| all.needing(caller.member, &facts.roster, now)).await?;
    needing.sort_unstable_by_key(|id| id.as_u128());
    criteria.needs = Some((wanted, needing));
    Ok(Some(criteria))
}
