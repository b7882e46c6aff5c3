//! Lists a member's own notifications, and marks them as read.

use crate::store::Tx;
use crate::store::database::json;
use crate::store::entities::{events, notifications, requests};
use crate::store::organization::{actions, facts};
use crate::store::outgoing::alerts;
use crate::store::outgoing::request_jobs::{self, RequestJob};
use crate::store::requests::superseding;
use crate::{Caller, Error, OrInternal, System};
use chrono::DateTime;
use governance::delivery::pipelines::MAX_CLAIM_DELAY;
use governance::event::{AttributedEvent, EventDetail, EventKind, Notice, NotificationKind};
use governance::ids::{EventId, MemberId, NotificationId, RequestId};
use governance::request::{State, StateName, Unasked};
use governance::wire::Ref;
use governance::wire::notifications::{NotificationView, NotifiedRequest};
use governance::wire::requests::request_url;
use governance::{Roster, Timestamp};
use notifications::Column as C;
use sea_orm::sea_query::{Asterisk, Expr, Func, Query, SelectStatement, SubQueryStatement};
use sea_orm::{
    ColumnTrait, Condition, ConnectionTrait, EntityTrait, FromQueryResult, QueryFilter, QueryOrder, QuerySelect,
    QueryTrait, Select, UpdateMany,
};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;
use uuid::Uuid;

const MAX_BATCH_SIZE: u64 = 1_000;

/// A notification's position in the list, formatted as `<microseconds>_<id>`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotificationCursor {
    pub at: Timestamp,
    pub id: NotificationId,
}

impl fmt::Display for NotificationCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}_{}", self.at.timestamp_micros(), self.id)
    }
}

impl FromStr for NotificationCursor {
    type Err = ();
    fn from_str(text: &str) -> Result<Self, ()> {
        let (at, id) = text.split_once('_').ok_or(())?;
        let at = at.parse().ok().and_then(DateTime::from_timestamp_micros).ok_or(())?;
        Ok(Self { at, id: id.parse().map_err(|_| ())? })
    }
}

/// Returns a page of the caller's notifications, the newest first. Skips those about requests that the caller can no
/// longer read, and returns their ids second.
pub async fn find(
    tx: &Tx,
    caller: &Caller,
    unread: bool,
    mut before: Option<NotificationCursor>,
    limit: u64,
    now: Timestamp,
) -> Result<(Vec<notifications::Model>, Vec<NotificationId>), Error> {
    let page_size = usize::try_from(limit).unwrap_or(usize::MAX);
    let (mut found, mut skipped, mut batch_size) = (Vec::new(), Vec::new(), limit.min(MAX_BATCH_SIZE));
    loop {
        let mut query = select_for_caller(caller);
        if unread {
            query = query.filter(C::ReadAt.is_null());
        }
        if let Some(NotificationCursor { at, id }) = before {
            let same = Condition::all().add(C::At.eq(at)).add(C::Id.lt(id.0));
            query = query.filter(C::At.lte(at)).filter(Condition::any().add(C::At.lt(at)).add(same));
        }
        let mut rows = query.order_by_desc(C::At).order_by_desc(C::Id).limit(batch_size).all(&**tx).await?;
        let is_last = (rows.len() as u64) < batch_size;
        before = rows.last().map(|row| NotificationCursor { at: row.at, id: row.id.into() });
        let mut ids = BTreeSet::from_iter(rows.iter().map(|row| NotificationId(row.id)));
        caller.reader().retain(tx, &mut rows, |row| Some(RequestId(row.request_id)), now).await?;
        rows.iter().for_each(|row| _ = ids.remove(&NotificationId(row.id)));
        skipped.extend(ids);
        found.extend(rows);
        if is_last || found.len() >= page_size {
            found.truncate(page_size);
            return Ok((found, skipped));
        }
        batch_size = (batch_size * 4).min(MAX_BATCH_SIZE);
    }
}

/// Returns the caller's notifications about these requests.
pub async fn for_requests(
    tx: &Tx,
    caller: &Caller,
    requests: impl IntoIterator<Item = RequestId>,
) -> Result<Vec<notifications::Model>, Error> {
    Ok(select_for_caller(caller).filter(C::RequestId.is_in(requests.into_iter().map(|id| id.0))).all(&**tx).await?)
}

