//! Stores notifications about requests, in one row per member, request and kind.
//!
//! Rows are written in the request's transaction, in bulk, because a request can have a whole organization as its
//! approvers. Writing a row again resets it to a new notification.

mod deferred;
mod maintenance;
mod read;
mod settings;
mod unasked;

pub use deferred::{DeferredNotifications, find_deferred, list_deferred, with_deferred_end, write_deferred_batch};
pub use maintenance::{
    OrganizationTtl, SweepProgress, delete, due_for_warning, has_purgeable, last_membership_change, load_sweep,
    lock_purgeable, notified_approvers, organization_ttls, pending_requests, record_expiry_warning, save_sweep,
};
pub use read::{
    NotificationCursor, NotificationMessage, UnreadCounts, build_views, build_views_with_outcomes, count_unread, find,
    for_requests, has_unread_for_request, is_still_news, mark_all_read, mark_read, mark_read_for_request,
};
pub(in crate::store) use settings::load_muted;
pub use settings::{
    email_opt_outs, load_quiet_hours, members_who_muted, muted_kinds, set_email_opt_outs, set_muted, set_quiet_hours,
};
pub(crate) use unasked::notify_if_unasked;

use deferred::MemberRange;

use super::{mails, slack};
use crate::blocking::blocking_if_many_members;
use crate::store::entities::{events, notifications};
use crate::store::{MAX_ROWS_PER_STATEMENT, Tx};
use crate::{Error, OrInternal};
use governance::delivery::audience::{Attention, AwaitedApprovers, PlannedNotification, audience};
use governance::event::{EventKind, NotificationKind};
use governance::ids::{EventId, MemberId, OrganizationId, RequestId};
use governance::request::{Outcome, Request, StateName};
use governance::{Facts, Timestamp};
use sea_orm::sea_query::{Expr, Func, OnConflict};
use sea_orm::{ColumnTrait, Condition, EntityTrait, QueryFilter, QueryOrder, QuerySelect, QueryTrait, Set};
use std::collections::BTreeSet;
use uuid::Uuid;

/// The maximum number of members whose "waiting" notifications are updated in one transaction, because other writers
/// wait for it. With more members, a worker updates them in batches shortly afterwards.
const MAX_INLINE_RECIPIENTS: usize = 100;

/// The kinds that ask a member to act. They become handled when the request is no longer pending.
const ACTIONABLE_KINDS: [NotificationKind; 3] =
    [NotificationKind::Waiting, NotificationKind::Escalated, NotificationKind::Expiring];

