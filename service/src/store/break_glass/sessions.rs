//! Inserts, loads and ends break-glass sessions.

use super::{
    C, StoredSession, has_ended_by, json, load_with_reviews, rows, select_for_organization, session_from_row,
    stored_from_row,
};
use crate::store::Tx;
use crate::store::audit::events;
use crate::store::requests::search::likely;
use crate::{Error, OrInternal};
use governance::break_glass::{Limits, OwedReview, Session, SessionHistory, SessionTransition};
use governance::ids::{BreakGlassSessionId, MemberId, OrganizationId, RequestId};
use governance::reporting::evidence::Evidence;
use governance::wire::break_glass::StatedPeriod;
use governance::{Facts, Resources, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ActiveModelTrait, ColumnTrait, EntityTrait, PaginatorTrait, QueryFilter, QueryOrder, QuerySelect, Set};
use std::collections::BTreeSet;

/// Returns the sessions whose end isn't recorded yet, ordered by id.
pub async fn list_unended(tx: &Tx, organization: OrganizationId) -> Result<Vec<Session>, Error> {
    let rows =
        select_for_organization(organization).filter(C::EndedAt.is_null()).order_by_asc(C::Id).all(&**tx).await?;
    rows.iter().map(session_from_row).collect()
}

/// Loads a session. To change it, lock the organization first.
pub async fn read(tx: &Tx, organization: OrganizationId, id: BreakGlassSessionId) -> Result<StoredSession, Error> {
    let row = select_for_organization(organization).filter(C::Id.eq(id.0)).one(&**tx).await?;
    load_with_reviews(tx, row.into_iter().collect()).await?.pop().ok_or(Error::NotFound(t!(errors.break_glass_session)))
}

pub async fn read_many(
    tx: &Tx,
    organization: OrganizationId,
    ids: &BTreeSet<BreakGlassSessionId>,
) -> Result<Vec<StoredSession>, Error> {
    let query = rows::Entity::find().filter(C::Id.is_in(ids.iter().map(|id| id.0)));
    load_with_reviews(tx, query.filter(likely(C::OrganizationId.eq(organization.0))).all(&**tx).await?).await
}

/// Like [`read`], with one statement less.
pub async fn read_without_follow_ups(
    tx: &Tx,
    organization: OrganizationId,
    id: BreakGlassSessionId,
) -> Result<StoredSession, Error> {
    let row = select_for_organization(organization).filter(C::Id.eq(id.0)).one(&**tx).await?;
    stored_from_row(&row.ok_or(Error::NotFound(t!(errors.break_glass_session)))?, Vec::new())
}

/// Finds the session that a break-glass request started, if any.
pub async fn find_by_request(
    tx: &Tx,
    organization: OrganizationId,
    request: RequestId,
) -> Result<Option<StoredSession>, Error> {
    let row = select_for_organization(organization).filter(C::RequestId.eq(request.0)).one(&**tx).await?;
    Ok(load_with_reviews(tx, row.into_iter().collect()).await?.pop())
}

/// Loads the part of a member's session history that `limits` apply to. `month_start` is the start of the current
/// month.
pub async fn load_history(
    tx: &Tx,
    organization: OrganizationId,
    holder: MemberId,
    (limits, month_start): (&Limits, Timestamp),
    at: Timestamp,
) -> Result<SessionHistory, Error> {
    let holder_sessions = || select_for_organization(organization).filter(C::HolderId.eq(holder.0));
    let this_month = holder_sessions().filter(C::StartedAt.gte(month_start)).count(&**tx).await?;
    // Recording an outage must not start a pause, because the incident can still go on.
    let last = holder_sessions().filter(C::StatedFrom.is_null()).filter(has_ended_by(at)).order_by_desc(C::StartedAt);
    let last = last.limit(1).one(&**tx).await?.map(|row| session_from_row(&row)).transpose()?;
    let unreviewed = holder_sessions().filter(C::ReviewedAt.is_null()).order_by_asc(C::StartedAt).all(&**tx).await?;
    let unreviewed: Vec<Session> = unreviewed.iter().map(session_from_row).collect::<Result<_, _>>()?;
    Ok(SessionHistory {
        last_end: last.map(|session| session.end_time()),
        this_month: u32::try_from(this_month).or_internal()?,
        owed: unreviewed.iter().filter_map(|session| OwedReview::for_session(session, limits, at)).collect(),
    })
}

