//! Alerts: events that members must see. They are written together with the event, regardless of the actor, and can't
//! be turned off.

use super::{mails, slack};
use crate::store::audit::log;
use crate::store::entities::{alerts, events, requests};
use crate::store::organization::facts;
use crate::store::{Reader, Tx, break_glass};
use crate::{Caller, Error};
use alerts::Column as C;
use governance::break_glass::Session;
use governance::event::{Alert, BYPASS_BURST, Event, EventKind, affected_members, alert_recipients};
use governance::ids::{BreakGlassSessionId, EventId, MemberId, OrganizationId};
use governance::reporting::evidence::Evidence;
use governance::wire::notifications::AlertView;
use governance::{Permission, Timestamp};
use sea_orm::sea_query::Expr;
use sea_orm::{ColumnTrait, EntityTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Set};
use std::collections::BTreeMap;
use uuid::Uuid;

pub(in crate::store) struct AppendedEvent<'a> {
    pub event: &'a Event,
    pub evidence: &'a Evidence,
    pub id: EventId,
    pub sequence: i64,
}

/// Inserts the alerts for newly appended events, and queues their messages.
pub(in crate::store) async fn raise(
    tx: &Tx,
    organization: OrganizationId,
    appended: impl Iterator<Item = AppendedEvent<'_>>,
) -> Result<(), Error> {
    let all = Vec::from_iter(appended);
    // The steps of one change of policies share an alert.
    let first_loss = all.iter().find(|one| one.evidence.loses_protection_in_production()).map(|one| one.id);
    let mut appended = Vec::new();
    for one in all {
        let Event { concerns, detail, .. } = one.event;
        let has_audience = Alert::for_kind(detail.kind()).is_some() || first_loss == Some(one.id);
        let can_alert = has_audience
            || concerns.is_some()
            || !detail.parties().is_empty()
            || one.evidence.has_arranged_approval()
            || one.evidence.has_refused_token();
        if can_alert && !continues_burst(tx, organization, one.event).await? {
            appended.push(one);
        }
    }
    if appended.is_empty() {
        return Ok(());
    }
    let roster = facts::roster(tx, organization).await?;
    let (mut mailed, mut rows) = (Vec::new(), Vec::new());
    for AppendedEvent { event, evidence, id, sequence } in appended {
        let mut members = alert_recipients(event.detail.kind(), &roster);
        if first_loss == Some(id) {
            members.extend(Alert::Security.recipients(&roster));
        }
        if let Some(request) = event.request.filter(|_| evidence.has_arranged_approval()) {
            // The alert names the request, which can be private.
            let request = crate::store::requests::read(tx, Reader::system(organization), request, event.at).await?;
            members.extend(
                Alert::Security.recipients(&roster).into_iter().filter(|id| request.is_readable_by(*id, &roster)),
            );
        }
        if let (EventKind::BreakGlassReviewDue, Some(session)) = (event.detail.kind(), event.session) {
            let mut involved =
                break_glass::bypassed_requesters(tx, [session]).await?.remove(&session).unwrap_or_default();
            involved.push(break_glass::read(tx, organization, session).await?.session.holder);
            members.retain(|member| !Session::involves(*member, &involved, &roster));
        }
        if evidence.has_refused_token() {
            let needed = [Permission::MembersManage, Permission::TokensManage];
            let can_replace = |id: &MemberId| needed.iter().all(|permission| roster.has_permission(*id, *permission));
            members.extend(roster.members().map(|member| member.id).filter(can_replace));
        }
        members.extend(affected_members(event, &roster));
        mailed.extend(members.iter().map(|member| (*member, id, event.at)));
        rows.extend(members.into_iter().map(|member| alerts::ActiveModel {
            organization_id: Set(organization.0),
            member_id: Set(member.0),
            event_id: Set(id.0),
            sequence: Set(sequence),
            read_at: Set(None),
        }));
    }
    for rows in rows.chunks(crate::store::MAX_ROWS_PER_STATEMENT) {
        alerts::Entity::insert_many(rows.to_vec()).exec_without_returning(&**tx).await?;
    }
    slack::queue::alerts(tx, organization, &mailed).await?;
    mails::enqueue_alerts(tx, organization, &mailed).await
}

/// Whether a cluster's gate bypassed approval within [`BYPASS_BURST`] of an alert for the same session and action on
/// the same target. One command can change hundreds of objects, and each is a request.
async fn continues_burst(tx: &Tx, organization: OrganizationId, event: &Event) -> Result<bool, Error> {
    // A bypass that concerns a requester was made by hand.
    let is_bypass = event.detail.kind() == EventKind::BreakGlassBypassed && event.concerns.is_none();
    let (true, Some(id)) = (is_bypass, event.request) else { return Ok(false) };
    let from_gate = requests::Column::Admission.is_not_null();
    let Some(request) = requests::Entity::find_by_id(id.0).filter(from_gate.clone()).one(&**tx).await? else {
        return Ok(false);
    };
    let burst = requests::Entity::find()
        .select_only()
        .column(requests::Column::Id)
        .filter(requests::Column::OrganizationId.eq(organization.0))
        .filter(requests::Column::SessionId.eq(request.session_id))
        .filter(requests::Column::Action.eq(request.action))
        .filter(requests::Column::TargetName.eq(request.target_name))
        .filter(requests::Column::OpenedAt.gt(event.at - BYPASS_BURST))
        .filter(from_gate);
    let its_events = events::Entity::find()
        .select_only()
        .column(events::Column::Id)
        .filter(events::Column::RequestId.in_subquery(burst.into_query()));
    Ok(alerts::Entity::find().filter(C::EventId.in_subquery(its_events.into_query())).one(&**tx).await?.is_some())
}

