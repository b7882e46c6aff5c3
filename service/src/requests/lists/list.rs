//! Lists requests for the inbox.

use super::filter::{OpenedIn, RequestDate, RequestQuery};
use super::policy_changes;
use crate::blocking::blocking_if_many_members;
use crate::page::PageRequest;
use crate::requests::reading::comparison::keep_visible;
use crate::requests::reading::context::progress;
use crate::store::Tx;
use crate::store::database::cache::open_requests::{ApprovablePolicies, OpenRequests, with_open_requests};
use crate::store::organization::facts;
use crate::store::requests::search::{
    self, Order, RequestCriteria, RequestCursor, RequestPageSpec, RequestStateFilter,
};
use crate::store::requests::{self, payloads, request_history};
use crate::{Caller, Error, OrInternal, System};
use governance::ids::RequestId;
use governance::organization::action::ActionType;
use governance::payloads::change_summary::ChangeSummary;
use governance::payloads::comparison::{Comparison, Recipient};
use governance::payloads::danger::Doubt;
use governance::payloads::payload;
use governance::wire::Page;
use governance::wire::directory::TokenScope;
use governance::wire::requests::{RequestContext, RequestView, RequestWithContext, Viewer};
use governance::{Facts, Request, Roster, Timestamp};
use std::collections::BTreeMap;

/// A function that builds a request's view, such as [`RequestView::new`].
pub(in crate::requests) type RequestViewBuilder =
    fn(&Request, Option<String>, &Facts, Viewer, &str, Timestamp) -> RequestView;

/// Returns the view builder for the caller's lists. Web pages don't list every eligible approver.
pub(in crate::requests) fn view_builder_for(caller: &Caller) -> RequestViewBuilder {
    if caller.on_page { RequestView::in_list } else { RequestView::new }
}

/// Returns the matching requests, in the filter's order. A cursor is only valid for the order that produced it.
#[operation]
pub async fn list(
    system: &System,
    caller: &Caller,
    query: &RequestQuery,
    seek: &PageRequest,
) -> Result<Page<RequestView>, Error> {
    let Page { items, next } =
        load_page(system, caller, query, seek, Extras::None, view_builder_for(caller)).await?.page;
    Ok(Page { items: items.into_iter().map(|request| request.view).collect(), next })
}

/// Like [`list`], with the part of each context that needs no query, and the comparisons of open requests. A
/// web page also gets what its rows show: the progress, all comparisons, and the summary of a payload or a policy
/// change.
#[operation]
pub async fn list_with_context(
    system: &System,
    caller: &Caller,
    query: &RequestQuery,
    seek: &PageRequest,
) -> Result<Page<RequestWithContext>, Error> {
    let extras = if caller.on_page { Extras::ForRows } else { Extras::OpenComparisons };
    Ok(load_page(system, caller, query, seek, extras, view_builder_for(caller)).await?.page)
}