/// Whether a message that was queued for `event` is still worth sending, given its notification as it is now.
pub async fn is_still_news(
    tx: &Tx,
    notification: &notifications::Model,
    event: Option<EventId>,
) -> Result<bool, Error> {
    match event {
        // A routine run can replace an approval within a second, and sends nothing itself. The requester must still hear.
        Some(event)
            if notification.kind == NotificationKind::Decided.into_str() && notification.event_id != Some(event.0) =>
        {
            let query = events::Entity::find_by_id(event.0).select_only().column(events::Column::Kind);
            let kind: Option<String> = query.into_tuple().one(&**tx).await?;
            Ok([EventKind::RequestApproved, EventKind::RequestReady]
                .iter()
                .any(|news| kind.as_deref() == Some(news.key())))
        }
        _ => Ok(notification.read_at.is_none()),
    }
}

#[derive(Clone, Debug)]
pub struct UnreadCounts {
    /// The unread notifications that weren't counted, as in [`find`].
    pub skipped: Vec<NotificationId>,
    pub notifications: u64,
    pub alerts: u64,
}

/// Counts the caller's unread notifications and alerts in one statement, since every page shows both. Each count stops
/// at `max_count`.
pub async fn count_unread(
    tx: &Tx,
    caller: &Caller,
    max_count: Option<u64>,
    now: Timestamp,
) -> Result<UnreadCounts, Error> {
    // A member can have thousands of unread rows. Leave out the organization, which the member implies, to allow an
    // index-only scan.
    let unread_rows = notifications::Entity::find().filter(C::MemberId.eq(caller.member.0)).filter(C::ReadAt.is_null());
    let count = |mut rows: SelectStatement| {
        rows.clear_selects().expr(Expr::value(1));
        if let Some(max_count) = max_count {
            rows.limit(max_count);
        }
        let mut count = Query::select();
        count.expr(Func::count(Expr::col(Asterisk))).from_subquery(rows, "unread");
        Expr::from(SubQueryStatement::from(count))
    };
    let mut query = Query::select();
    query.expr(count(unread_rows.into_query())).expr(count(alerts::select_unread(caller).into_query()));
    let counts = tx.query_one(&query).await?.ok_or_else(|| Error::internal("the count query returned no row"))?;
    let (notifications, alerts): (i64, i64) = counts.try_get_many_by_index()?;
    let (mut notifications, mut skipped) = (notifications.unsigned_abs(), Vec::new());
    if notifications > 0 && caller.reader().limit(tx).await?.is_some() {
        let found = find(tx, caller, true, None, max_count.unwrap_or(u64::MAX), now).await?;
        (notifications, skipped) = (found.0.len() as u64, found.1);
    }
    Ok(UnreadCounts { skipped, notifications, alerts: alerts.unsigned_abs() })
}

pub async fn has_unread_for_request(tx: &Tx, caller: &Caller, request: RequestId) -> Result<bool, Error> {
    let query = select_for_caller(caller).filter(C::RequestId.eq(request.0)).filter(C::ReadAt.is_null());
    Ok(query.limit(1).one(&**tx).await?.is_some())
}

/// Marks these notifications as read. Ignores ids that belong to other members.
pub async fn mark_read(tx: &Tx, caller: &Caller, ids: &[NotificationId], now: Timestamp) -> Result<(), Error> {
    mark_read_statement(tx, caller, now).filter(C::Id.is_in(ids.iter().map(|id| id.0))).exec(&**tx).await?;
    Ok(())
}

/// Marks all the caller's notifications as read, except those newer than `until`.
pub async fn mark_all_read(tx: &Tx, caller: &Caller, until: Option<Timestamp>, now: Timestamp) -> Result<(), Error> {
    let until = until.map_or(Condition::all(), |until| Condition::all().add(C::At.lte(until)));
    mark_read_statement(tx, caller, now).filter(until).exec(&**tx).await?;
    Ok(())
}

pub async fn mark_read_for_request(tx: &Tx, caller: &Caller, request: RequestId, now: Timestamp) -> Result<(), Error> {
    mark_read_statement(tx, caller, now).filter(C::RequestId.eq(request.0)).exec(&**tx).await?;
    Ok(())
}

fn select_for_caller(caller: &Caller) -> Select<notifications::Entity> {
    notifications::Entity::find()
        .filter(C::MemberId.eq(caller.member.0))
        .filter(C::OrganizationId.eq(caller.organization.0))
}

fn mark_read_statement(tx: &Tx, caller: &Caller, now: Timestamp) -> UpdateMany<notifications::Entity> {
    // Make the reader's other tabs refresh their counts.
    tx.mark_changed(caller.organization);
    notifications::Entity::update_many()
        .col_expr(C::ReadAt, Expr::value(now))
        .filter(C::MemberId.eq(caller.member.0))
        .filter(C::OrganizationId.eq(caller.organization.0))
        .filter(C::ReadAt.is_null())
}