/// Returns the caller's alerts with a sequence below `before`, newest first.
pub async fn find(
    tx: &Tx,
    caller: &Caller,
    only_unread: bool,
    before: Option<i64>,
    limit: u64,
) -> Result<Vec<AlertView>, Error> {
    let mut query = select_for_caller(caller);
    if only_unread {
        query = query.filter(C::ReadAt.is_null());
    }
    if let Some(before) = before {
        query = query.filter(C::Sequence.lt(before));
    }
    let rows = query.order_by_desc(C::Sequence).limit(limit).all(&**tx).await?;
    let read: BTreeMap<Uuid, Option<Timestamp>> = rows.iter().map(|row| (row.event_id, row.read_at)).collect();
    let roster = facts::roster(tx, caller.organization).await?;
    let views = log::list_by_ids(tx, rows.iter().map(|row| row.event_id), &roster).await?;
    Ok(views.into_iter().map(|event| AlertView { read_at: read.get(&event.id).copied().flatten(), event }).collect())
}

/// Returns each member who was alerted about a break-glass session, with their total and read alert counts.
pub async fn counts_for_session(
    tx: &Tx,
    organization: OrganizationId,
    session: BreakGlassSessionId,
) -> Result<Vec<(MemberId, u64, u64)>, Error> {
    let rows: Vec<(Uuid, i64, i64)> = alerts::Entity::find()
        .select_only()
        .column(C::MemberId)
        .column_as(C::EventId.count(), "alerts")
        .column_as(C::ReadAt.count(), "read")
        .filter(C::EventId.in_subquery(select_session_event_ids(organization, session)))
        .group_by(C::MemberId)
        .order_by_asc(C::MemberId)
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().map(|(id, alerts, read)| (MemberId(id), alerts.unsigned_abs(), read.unsigned_abs())).collect())
}

/// Builds the query for the caller's unread alerts.
pub(in crate::store) fn select_unread(caller: &Caller) -> sea_orm::Select<alerts::Entity> {
    select_for_caller(caller).filter(C::ReadAt.is_null())
}

/// Returns the events of a break-glass session for which the caller has unread alerts.
pub async fn unread_for_session(tx: &Tx, caller: &Caller, session: BreakGlassSessionId) -> Result<Vec<EventId>, Error> {
    let ids: Vec<Uuid> = select_for_caller(caller)
        .select_only()
        .column(C::EventId)
        .filter(C::ReadAt.is_null())
        .filter(C::EventId.in_subquery(select_session_event_ids(caller.organization, session)))
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(ids.into_iter().map(EventId).collect())
}

pub async fn mark_read(tx: &Tx, caller: &Caller, selection: AlertSelection<'_>, now: Timestamp) -> Result<(), Error> {
    // Signal a change, so that the caller's other browser tabs refresh their unread count.
    tx.mark_changed(caller.organization);
    let update = alerts::Entity::update_many()
        .col_expr(C::ReadAt, Expr::value(now))
        .filter(C::MemberId.eq(caller.member.0))
        .filter(C::OrganizationId.eq(caller.organization.0))
        .filter(C::ReadAt.is_null());
    let update = match selection {
        AlertSelection::Events(ids) => update.filter(C::EventId.is_in(ids.iter().map(|id| id.0))),
        AlertSelection::Until(sequence) => update.filter(C::Sequence.lte(sequence)),
    };
    update.exec(&**tx).await?;
    Ok(())
}

#[derive(Clone, Copy, Debug)]
pub enum AlertSelection<'a> {
    Events(&'a [EventId]),
    /// The alerts of all events up to and including this sequence.
    Until(i64),
}

fn select_for_caller(caller: &Caller) -> sea_orm::Select<alerts::Entity> {
    alerts::Entity::find().filter(C::MemberId.eq(caller.member.0)).filter(C::OrganizationId.eq(caller.organization.0))
}

/// Builds a subquery for the ids of a break-glass session's events.
fn select_session_event_ids(
    organization: OrganizationId,
    session: BreakGlassSessionId,
) -> sea_orm::sea_query::SelectStatement {
    events::Entity::find()
        .select_only()
        .column(events::Column::Id)
        .filter(events::Column::OrganizationId.eq(organization.0))
        .filter(events::Column::SessionId.eq(session.0))
        .into_query()
}