/// Writes the notifications for an outcome that is being recorded. `event_ids` are the ids of the outcome's events, in
/// order.
pub async fn notify(
    tx: &Tx,
    organization: OrganizationId,
    before: Option<&Request>,
    outcome: &Outcome,
    event_ids: &[EventId],
    actors: &OutcomeActors,
    facts: &Facts,
) -> Result<(), Error> {
    let request = outcome.request.id;
    let has = |kinds: &[EventKind]| outcome.events().iter().any(|event| kinds.contains(&event.detail.kind()));
    let comments = has(&[EventKind::RequestCommented]);
    let has_run = has(&[EventKind::RequestSucceeded, EventKind::RequestFailed]);
    let talked = if comments { commenters_and_reviewers(tx, request).await? } else { BTreeSet::new() };
    let recipients = {
        let aware = if has_run { &actors.in_person } else { &actors.members };
        let aware = aware.clone();
        let before = before.cloned();
        let outcome = outcome.clone();
        let own_facts = facts.clone();
        // Only a delegate's preference matters here.
        let muted = match facts.roster.delegations() {
            [] => BTreeSet::new(),
            _ => members_who_muted(tx, organization, NotificationKind::Waiting).await?,
        };
        let work = move || {
            let mut found = audience(before.as_ref(), &outcome, &aware, &talked, &own_facts.roster);
            if let Some(waiting) = &mut found.waiting {
                outcome.request.retain_asked(&mut waiting.on, &own_facts, &muted);
            }
            found
        };
        blocking_if_many_members(&facts.roster, work).await?
    };
    let event_at =
        |event: usize| outcome.events().get(event).map(|event_at| event_at.at).zip(event_ids.get(event).copied());
    let request_key = RequestKey { organization, request };
    let pending = |request: &Request| request.state.name() == StateName::Pending;
    let (was_pending, is_pending) = (before.is_some_and(pending), pending(&outcome.request));
    // Skip the "waiting" notifications if the request was already decided. A deferred update might still be queued, and
    // must keep the deciding event as its cause.
    let waiting = recipients.waiting.filter(|_| was_pending || is_pending);
    if let Some((waiting, (at, event))) =
        waiting.and_then(|waiting| event_at(waiting.event).map(|event_at| (waiting, event_at)))
    {
        let cause = NotificationCause { event: Some(event), at };
        let muted = members_who_muted(tx, organization, NotificationKind::Waiting).await?;
        let ended = was_pending && !is_pending;
        let already_aware = if ended { actors.members.clone() } else { actors.in_person.clone() };
        if before.is_none() && waiting.on.len() <= MAX_INLINE_RECIPIENTS {
            let update = DeferredNotifications { cause, already_aware, notify_again: waiting.again, ended };
            sync_waiting_now(tx, request_key, &waiting.on, &muted, BTreeSet::new(), &update, MemberRange::ALL).await?;
        } else {
            sync_waiting(tx, request_key, &waiting, &muted, &already_aware, cause, ended).await?;
        }
        notify_if_unasked(tx, request_key, &outcome.request, &waiting.on, &muted, facts, at).await?;
    }
    let mut all_news = recipients.news;
    if before.is_none()
        && let Some(holder) = outcome.request.awaited_holder(facts, outcome.request.opened_at)
        && !actors.in_person.contains(&holder)
        && outcome.request.is_readable_by(holder, &facts.roster)
    {
        all_news.push(PlannedNotification { kind: NotificationKind::Decided, event: 0, to: [holder].into() });
    }
    for news in all_news {
        let Some((at, event)) = event_at(news.event) else { continue };
        let muted = members_who_muted(tx, organization, news.kind).await?;
        let happened = outcome.events()[news.event].detail.kind();
        let attention = |member: MemberId| Attention::for_event(happened, &outcome.request, member, &facts.roster);
        let to = news.to.difference(&muted).map(|member| (*member, attention(*member)));
        upsert(tx, request_key, news.kind, to, NotificationCause { event: Some(event), at }).await?;
    }
    Ok(())
}

/// The members who caused an outcome, and so don't need to be notified of it.
#[derive(Clone, Debug, Default)]
pub struct OutcomeActors {
    /// The members who acted in person or through one of their tokens.
    members: BTreeSet<MemberId>,
    /// The members who acted in person, without a token. Only these members already know that a request also waits for
    /// them, or how a run ended. A token can't approve for its owner, and its owner doesn't see the result.
    in_person: BTreeSet<MemberId>,
}

impl OutcomeActors {
    /// Adds the actors of an outcome's events.
    #[must_use]
    pub fn with_outcome(mut self, outcome: &Outcome) -> Self {
        for event in outcome.events() {
            self.members.extend(event.actor.member_id());
            self.in_person.extend(event.actor.member_id().filter(|_| event.actor.token_id().is_none()));
            // A pipeline also acts for the member who started its job.
            let by_pipeline = event.actor.token_id().is_some() && event.actor == outcome.request.opener();
            self.members.extend(by_pipeline.then_some(outcome.request.requester));
        }
        self
    }
}

/// Identifies the request that a notification is about.
#[derive(Clone, Copy, Debug)]
pub struct RequestKey {
    pub organization: OrganizationId,
    pub request: RequestId,
}

/// The event that caused a notification, and its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotificationCause {
    /// `None` if the cause is a timer or a membership change.
    pub event: Option<EventId>,
    pub at: Timestamp,
}

