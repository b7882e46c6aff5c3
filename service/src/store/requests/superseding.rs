//! Queries for requests with the same action and target, among which a newer one supersedes older ones. The rules are
//! in [`governance::timing::superseding`].

use super::contenders::{self, RIVAL, rival_supersedes, with_rival};
use super::search::likely;
use super::{LoadedRequest, fetch_ids, load_for_update, read_loaded};
use crate::store::entities::{claims, requests};
use crate::store::{Reader, Tx};
use crate::{Error, OrInternal};
use governance::ids::{OrganizationId, RequestId};
use governance::request::{Request, StateName};
use governance::timing::superseding::{Contender, Cutoff, VerifiedRun};
use governance::wire::requests::RequestRef;
use governance::{Superseding, Timestamp};
use sea_orm::sea_query::{Expr, JoinType, Order, Query, SelectStatement, SubQueryStatement, UnionType};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, ExprTrait, QueryFilter, QueryOrder, QueryResult, QuerySelect,
    QueryTrait, Select,
};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Loads the pending requests that `new` supersedes: all of them in order of number if they are to be cancelled, or
/// only the newest of each leg if they are to be marked. The organization must be locked.
pub async fn load_superseded(
    tx: &Tx,
    new: &LoadedRequest,
    mode: Superseding,
    now: Timestamp,
) -> Result<Vec<LoadedRequest>, Error> {
    let Some(supersede_key) = new.request.supersede_key() else { return Ok(Vec::new()) };
    let is_superseded = with_rival(new.request.id, rival_supersedes(Expr::value(now)));
    let waiting = select_pending(new.organization, supersede_key, now).filter(is_superseded);
    let superseded = match mode {
        Superseding::Mark => newest_of_each_leg(tx, waiting, &new.request.verified_run).await?,
        Superseding::Cancel => {
            let oldest_first = waiting.order_by_asc(requests::Column::Number);
            fetch_ids(tx, oldest_first).await?.into_iter().map(|(_, id)| id).collect()
        }
    };
    // One query per request is cheap compared with the writes that follow.
    let mut loaded = Vec::with_capacity(superseded.len());
    for id in superseded {
        loaded.push(load_for_update(tx, Reader::system(new.organization), id, now).await?);
    }
    Ok(loaded)
}

/// Skips older and late requests. They were already marked as superseded, and there can be thousands.
async fn newest_of_each_leg(
    tx: &Tx,
    waiting: Select<requests::Entity>,
    new: &VerifiedRun,
) -> Result<Vec<RequestId>, Error> {
    use requests::Column as C;
    let in_time = waiting.filter(C::LateBehind.is_null()).order_by_desc(C::Number);
    let mut remaining = in_time.select_only().columns([C::Id, C::Leg]);
    let mut found = Vec::new();
    while let Some((id, leg)) = remaining.clone().into_tuple::<(Uuid, Option<String>)>().one(&**tx).await? {
        found.push(RequestId(id));
        // Only a request without a leg supersedes several.
        if new.leg.is_some() {
            break;
        }
        let Some(leg) = leg else { break };
        remaining = remaining.filter(C::Leg.ne(leg));
    }
    Ok(found)
}

/// Builds a query for the pending requests that change the same thing.
pub fn select_pending(organization: OrganizationId, supersede_key: String, now: Timestamp) -> Select<requests::Entity> {
    requests::Entity::find()
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::SupersedeKey.eq(supersede_key))
        // Without a range of numbers, SQLite would use the index of all deadlines.
        .filter(requests::Column::Number.gt(0))
        .filter(requests::Column::State.eq(StateName::Pending.into_str()))
        .filter(requests::Column::Deadline.gt(now))
}

/// Returns the requests for the same thing from later runs of this one's branch.
pub(crate) async fn from_later_runs(
    tx: &Tx,
    organization: OrganizationId,
    own: &Contender,
    now: Timestamp,
) -> Result<Vec<Contender>, Error> {
    use requests::Column as C;
    let (Some(key), Some(rank)) = (&own.key, &own.verified_run.rank) else { return Ok(Vec::new()) };
    let of_branch = contenders::select(organization).filter(C::SupersedeKey.eq(key)).filter(C::Branch.eq(&rank.branch));
    contenders::fetch(tx, of_branch.filter(C::RunId.gt(rank.run_id)), now).await
}