/// Inserts a session and appends its events. Fails with [`Error::Conflict`] if the holder already has an active
/// session.
pub async fn insert(tx: &Tx, organization: OrganizationId, step: &SessionTransition) -> Result<(), Error> {
    to_row(organization, &step.session)?.insert(&**tx).await?;
    let evidence = vec![Evidence::for_session_start(&step.session.grant)];
    events::append_with_evidence(tx, organization, step.events(), evidence).await.map(drop)
}

/// Inserts a session that was recorded after an outage, and has already ended.
pub async fn insert_recorded(
    tx: &Tx,
    organization: OrganizationId,
    step: &SessionTransition,
    stated: StatedPeriod,
    resources: &Resources,
) -> Result<(), Error> {
    let (stated_from, stated_until) = (Set(Some(stated.from)), Set(Some(stated.until)));
    rows::ActiveModel { stated_from, stated_until, ..to_row(organization, &step.session)? }.insert(&**tx).await?;
    let evidence = vec![Evidence::for_recorded_session(stated, &step.session.grant, resources); step.events().len()];
    events::append_with_evidence(tx, organization, step.events(), evidence).await.map(drop)
}

/// Saves an active session's wider grant, and appends its event. The organization must be locked.
pub async fn widen(tx: &Tx, organization: OrganizationId, step: &SessionTransition) -> Result<(), Error> {
    let Session { id, grant, .. } = &step.session;
    rows::Entity::update_many()
        .col_expr(C::Actions, Expr::value(json::serialize(&grant.actions)?))
        .col_expr(C::Scope, Expr::value(json::serialize(&grant.scope)?))
        .filter(C::Id.eq(id.0))
        .exec(&**tx)
        .await?;
    events::append_with_evidence(tx, organization, step.events(), vec![Evidence::for_addition(grant)]).await.map(drop)
}

fn to_row(organization: OrganizationId, session: &Session) -> Result<rows::ActiveModel, Error> {
    Ok(rows::ActiveModel {
        id: Set(session.id.0),
        organization_id: Set(organization.0),
        holder_id: Set(session.holder.0),
        request_id: Set(session.request.0),
        actions: Set(json::serialize(&session.grant.actions)?),
        scope: Set(json::serialize(&session.grant.scope)?),
        tokens: Set(json::serialize(&session.grant.tokens)?),
        reason: Set(session.reason.clone()),
        started_at: Set(session.started_at),
        ends_at: Set(session.ends_at),
        ended_at: Set(session.end.as_ref().map(|end| end.at)),
        review_due_at: Set(session.end.as_ref().map(|end| end.review_due)),
        revoked_by: Set(None),
        revoked_because: Set(String::new()),
        reminded_at: Set(None),
        overdue_at: Set(None),
        reviewed_at: Set(None),
        reviewed_by: Set(None),
        account: Set(String::new()),
        justified: Set(None),
        stated_from: Set(None),
        stated_until: Set(None),
    })
}

/// Records the end of a session if it has expired and has no recorded end. The organization must be locked.
pub async fn end_if_due(
    tx: &Tx,
    organization: OrganizationId,
    session: &Session,
    facts: &Facts,
    at: Timestamp,
) -> Result<(), Error> {
    match session.clone().expire(facts, at) {
        Some(step) => end(tx, organization, &step).await,
        None => Ok(()),
    }
}

/// Records the end of a session and appends its events. The organization must be locked.
///
/// Fails with [`Error::Conflict`] if the end is already recorded.
pub async fn end(tx: &Tx, organization: OrganizationId, step: &SessionTransition) -> Result<(), Error> {
    let end = step
        .session
        .end
        .as_ref()
        .ok_or_else(|| Error::internal("failed to end a break-glass session: it has no end time"))?;
    let changed = rows::Entity::update_many()
        .col_expr(C::EndedAt, Expr::value(end.at))
        .col_expr(C::ReviewDueAt, Expr::value(end.review_due))
        .col_expr(C::RevokedBy, Expr::value(end.revoked.as_ref().map(|(by, _)| by.0)))
        .col_expr(C::RevokedBecause, Expr::value(end.revoked.as_ref().map_or("", |(_, because)| because.as_str())))
        .filter(C::Id.eq(step.session.id.0))
        .filter(C::EndedAt.is_null())
        .exec(&**tx)
        .await?;
    if changed.rows_affected != 1 {
        return Err(Error::Conflict(t!(break_glass.just_ended).to_owned()));
    }
    events::append(tx, organization, step.events()).await.map(drop)
}