/// Updates a request's "waiting" notifications. Notifies new approvers, and marks the notifications of former approvers
/// as handled. Members in `already_aware` get theirs marked as read. If the request has `ended`, meaning it's no longer
/// pending, its expiry and escalation notifications become handled too.
pub async fn sync_waiting(
    tx: &Tx,
    request_key: RequestKey,
    waiting: &AwaitedApprovers,
    muted: &BTreeSet<MemberId>,
    already_aware: &BTreeSet<MemberId>,
    cause: NotificationCause,
    ended: bool,
) -> Result<(), Error> {
    tx.mark_changed(request_key.organization);
    // An event has updated the messages already (`reactions.rs`).
    if cause.event.is_none() {
        slack::queue::updates_of_request(tx, request_key, cause.at).await?;
    }
    let open = match waiting.on.len() {
        ..=MAX_INLINE_RECIPIENTS => {
            first_with_open_notification(tx, request_key.request, MemberRange::ALL, None).await?
        }
        _ => BTreeSet::new(),
    };
    let update =
        DeferredNotifications { cause, already_aware: already_aware.clone(), notify_again: waiting.again, ended };
    if waiting.on.len().max(open.len()) > MAX_INLINE_RECIPIENTS {
        // Don't defer the notifications of the members who acted, so that they see the change immediately.
        let kinds: &[NotificationKind] = if ended { &ACTIONABLE_KINDS } else { &[NotificationKind::Waiting] };
        mark_handled_for(tx, request_key.request, kinds, already_aware - &waiting.on, cause).await?;
        return deferred::defer(tx, request_key, update).await;
    }
    sync_waiting_now(tx, request_key, &waiting.on, muted, open, &update, MemberRange::ALL).await
}

/// Does the work of [`sync_waiting`] for a range of members, without deferring it. `waiting` holds only members in that
/// range, and `open` those who already have an unhandled "waiting" notification.
async fn sync_waiting_now(
    tx: &Tx,
    request_key: RequestKey,
    waiting: &BTreeSet<MemberId>,
    muted: &BTreeSet<MemberId>,
    open: BTreeSet<MemberId>,
    update: &DeferredNotifications,
    members: MemberRange,
) -> Result<(), Error> {
    let &DeferredNotifications { cause, ref already_aware, notify_again, ended } = update;
    let to_notify = waiting.difference(muted).filter(|member| notify_again || !open.contains(member));
    let attention = |member| if already_aware.contains(member) { Attention::Listed } else { Attention::Sent };
    let fresh = Vec::from_iter(to_notify.map(|member| (*member, attention(member))));
    upsert(tx, request_key, NotificationKind::Waiting, fresh, cause).await?;
    if ended {
        let members = members.condition(notifications::Column::MemberId);
        return mark_handled(tx, request_key.request, &ACTIONABLE_KINDS, members, cause).await;
    }
    mark_handled_for(tx, request_key.request, &[NotificationKind::Waiting], &open - waiting, cause).await
}

/// Marks everyone's notifications that ask for a decision as handled, although the request is still pending.
pub(in crate::store) async fn withdraw(tx: &Tx, request_key: RequestKey, at: Timestamp) -> Result<(), Error> {
    slack::queue::updates_of_request(tx, request_key, at).await?;
    mark_handled(tx, request_key.request, &ACTIONABLE_KINDS, Condition::all(), NotificationCause { event: None, at })
        .await
}

/// Inserts or resets a notification for each recipient, and queues its messages.
pub async fn upsert(
    tx: &Tx,
    request_key: RequestKey,
    kind: NotificationKind,
    recipients: impl IntoIterator<Item = (MemberId, Attention)>,
    cause: NotificationCause,
) -> Result<(), Error> {
    let row = |(member, attention): (MemberId, Attention)| notifications::ActiveModel {
        id: Set(Uuid::now_v7()),
        organization_id: Set(request_key.organization.0),
        member_id: Set(member.0),
        request_id: Set(request_key.request.0),
        kind: Set(kind.into_str().to_owned()),
        at: Set(cause.at),
        event_id: Set(cause.event.map(|id| id.0)),
        read_at: Set((attention == Attention::Listed).then_some(cause.at)),
        handled_at: Set(None),
        handled_by: Set(None),
        unasked: Set(None),
    };
    let recipients = Vec::from_iter(recipients);
    let sent = recipients.iter().filter(|(_, attention)| *attention == Attention::Sent);
    let sent = sent.map(|(member, _)| *member).collect();
    slack::queue::notification(tx, request_key, kind, &sent, cause).await?;
    mails::enqueue_notification(tx, request_key, kind, sent, cause).await?;
    let rows: Vec<_> = recipients.into_iter().map(row).collect();
    for rows in rows.chunks(MAX_ROWS_PER_STATEMENT) {
        use notifications::Column as C;
        tx.mark_changed(request_key.organization);
        let reset_existing = OnConflict::columns([C::RequestId, C::MemberId, C::Kind])
            .update_columns([C::At, C::EventId, C::ReadAt, C::HandledAt, C::HandledBy])
            .to_owned();
        tx.write_later(notifications::Entity::insert_many(rows.to_vec()).on_conflict(reset_existing)).await?;
    }
    Ok(())
}