/// Returns a request for the same thing and leg that a later run of another branch has started since `own_success`.
pub(crate) async fn started_on_other_branch(
    tx: &Tx,
    organization: OrganizationId,
    own: &Contender,
    own_success: u64,
    now: Timestamp,
) -> Result<Vec<Contender>, Error> {
    use requests::Column as C;
    let (Some(key), Some(rank)) = (&own.key, &own.verified_run.rank) else { return Ok(Vec::new()) };
    let started = [StateName::Executing, StateName::Succeeded, StateName::Failed].map(<&str>::from);
    let has_started = Condition::all()
        .add(C::Branch.ne(&rank.branch))
        .add(C::RunId.gt(rank.run_id))
        .add(C::State.is_in(started))
        .add_option(own.verified_run.leg.as_ref().map(|leg| C::Leg.is_null().or(C::Leg.eq(leg))));
    let since = contenders::select(organization)
        .filter(C::SupersedeKey.eq(key))
        .filter(C::Number.gt(own_success.cast_signed()));
    contenders::fetch(tx, since.filter(likely(has_started)).limit(1), now).await
}

/// Returns the id and number of the request that keeps this one from running, and of several the last to do so.
/// It's one that [holds](Contender::holds) it, any that break-glass let through since its opening, or a recorded outage.
pub(crate) async fn find_newer_run(
    tx: &Tx,
    organization: OrganizationId,
    request: &Request,
    cutoff: Cutoff,
    now: Timestamp,
) -> Result<Option<(RequestId, u64)>, Error> {
    use requests::Column as C;
    let mut own = request.contender(now);
    let select = |is_override: bool| {
        let claim = requests::Entity::belongs_to(claims::Entity).from(C::Id).to(claims::Column::RequestId);
        contenders::select(organization)
            .column(C::OpenedAt)
            .column(claims::Column::ClaimedAt)
            .column_as(Expr::value(is_override), "is_override")
            .join(JoinType::LeftJoin, claim.into())
    };
    // Break-glass and an outage change the target out of order, so they count whichever request is newer.
    let has_run = StateName::ALL.into_iter().filter(|state| state.has_run()).map(<&str>::from);
    let overrides = select(true).filter(C::State.is_in(has_run)).filter(contenders::is_not_apart_from(request.id));
    let mut parts = Vec::from_iter(request.outage_record.map(|record| overrides.clone().filter(C::Id.eq(record.0))));
    if let Some(key) = &own.key {
        // Two parts, so that each has an index that skips the target's past. `||` keeps the second from using the first's.
        let first = request.verified_run.late_behind.unwrap_or(own.number + 1).cast_signed();
        let mut newer = select(false).filter(C::SupersedeKey.eq(key)).filter(C::Number.gte(first));
        if request.verified_run.plan.is_none() {
            newer = newer.filter(claims::Column::ClaimedAt.is_not_null().or(C::Number.lt(own.number.cast_signed())));
        }
        parts.push(newer);
        if cutoff.since.is_some() {
            let let_through =
                overrides.filter(C::WaitedUntil.gte(request.opened_at)).filter(C::SessionId.is_not_null());
            parts.push(let_through.filter(Expr::cust("aim || ''").eq(key)));
        }
    }
    let mut parts = parts.into_iter().map(QueryTrait::into_query);
    let Some(mut query) = parts.next() else { return Ok(None) };
    query.unions(parts.map(|part| (UnionType::All, part)));
    let rows = tx.query_all(&query).await?;
    let others: Vec<Contender> = rows.iter().map(|row| contenders::from_row(row, now)).collect::<Result<_, _>>()?;
    own.check_confirmation(others.iter());

    let mut last = None;
    for (row, other) in rows.iter().zip(&others) {
        let claimed_at: Option<Timestamp> = row.try_get_by("claimed_at")?;
        let is_override: bool = row.try_get_by("is_override")?;
        if is_override || other.holds(claimed_at, &own, cutoff) {
            let held_since = if other.holds_plan(&own, cutoff) { row.try_get_by("opened_at")? } else { claimed_at };
            last = std::cmp::max(last, Some((held_since, other.number, other.id)));
        }
    }
    Ok(last.map(|(_, number, id)| (id, number)))
}

/// Returns the newest open request that supersedes an approved one, unless a request already holds that.
pub(crate) async fn find_newer_pending(
    tx: &Tx,
    loaded: &LoadedRequest,
    now: Timestamp,
) -> Result<Option<RequestRef>, Error> {
    use requests::Column as C;
    let request = &loaded.request;
    if request.state_at(now) != StateName::Approved || request.ran_since.is_some() || loaded.hints.absent.newer_run {
        return Ok(None);
    }

    let mut query = Query::select();
    query
        .columns([(RIVAL, C::Id), (RIVAL, C::Number)])
        .from(requests::Entity)
        .from_as(requests::Entity, RIVAL)
        .and_where(C::Id.eq(request.id.0))
        .and_where(Expr::cust("rival.state || '' IN ('pending', 'approved')"))
        .and_where(rival_supersedes(Expr::value(now)))
        .order_by((RIVAL, C::Number), Order::Desc)
        .limit(1);
    let Some(row) = tx.query_all(&query).await?.pop() else { return Ok(None) };
    let number: i64 = row.try_get_by("number")?;
    Ok(Some(RequestRef { id: RequestId(row.try_get_by("id")?), number: number.unsigned_abs() }))
}