/// Returns the JSON of [`list_with_context`] for REST. With many approvers, that's far faster than serializing its result.
#[operation]
pub async fn list_as_json(
    system: &System,
    caller: &Caller,
    query: &RequestQuery,
    seek: &PageRequest,
) -> Result<String, Error> {
    let LoadedPage { page, requests, roster } =
        load_page(system, caller, query, seek, Extras::OpenComparisons, RequestView::without_names).await?;
    if query.counts_approvers {
        return serde_json::to_string(&page).or_internal();
    }
    let mut json = String::from(r#"{"items":["#);
    for (index, (row, request)) in page.items.iter().zip(&requests).enumerate() {
        if index > 0 {
            json.push(',');
        }
        row.write_json_with_names(request, &roster, &mut json).or_internal()?;
    }
    json.push(']');
    if let Some(next) = page.next {
        json += &format!(r#","next":{}"#, serde_json::Value::from(next));
    }
    json.push('}');
    Ok(json)
}

/// A page of views, with what they were built from.
struct LoadedPage {
    page: Page<RequestWithContext>,
    requests: Vec<Request>,
    roster: Roster,
}

/// The stored parts that a list adds to its views.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extras {
    None,
    OpenComparisons,
    ForRows,
}

#[boxed]
async fn load_page(
    system: &System,
    caller: &Caller,
    query: &RequestQuery,
    seek: &PageRequest,
    extras: Extras,
    view_of: RequestViewBuilder,
) -> Result<LoadedPage, Error> {
    caller.require_scope(TokenScope::RequestsRead)?;
    let tx = system.store.read().await?;
    tx.permissions(caller).await?;
    let (facts, now) = (facts::load(&tx, caller.organization).await?, system.now());
    let found = find(&tx, caller, query, seek, &facts, now).await?;
    let view_of = if query.counts_approvers { RequestView::with_counts } else { view_of };
    build_page(tx, system, caller, found, extras, view_of, facts, now).await
}

/// Builds the rows that a web page shows for requests that the caller has loaded.
pub(crate) async fn build_rows(
    tx: Tx,
    system: &System,
    caller: &Caller,
    items: Vec<Request>,
    facts: Facts,
) -> Result<Vec<RequestWithContext>, Error> {
    let found = Page { items, next: None };
    let built = build_page(tx, system, caller, found, Extras::ForRows, view_builder_for(caller), facts, system.now());
    Ok(built.await?.page.items)
}

#[boxed]
async fn build_page(
    tx: Tx,
    system: &System,
    caller: &Caller,
    page: Page<Request>,
    extras: Extras,
    view_of: RequestViewBuilder,
    facts: Facts,
    now: Timestamp,
) -> Result<LoadedPage, Error> {
    let Page { items: found, next } = page;
    // Lists on web pages don't show media types.
    let ids = found.iter().map(|request| request.id);
    let mut media_types = if caller.on_page { BTreeMap::new() } else { requests::media_types(&tx, ids).await? };
    let mut histories = request_history::for_views(&tx, caller.organization, &found).await?;
    let mut changes = RowChanges::load(&tx, caller, &found, extras, &facts, now).await?;
    let rows = if extras == Extras::ForRows { found.as_slice() } else { &[] };
    let mut policy_changes = policy_changes::summarize(&tx, caller.organization, rows, &facts, now).await?;
    let mut outdated = requests::superseding::find_outdating_runs(&tx, caller.organization, rows, now).await?;
    drop(tx);
    let (viewer, base_url) = (caller.viewer(), system.base_url().to_owned());
    let roster = facts.roster.clone();
    let build = move || {
        let build = |request: &Request| {
            let live = view_of(request, media_types.remove(&request.id), &facts, viewer, &base_url, now);
            let mut view = histories.entry(request.id).or_default().apply(live, request, &facts);
            let mut context = RequestContext::new(request, now);
            context.comparison = changes.comparisons.remove(&request.id);
            if extras == Extras::ForRows {
                view.payload.summary = changes.summaries.remove(&request.id);
                view.verb = request.verb(view.payload.summary.as_ref());
                context.policy_change = policy_changes.remove(&request.id);
                context.overtaken_by = context.overtaken_by.or(outdated.remove(&request.id));
                context.progress = progress(request, &view, viewer.member, &facts);
            }
            RequestWithContext { view, context }
        };
        let items = found.iter().map(build).collect();
        LoadedPage { page: Page { items, next }, requests: found, roster: facts.roster.clone() }
    };
    blocking_if_many_members(&roster, build).await
}

/// The stored changes that the rows of a list show.
struct RowChanges {
    summaries: BTreeMap<RequestId, ChangeSummary>,
    comparisons: BTreeMap<RequestId, Comparison>,
}

impl RowChanges {
    async fn load(
        tx: &Tx,
        caller: &Caller,
        requests: &[Request],
        extras: Extras,
        facts: &Facts,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let no_payload = payload::digest(None);
        let is_shown = |request: &&Request| {
            let can_lack_before = matches!(request.assessment.doubt, Some(Doubt::NoBefore | Doubt::Unreadable));
            let has_dangers = !request.assessment.dangers.is_empty();
            let can_be_compared = request.is_release() && (has_dangers || can_lack_before);
            match extras {
                Extras::None => false,
                Extras::OpenComparisons => can_be_compared && request.state_at(now).is_open(),
                Extras::ForRows => request.digest != no_payload && !request.is_access(),
            }
        };
        let ids: Vec<RequestId> = requests.iter().filter(is_shown).map(|request| request.id).collect();
        let mut stored = payloads::changes(tx, &ids).await?;
        let (mut summaries, mut found) = (BTreeMap::new(), Vec::new());
        for request in requests {
            let Some(changes) = stored.remove(&request.id) else { continue };
            summaries.insert(request.id, changes.summary);
            found.extend(changes.comparison.map(|comparison| (request, comparison)));
        }
        let comparisons =
            keep_visible(tx, caller.organization, Recipient::member(caller.member), found, facts, now).await?;
        Ok(Self { summaries, comparisons })
    }
}

/// Loads one page of the stored requests that match the filter.
pub(crate) async fn find(
    tx: &Tx,
    caller: &Caller,
    query: &RequestQuery,
    seek: &PageRequest,
    facts: &Facts,
    now: Timestamp,
) -> Result<Page<Request>, Error> {
    let page = RequestPageSpec {
        order: query.order,
        after: parse_cursor_for_order(seek, query.order)?,
        limit: seek.limit() + 1,
    };
    let former = if query.names_unknown_target(&facts.resources) {
        crate::store::audit::log::target_history(tx, caller.organization).await?
    } else {
        Default::default()
    };
    let criteria = match query.criteria(caller, facts, &former, now) {
        Some(criteria) => {
            let adds_cluster_rollbacks = query.finds_cluster_rollbacks && query.kind == Some(ActionType::Rollback);
            let criteria = RequestCriteria {
                adds_cluster_rollbacks,
                hides_free_session_starts: query.hides_free_session_starts,
                basis: query.basis,
                overtaken_is_decided: query.overtaken_is_decided,
                ..criteria
            };
            apply_period(tx, caller, query, criteria).await?
        }
        None => None,
    };
    let criteria = match criteria {
        Some(criteria) => apply_can_approve(tx, caller, query, criteria, facts, now).await?,
        None => None,
    };
    let criteria = match criteria {
        Some(criteria) => apply_needs_me(tx, caller, query, criteria, facts, now).await?,
        None => None,
    };
    let Some(mut criteria) = criteria else { return Ok(Page { items: Vec::new(), next: None }) };
    let emergencies = if query.emergencies_first
        && matches!(criteria.states, RequestStateFilter::All | RequestStateFilter::Pending)
    {
        with_open_requests(tx, caller.organization, |all| all.emergencies(now)).await?
    } else {
        Vec::new()
    };
    let mut items = if emergencies.is_empty() || page.after.is_some() {
        Vec::new()
    } else {
        search::find_by_ids(tx, caller.reader(), &criteria, &emergencies, query.order, now).await?
    };
    criteria.excluded = emergencies;
    let mut others = search::find(tx, caller.reader(), &criteria, &page, now).await?;
    let next = seek.truncate_to_page(&mut others, |request| {
        query.order.cursor(request.number, request.definition.risk).to_string()
    });
    items.extend(others);
    Ok(Page { items, next })
}

/// Parses the cursor, and checks that it belongs to `order`.
fn parse_cursor_for_order(seek: &PageRequest, order: Order) -> Result<Option<RequestCursor>, Error> {
    let cursor = seek.parse_cursor::<RequestCursor>()?;
    if cursor.is_some_and(|cursor| cursor.order() != order) {
        return Err(Error::field("after", t!(errors.page_of_other_order)));
    }
    Ok(cursor)
}

/// Restricts the criteria to the query's period. Returns `None` if it has no request.
async fn apply_period(
    tx: &Tx,
    caller: &Caller,
    query: &RequestQuery,
    mut criteria: RequestCriteria,
) -> Result<Option<RequestCriteria>, Error> {
    match query.date {
        RequestDate::Opened => criteria.opened = query.period.intersect(criteria.opened),
        RequestDate::Ran => criteria.ran = Some(query.period.intersect(Default::default())),
    }
    if query.period == OpenedIn::default() {
        return Ok(Some(criteria));
    }
    let numbers = search::number_range(tx, caller.organization, &criteria).await?;
    Ok(numbers.map(|(min, max)| RequestCriteria { min_number: Some(min), max_number: Some(max), ..criteria }))
}

/// Adds the `can_approve` filter to the criteria, if it's set. Returns `None` if no request can match.
async fn apply_can_approve(
    tx: &Tx,
    caller: &Caller,
    query: &RequestQuery,
    mut criteria: RequestCriteria,
    facts: &Facts,
    now: Timestamp,
) -> Result<Option<RequestCriteria>, Error> {
    let Some(expected) = query.can_approve else { return Ok(Some(criteria)) };
    // Tokens never review.
    if caller.token.is_some() {
        return Ok((!expected).then_some(criteria));
    }
    if expected {
        // Only pending requests can be approved, so the search can skip all others.
        if !matches!(criteria.states, RequestStateFilter::All | RequestStateFilter::Pending) {
            return Ok(None);
        }
        criteria.states = RequestStateFilter::Pending;
    }
    if facts.roster.has_restrictions() {
        let find = |all: &OpenRequests| all.approvable_by(caller.member, &facts.roster, now);
        criteria.approvable = Some((expected, with_open_requests(tx, caller.organization, find).await?));
        if !expected {
            return Ok(Some(criteria));
        }
    }
    let approvable = ApprovablePolicies::for_member(tx, caller.organization, caller.member, &facts.roster).await?;
    criteria.can_approve = Some((expected, approvable));
    Ok(Some(criteria))
}

/// Adds the `needs_me` filter to the criteria, if it's set. Returns `None` if no request can match.
async fn apply_needs_me(
    tx: &Tx,
    caller: &Caller,
    query: &RequestQuery,
    mut criteria: RequestCriteria,
    facts: &Facts,
    now: Timestamp,
) -> Result<Option<RequestCriteria>, Error> {
    let Some(expected) = query.needs_me else { return Ok(Some(criteria)) };
    // Only pending requests need an approver, and tokens never review.
    let possible =
        caller.token.is_none() && matches!(criteria.states, RequestStateFilter::All | RequestStateFilter::Pending);
    if !possible {
        return Ok((!expected).then_some(criteria));
    }
    if expected {
        criteria.states = RequestStateFilter::Pending;
        if criteria.can_approve.is_none() {
            // Narrow the query to requests that the caller can approve, because no others can need their approval.
            let approvable =
                ApprovablePolicies::for_member(tx, caller.organization, caller.member, &facts.roster).await?;
            criteria.can_approve = Some((true, approvable));
        }
    }
    let mut needing =
        with_open_requests(tx, caller.organization, |all| all.needing_approval_by(caller.member, &facts.roster, now))
            .await?;
    needing.sort_unstable_by_key(|id| id.as_u128());
    criteria.needs_approval = Some((expected, needing));
    Ok(Some(criteria))
}