/// Builds the views of notifications for their recipient.
pub async fn build_views(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    rows: Vec<notifications::Model>,
) -> Result<Vec<NotificationView>, Error> {
    Ok(build_views_with_outcomes(tx, system, caller, rows).await?.into_iter().map(|message| message.view).collect())
}

/// A notification, with what an email or a direct message adds.
pub struct NotificationMessage {
    pub view: NotificationView,
    /// See [`Notice::outcome_phrase`].
    pub outcome_phrase: Option<&'static str>,
    /// The event's text, as plain text.
    pub quote: Option<String>,
    /// The job or its run at the code host, if no job is waiting for the approved request.
    pub rerun_url: Option<String>,
}

/// Builds the views of notifications for emails and direct messages.
pub async fn build_views_with_outcomes(
    tx: &Tx,
    system: &System,
    caller: &Caller,
    rows: Vec<notifications::Model>,
) -> Result<Vec<NotificationMessage>, Error> {
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    let notified_events = NotificationEvents::load(tx, caller, &rows).await?;
    let id_filter = requests::Column::Id.is_in(rows.iter().map(|row| row.request_id));
    let mut query = requests::Entity::find().filter(id_filter).into_query();
    superseding::join_superseding_request(&mut query, Expr::value(system.now()));
    let mut requests = BTreeMap::new();
    for found in tx.query_all(&query).await? {
        let request = requests::Model::from_query_result(&found, "")?;
        requests.insert(request.id, (request, superseding::superseding_request_from_row(&found)?));
    }
    let approved_jobs = requests.values().map(|(request, _)| request);
    let approved_jobs = approved_jobs.filter(|request| request.run.is_some() && is_ready(request, system.now()));
    let jobs = request_jobs::find_many(tx, approved_jobs.map(|request| request.id).collect()).await?;
    let rejected = requests.values().filter(|(request, _)| request.state == StateName::Rejected.into_str());
    let reasons = rejection_reasons(tx, rejected.map(|(request, _)| request.id).collect()).await?;
    let view = |row: notifications::Model| {
        let reason = reasons.get(&row.request_id).filter(|_| row.kind == NotificationKind::Decided.into_str());
        let request = requests.get(&row.request_id);
        let (request, newest) = request.ok_or_else(|| Error::internal("a notification's request is missing"))?;
        let mut message = build_view(
            row,
            request,
            jobs.get(&request.id),
            newest.map(|(_, number)| number),
            &notified_events,
            system,
            caller,
        )?;
        message.view.text = message.view.text.or_else(|| reason.cloned());
        Ok(message)
    };
    rows.into_iter().map(view).collect()
}

/// The event of a rejection has no text, because the review before it has the reason.
async fn rejection_reasons(tx: &Tx, requests: Vec<Uuid>) -> Result<BTreeMap<Uuid, String>, Error> {
    use crate::store::entities::reviews::{Column, Entity};
    if requests.is_empty() {
        return Ok(BTreeMap::new());
    }
    let query = Entity::find().filter(Column::RequestId.is_in(requests)).filter(Column::Comment.ne(""));
    let found = query.filter(Column::Verdict.eq("reject")).all(&**tx).await?;
    Ok(found.into_iter().map(|review| (review.request_id, review.comment)).collect())
}

fn build_view(
    row: notifications::Model,
    request: &requests::Model,
    job: Option<&RequestJob>,
    superseded_by: Option<u64>,
    notified_events: &NotificationEvents,
    system: &System,
    caller: &Caller,
) -> Result<NotificationMessage, Error> {
    let is_requester = request.requester_id == caller.member.0;
    let has_started_job =
        is_requester || notified_events.roster.co_requester(RequestId(request.id)) == Some(caller.member);
    let has_rerun_failed = job.is_some_and(|job| job.rerun.failure.is_some());
    // In an emergency, people shouldn't have to wait for the re-run to fail.
    let is_left_to_rerun = job.is_some_and(|job| job.rerun.next_at.is_some()) && request.session_id.is_none();
    let is_missing = has_started_job && !is_left_to_rerun && is_job_missing(&row, request, system.now());
    let needs_rerun = row.kind == NotificationKind::Decided.into_str() && (is_missing || has_rerun_failed);
    let rerun_url = if needs_rerun { job.map(|job| job.link().url).or_else(|| request.run.clone()) } else { None };
    let request = request_summary(system, request)?;
    let kind: NotificationKind =
        row.kind.parse().map_err(|_| Error::internal("a stored notification has an unknown kind"))?;
    let notice = Notice {
        kind,
        own: is_requester,
        pending: request.state == StateName::Pending,
        deed: notified_events.attributed_event(row.event_id, caller),
        handled: row.handled_at.map(|_| notified_events.attributed_event(row.handled_by, caller)),
        superseded_by,
    };
    let (outcome_phrase, quote) = (notice.outcome_phrase(), notice.plain_text());
    let sentence = match &row.unasked {
        Some(reason) if row.handled_at.is_none() => json::deserialize::<Unasked>(reason)?.sentence().to_owned(),
        _ => notice.sentence(),
    };
    let view = NotificationView {
        id: NotificationId(row.id),
        kind,
        at: row.at,
        // The event of a failed re-run has its own advice.
        sentence: if needs_rerun && !has_rerun_failed { t!(requests.rerun_job, sentence) } else { sentence },
        text: notice.text().map(str::to_owned),
        actor: notified_events.actor(row.event_id),
        request,
        read_at: row.read_at,
        handled_at: row.handled_at,
    };
    Ok(NotificationMessage { view, outcome_phrase, quote, rerun_url })
}