/// Like [`mark_handled`], for a few members.
async fn mark_handled_for(
    tx: &Tx,
    request: RequestId,
    kinds: &[NotificationKind],
    members: BTreeSet<MemberId>,
    cause: NotificationCause,
) -> Result<(), Error> {
    if members.is_empty() {
        return Ok(());
    }
    let members = notifications::Column::MemberId.is_in(members.iter().map(|id| id.0));
    mark_handled(tx, request, kinds, members.into(), cause).await
}

/// Marks a request's notifications of these kinds as handled and read.
async fn mark_handled(
    tx: &Tx,
    request: RequestId,
    kinds: &[NotificationKind],
    members: Condition,
    cause: NotificationCause,
) -> Result<(), Error> {
    use notifications::Column as C;
    let read = Func::coalesce([Expr::col(C::ReadAt), Expr::value(cause.at)]);
    let update = notifications::Entity::update_many()
        .col_expr(C::HandledAt, Expr::value(cause.at))
        .col_expr(C::HandledBy, Expr::value(cause.event.map(|id| id.0)))
        .col_expr(C::ReadAt, Expr::expr(read))
        .filter(C::RequestId.eq(request.0))
        .filter(C::Kind.is_in(kinds.iter().map(|kind| kind.into_str())))
        .filter(C::HandledAt.is_null())
        .filter(members);
    Ok(tx.write_later(update).await?)
}

/// Returns the first members of a range with an unhandled "waiting" notification for the request, optionally only those
/// notified since `since`. Stops at one more than [`MAX_INLINE_RECIPIENTS`].
async fn first_with_open_notification(
    tx: &Tx,
    request: RequestId,
    members: MemberRange,
    since: Option<Timestamp>,
) -> Result<BTreeSet<MemberId>, Error> {
    use notifications::Column as C;
    let open = notifications::Entity::find()
        .select_only()
        .column(C::MemberId)
        .filter(C::RequestId.eq(request.0))
        .filter(members.condition(C::MemberId))
        .filter(C::Kind.eq(NotificationKind::Waiting.into_str()))
        .filter(C::HandledAt.is_null())
        .apply_if(since, |open, since| open.filter(C::At.gte(since)))
        .order_by_asc(C::MemberId)
        .limit(u64::try_from(MAX_INLINE_RECIPIENTS + 1).or_internal()?);
    let rows: Vec<Uuid> = open.into_tuple().all(&**tx).await?;
    Ok(rows.into_iter().map(MemberId).collect())
}

/// Returns the members who commented on a request or reviewed it.
async fn commenters_and_reviewers(tx: &Tx, request: RequestId) -> Result<BTreeSet<MemberId>, Error> {
    let kinds = [EventKind::RequestCommented, EventKind::RequestReviewed];
    let rows: Vec<Option<Uuid>> = events::Entity::find()
        .select_only()
        .column(events::Column::ActorId)
        .filter(events::Column::RequestId.eq(request.0))
        .filter(events::Column::Kind.is_in(kinds.map(EventKind::key)))
        .distinct()
        .into_tuple()
        .all(&**tx)
        .await?;
    Ok(rows.into_iter().flatten().map(MemberId).collect())
}