/// Returns the run that has made each of these approvals outdated, if there is one.
pub(crate) async fn find_outdating_runs(
    tx: &Tx,
    organization: OrganizationId,
    listed: &[Request],
    now: Timestamp,
) -> Result<BTreeMap<RequestId, RequestRef>, Error> {
    use requests::Column as C;
    let approved = listed.iter().filter(|request| request.state_at(now) == StateName::Approved);
    let ids = Vec::from_iter(approved.map(|request| request.id.0));
    let mut outdated = BTreeMap::new();
    if ids.is_empty() {
        return Ok(outdated);
    }

    // Few approvals have a newer run, so one statement rules out the others.
    let mut query = Query::select();
    query
        .distinct()
        .column((requests::Entity, C::Id))
        .from(requests::Entity)
        .from_as(requests::Entity, RIVAL)
        .and_where(C::Id.is_in(ids))
        .and_where(Expr::cust("rival.state || '' IN ('executing', 'succeeded', 'failed')"))
        .and_where(rival_supersedes(Expr::value(now)));
    for row in tx.query_all(&query).await? {
        let id = RequestId(row.try_get_by("id")?);
        let request = read_loaded(tx, Reader::system(organization), id, now).await?.request;
        let newer = request.ran_since.filter(|_| request.out_of_date_by().is_some());
        outdated.extend(newer.map(|(newer, number)| (id, RequestRef { id: newer, number })));
    }
    Ok(outdated)
}

/// Returns the request that supersedes an open release, if the two only lack legs to stay apart.
pub(crate) async fn find_other_part(
    tx: &Tx,
    loaded: &LoadedRequest,
    now: Timestamp,
) -> Result<Option<RequestRef>, Error> {
    let Some((id, number)) = loaded.request.ran_since.or(loaded.request.superseded_by) else { return Ok(None) };
    // Only an ID token makes a leg count.
    let can_name_leg = |release: &LoadedRequest| {
        release.request.verified_run.run.is_some() && release.request.verified_run.leg.is_none()
    };
    if !can_name_leg(loaded) || !loaded.hints.is_release {
        return Ok(None);
    }

    let newer = read_loaded(tx, Reader::system(loaded.organization), id, now).await?;
    let outlines = loaded.hints.outline()?.zip(newer.hints.outline()?);
    let needs_leg = can_name_leg(&newer) && outlines.is_some_and(|(own, other)| own.needs_leg_beside(&other));
    Ok(needs_leg.then_some(RequestRef { id, number }))
}

/// Extends a query of requests: joins each pending request with the newest request that supersedes it.
pub(in crate::store) fn join_superseding_request(query: &mut SelectStatement, now: Expr) {
    use requests::Column as C;
    // Not `LIMIT`, whose value would be a parameter. For a target with a long past, PostgreSQL would then expect many rows
    // from a stored plan, and plan the statement again on every run.
    let mut newest = Query::select();
    newest
        .expr(Expr::col((RIVAL, C::Number)).max())
        .from_as(requests::Entity, RIVAL)
        .and_where(C::State.eq(StateName::Pending.into_str()))
        .and_where(rival_supersedes(now));
    let is_in_organization = Expr::col(("newer", C::OrganizationId)).equals((requests::Entity, C::OrganizationId));
    let is_newest = Expr::col(("newer", C::Number)).eq(Expr::from(SubQueryStatement::from(newest)));
    query
        .expr_as(Expr::col(("newer", C::Id)), "newer_id")
        .expr_as(Expr::col(("newer", C::Number)), "newer_number")
        .join_as(JoinType::LeftJoin, requests::Entity, "newer", is_in_organization.and(is_newest));
}

/// Reads the id and number of the request that [`join_superseding_request`] joined to a row.
pub(in crate::store) fn superseding_request_from_row(row: &QueryResult) -> Result<Option<(RequestId, u64)>, Error> {
    let Some(id): Option<Uuid> = row.try_get_by("newer_id")? else { return Ok(None) };
    let number: i64 = row.try_get_by("newer_number")?;
    Ok(Some((RequestId(id), u64::try_from(number).or_internal()?)))
}