/// Whether a job's request can run, and no job has claimed it since the notification.
fn is_job_missing(row: &notifications::Model, request: &requests::Model, now: Timestamp) -> bool {
    let is_for_job = request.opened_by_id.is_some() && request.admission.is_none();
    is_for_job && is_ready(request, now) && now - row.at >= MAX_CLAIM_DELAY
}

fn is_ready(request: &requests::Model, now: Timestamp) -> bool {
    let is_approved = request.state == StateName::Approved.into_str() && request.deadline > Some(now);
    let is_outdated = request.overtaken_by_id.is_some() || request.outage_record_id.is_some();
    is_approved && request.wait_state.is_none() && !is_outdated
}

fn request_summary(system: &System, request: &requests::Model) -> Result<NotifiedRequest, Error> {
    let state: State = json::deserialize(&request.state_detail)?;
    let deadline = state.deadline();
    let is_expired = deadline.is_some_and(|deadline| system.now() >= deadline);
    let (action, definition) = actions::parse_with_definition(&request.action, request.action_definition.as_deref())?;
    Ok(NotifiedRequest {
        id: RequestId(request.id),
        number: u64::try_from(request.number).or_internal()?,
        action,
        verb: definition.verb.into_owned(),
        target: request.target_name.clone(),
        state: if is_expired { StateName::Expired } else { state.name() },
        expires_at: deadline.filter(|_| !is_expired),
        url: request_url(system.base_url(), RequestId(request.id)),
    })
}

/// The events that notifications refer to, with the roster for naming their actors.
struct NotificationEvents {
    /// The actor and details of each event, by id. The details are `None` if they are unreadable.
    events: BTreeMap<Uuid, (Option<Uuid>, Option<EventDetail>)>,
    roster: Roster,
}

impl NotificationEvents {
    async fn load(tx: &Tx, caller: &Caller, rows: &[notifications::Model]) -> Result<Self, Error> {
        let ids = rows.iter().flat_map(|row| [row.event_id, row.handled_by]).flatten();
        let found: Vec<(Uuid, Option<Uuid>, String)> = events::Entity::find()
            .select_only()
            .columns([events::Column::Id, events::Column::ActorId, events::Column::Happening])
            .filter(events::Column::Id.is_in(ids))
            .into_tuple()
            .all(&**tx)
            .await?;
        let read = |(id, actor, detail): (_, _, String)| (id, (actor, json::deserialize(&detail).ok()));
        let events: BTreeMap<Uuid, (Option<Uuid>, Option<EventDetail>)> = found.into_iter().map(read).collect();
        Ok(Self { events, roster: facts::roster(tx, caller.organization).await? })
    }

    fn attributed_event(&self, event: Option<Uuid>, caller: &Caller) -> Option<AttributedEvent<'_>> {
        let (actor, detail) = self.events.get(&event?)?;
        let actor = match actor {
            Some(id) if *id == caller.member.0 => "you",
            Some(id) => self.roster.member_name(MemberId(*id)),
            None => "Countersign",
        };
        Some(AttributedEvent { actor, detail: detail.as_ref()? })
    }

    fn actor(&self, event: Option<Uuid>) -> Option<Ref> {
        let id = self.events.get(&event?)?.0?;
        Some(Ref::new(id, self.roster.member_name(MemberId(id))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cursor_round_trips_through_text() {
        let position = NotificationCursor { at: governance::samples::noon(), id: NotificationId(Uuid::from_u128(7)) };
        assert_eq!(position.to_string().parse(), Ok(position));
        for text in ["", "7", "x_y", "99999999999999999999_7"] {
            assert_eq!(text.parse::<NotificationCursor>(), Err(()), "{text}");
        }
    }
}
